import type { SeedRange } from "../seeds.ts";
import { type Mutant, unfaithful } from "./mutant.ts";
import { shortStoryMutants } from "./short-story-mutants.ts";

const storm = { membership: "flapping", weather: "storm" } as const;
const majority = { writeCopies: "majority", ...storm } as const;
const one = { writeCopies: "1", ...storm } as const;
const all = { writeCopies: "all", ...storm } as const;

export const mutants: readonly Mutant[] = [
  {
    name: "promises-are-forgotten",
    rule: "A holder refuses every message whose epoch is below what it promised",
    edits: [
      {
        find: `  if (compareEpochs(epoch, terms.promised) < 0) return { kind: "refused", promised: terms.promised };
  // Two nodes`,
        replace: "  // Two nodes",
      },
      {
        find: "if (promised === undefined || compareEpochs(promised, epoch) <= 0) return;",
        replace: "if (promised === undefined || epoch.counter > 0) return;",
      },
    ],
    finds: unfaithful,
    range: majority,
  },
  {
    name: "own-promise-is-lowered",
    rule: "A node that takes over promises nothing below what it promised another",
    edits: [
      {
        find: "(isCreation || compareEpochs(claim.epoch, before.promised) <= 0)",
        replace: "isCreation",
      },
      {
        find: "return { counter: Math.max(1, ...seen.map(({ counter }) => counter)) + step, nodeId };",
        replace: "return { counter: Math.max(1, ...seen.map(({ counter }) => counter - 1)) + step, nodeId };",
      },
    ],
    finds: [...unfaithful, "differ"],
    range: majority,
  },
  {
    name: "one-promise-is-enough",
    rule: "A takeover needs promises from a majority of the holders",
    edits: [
      {
        find: "const required = promisesRequired(this.#writeCopies, this.#holders.length);",
        replace: "const required = 1;",
      },
    ],
    finds: unfaithful,
    range: majority,
  },
  {
    name: "own-history-stands",
    rule: "A takeover adopts the history that stands before anything else",
    edits: [
      {
        find: "if (best !== undefined && best.nodeId !== selfId)",
        replace: "if (best === undefined)",
      },
    ],
    finds: unfaithful,
    range: majority,
  },
  {
    name: "accepted-before-it-is-here",
    rule: "The new epoch is accepted once the whole history is adopted, not when it is promised",
    edits: [
      {
        find: "accepted: isBegun ? claim.epoch : promised.accepted }",
        replace: "accepted: claim.epoch }",
      },
    ],
    finds: [...unfaithful, "differ"],
    range: majority,
  },
  {
    name: "one-copy-too-few",
    rule: "An entry is committed when W holders have it",
    edits: [
      {
        find: "[required - 1] ?? 0",
        replace: "[Math.max(0, required - 2)] ?? 0",
      },
    ],
    finds: [...unfaithful, "copies"],
    range: majority,
  },
  {
    name: "copies-of-older-epochs-count",
    rule: "Committed is what W holders have under this epoch",
    edits: [
      {
        find: `  if (!isAccepted) return { kind: "behind", latest };\n`,
        replace: "  void isAccepted;\n",
      },
      {
        find: `: { kind: "behind", latest };\n}`,
        replace: `: { kind: "extend", skip: 0 };\n}`,
      },
      {
        find: "const mustAdopt = start.latest > 0;",
        replace: "const mustAdopt = false;",
      },
      {
        find: "this.#followers.set(nodeId, { acked: -1, sent: 0,",
        replace: "this.#followers.set(nodeId, { acked: -1, sent: start.latest,",
      },
    ],
    finds: [...unfaithful, "differ", "copies"],
    range: majority,
  },
  {
    name: "suffixes-stay",
    rule: "A holder with another history is brought to the home's: what it has beyond is taken out",
    edits: [
      {
        find: "if (own.latest > common) {",
        replace: "if (own.latest > common && own.latest < 0) {",
      },
    ],
    finds: [...unfaithful, "differ"],
    range: majority,
  },
  {
    name: "everything-counts-as-committed",
    rule: "Reads show only the committed prefix, of which a holder is told",
    edits: [
      {
        find: "    this.#observer.stored(this.#state, rows);\n",
        replace: "    this.#observer.stored(this.#state, rows);\n    this.commit(local?.latest ?? 0);\n",
      },
    ],
    finds: [...unfaithful, "copies"],
    range: majority,
  },
  {
    name: "acknowledged-before-it-is-committed",
    rule: "The client is answered when the entry is committed",
    edits: [
      {
        find: "if (through <= (this.#state.head?.latest ?? 0)) return unit.committed();",
        replace: "if (through > 0) return unit.committed();",
      },
    ],
    finds: [...unfaithful, "copies"],
    range: majority,
  },
  {
    name: "retries-become-entries",
    rule: "An idempotency key is one entry on every node and after every merge",
    edits: [
      {
        find: "let isCertain = ids.length === 0;",
        replace: "let isCertain = ids.length >= 0;",
      },
    ],
    finds: ["twice"],
    range: majority,
  },
  {
    name: "epochs-are-used-again",
    rule: "A takeover's counter is above the highest seen",
    edits: [
      {
        find: "return { counter: Math.max(1, ...seen.map(({ counter }) => counter)) + step, nodeId };",
        replace: "return { counter: Math.max(2, ...seen.map(({ counter }) => counter)), nodeId };",
      },
      {
        find: "(isCreation || compareEpochs(claim.epoch, before.promised) <= 0)",
        replace: "(isCreation || compareEpochs(claim.epoch, before.promised) < 0)",
      },
    ],
    finds: [...unfaithful, "differ", "holders"],
    range: majority,
  },
  {
    name: "homes-do-not-yield",
    rule: "A home that hears of a later epoch stops",
    edits: [
      {
        find: "if (this.#lead !== undefined && compareEpochs(this.#lead.epoch, epoch) < 0) this.end();",
        replace: "void epoch;",
      },
    ],
    finds: [...unfaithful, "differ", "copies", "error", "holders"],
    range: majority,
  },
  {
    name: "batches-are-cut",
    rule: "A batch travels and is stored as one unit",
    edits: [
      {
        find: "const rows = item.rows.slice(verdict.skip);",
        replace: "const rows = item.rows.slice(verdict.skip, verdict.skip + 1);",
      },
    ],
    finds: ["batch"],
    range: majority,
  },
  {
    name: "archives-are-not-offered",
    rule: "What lost its place is offered to the home until it is in the committed history",
    edits: [
      {
        find: "if (!(await this.#offer(archive))) return false;",
        replace: "if (archive.last > 0 || !(await this.#offer(archive))) return false;",
      },
    ],
    finds: ["archive", "lost"],
    range: one,
  },
  {
    name: "archives-are-forgotten",
    rule: "An archive is kept until everything of it is in the committed history",
    edits: [
      {
        find: "if (!(await this.#offer(archive))) return false;",
        replace: "if (archive.last < 0 && !(await this.#offer(archive))) return false;",
      },
    ],
    finds: ["lost"],
    range: one,
  },
  {
    name: "merges-append-twice",
    rule: "The home re-appends what it lacks by id",
    edits: [
      {
        find: "if (ids.delete(offeredId)) lastFound = sequence;",
        replace: "void offeredId;",
      },
      {
        find: "            const found = stored.get(id);",
        replace: "            const found = input.id === undefined ? stored.get(id) : undefined;",
      },
    ],
    finds: ["twice"],
    range: one,
  },
  {
    name: "few-promises-between-holders",
    rule: "While a holder comes or goes, promises and copies of the old and the new ones still have one in common",
    edits: [
      {
        find: `return writeCopies === "1" ? 1 : Math.floor(holders / 2) + 1;`,
        replace: `return writeCopies === "1" ? 1 : holders - copiesRequired(writeCopies, holders) + 1;`,
      },
    ],
    finds: unfaithful,
    range: { ...all, nodes: 8 },
  },
  {
    name: "former-holders-delete-at-once",
    rule: "A former holder deletes its copy once every holder has all of it",
    edits: [
      {
        find: "for (const nodeId of terms.holders) {",
        replace: "for (const nodeId of terms.holders.slice(0, 0)) {",
      },
    ],
    finds: ["lost"],
    range: one,
  },
  {
    name: "copies-are-not-compared",
    rule: "On recovery and at intervals nodes compare what they have",
    edits: [
      {
        find: "const buckets = await digests.differing(nodeId, this.#timing.askMs);",
        replace:
          "const buckets: readonly number[] = [];\n    if (this.#isStopped) await digests.differing(nodeId, 1);",
      },
    ],
    finds: ["differ", "holders", "archive"],
    range: majority,
  },
  {
    name: "leaves-without-handing-over",
    rule: "A node that is to leave goes once others have taken over all that it keeps",
    edits: [
      {
        find: "return Math.min(found.size, max);",
        replace: "return 0 * found.size;",
      },
    ],
    finds: [...unfaithful, "differ", "holders"],
    range: { writeCopies: "majority", membership: "swim", nodes: 3, operations: 400 },
  },
  ...shortStoryMutants,
];

/** Returns the first story of a cluster in which the missing rule matters. */
export function rangeOf({ range }: Mutant): SeedRange {
  return { from: 1, seeds: 1, nodes: 5, operations: 200, ...range };
}
