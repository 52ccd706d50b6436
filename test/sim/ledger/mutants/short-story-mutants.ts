import { type Mutant, unfaithful } from "./mutant.ts";

const short = {
  story: "short",
  nodes: 3,
  operations: 3,
  contexts: 6,
  writeCopies: "majority",
  membership: "slow-swim",
  weather: "calm",
} as const;

/** The rules for creating a context without a silent node, for reading without an election, and for sets. */
export const shortStoryMutants: readonly Mutant[] = [
  {
    name: "silent-nodes-need-no-mark",
    rule: "A context begins without a silent node only if that has reported being balanced among today's nodes",
    edits: [
      {
        find: "return silent.every((nodeId) => view.placedAmong(nodeId) === mark && !view.mayKeepAlone(nodeId));",
        replace: "return true;",
      },
    ],
    finds: unfaithful,
    range: short,
  },
  {
    name: "silent-nodes-are-not-awaited",
    rule: "A context does not begin while silent nodes may have it",
    edits: [
      {
        find: "return (isAmongAlive && !canBeginWithout(parts, silent)) || mayHave(parts, contextId, silent);",
        replace: "return false;",
      },
    ],
    finds: unfaithful,
    range: short,
  },
  {
    name: "reads-are-not-confirmed",
    rule: "A read without an election needs a majority of the replicas",
    edits: [{ find: ": promisesRequired(rules.writeCopies, own.holders.length) - 1;", replace: ": 0;" }],
    finds: ["stale"],
    range: short,
  },
  {
    name: "longer-copies-confirm",
    rule: "Only a replica with the same entries confirms a read",
    edits: [
      { find: "theirs.latest === own.latest &&\n    sameBytes(theirs.root, own.root)", replace: "true" },
    ],
    finds: ["stale"],
    range: short,
  },
  {
    name: "unsettled-copies-are-confirmed",
    rule: "A confirmed copy shows all its entries",
    edits: [
      { find: "!copy.isHolder || copy.isUnsettled) return false;", replace: "!copy.isHolder) return false;" },
      { find: "own.latest !== copy.committed || ", replace: "" },
      { find: " && copy.committed >= own.latest;", replace: ";" },
    ],
    finds: ["stale"],
    range: short,
  },
  {
    name: "appends-without-keys-are-hedged",
    rule: "Only an idempotent append goes to a second node while a silent one has it",
    edits: [{ find: "isIdempotent: haveKeys(inputs),", replace: "isIdempotent: true," }],
    finds: ["twice"],
    range: { ...short, weather: "usual" },
  },
  {
    name: "results-of-a-set-are-swapped",
    rule: "Each call of a set gets its own result",
    edits: [
      { find: "settle(kind, call, results[index])", replace: "settle(kind, call, results.at(index - 1))" },
    ],
    finds: [...unfaithful, "stale", "differ", "holders"],
    range: short,
  },
  {
    name: "leftover-copies-are-skipped",
    rule: "A walk over all contexts opens those that this node has to give up",
    edits: [{ find: "return isLeftover;", replace: "return false;" }],
    finds: ["holders", "leave"],
    range: short,
  },
];
