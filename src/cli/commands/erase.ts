import type { ErasedEntries } from "../../client/erasure-calls.ts";
import { ClosedPipeError } from "../cli-io.ts";
import { type Grammar, type OptionsOf, serverCommand } from "../command.ts";
import { Erasures, rangeText } from "../erase/erasures.ts";
import { namingStayingNotes } from "../erase/staying-feedback.ts";
import { UsageError } from "../errors.ts";
import { collect, sequence, single } from "../options.ts";
import type { Session } from "../session.ts";
import { escapeText } from "../text.ts";

const ofContext = ["from", "to", "whole"];

const grammar = {
  description: "erase a chat, a user's data or entries; every proof stays valid",
  takesLong: true,
  arguments: [
    [
      "[CTX[@SEQ]]",
      "one entry with its parts, feedback and copies in traces; or a whole context, which is then taken off lists",
    ],
  ],
  options: {
    "--from <N>": { help: "only entries from this sequence on", parse: sequence },
    "--to <N>": { help: "only entries up to this sequence", parse: sequence },
    "--whole": "treat the whole argument as the context, even if it ends with @ and digits",
    "--conversation <CTX>": {
      help: "a conversation with its traces, subagents and runs",
      parse: single("--conversation"),
      conflicts: ofContext,
    },
    "--user <ID>": {
      help: "all data of this user; with --conversation, only the user's turns in it",
      parse: single("--user"),
      conflicts: ofContext,
    },
    "--prefix <PREFIX>": {
      help: "with --user: only the application whose conversations are in this folder",
      parse: single("--prefix"),
    },
    "--all-applications": "with --user: if several applications have this id, take all of them",
    "--related": "with --conversation or --user: also the user's items in stores, and forks (the default)",
    "--no-related": "keep the user's items in stores, and the forks of conversations",
    "--namespace <PATTERN>": {
      help: "with --user: a namespace of the user's items, such as users/{user}; may be repeated",
      parse: collect,
    },
    "--whole-traces": "with --conversation or --user: also other people's records in shared traces and ids",
    "--only-traces": "with --conversation or --user: only spans and log records, and no stored chat",
    "--dry-run": "with --conversation or --user: only show the plan",
    "--reason <TEXT>": "why; every reader sees it, and it cannot be erased",
    "-y, --yes": "do not ask on a terminal",
  },
  examples: `
Examples:
  converge-ledger erase demo@7 --reason "request 4711"
  converge-ledger erase demo --from 10 --to 20
  converge-ledger erase demo
  converge-ledger erase --conversation otel/shop/chat-7
  converge-ledger erase --user customer-42 --prefix otel/shop/ --dry-run

Payload, key, metadata and id are destroyed on every node; sequence, time and hash stay, so proofs stay valid. A new entry records
who erased what and why. This cannot be undone. Snapshots, evidence and backups that were made before still have the contents.
On PostgreSQL the bytes stay in the database's files until "converge-ledger compact", and in its logs; the answer lists these places.
A request that fits several people erases nothing, exits with 1, and prints a command for each of them.
The exit code is 1 if the erasure is not complete, and the output says why. Then, or after an interruption, repeat the command.`,
} as const satisfies Grammar;

export type EraseOptions = OptionsOf<typeof grammar>;

/** `erase CTX[@SEQ]`, `erase --conversation CTX` and `erase --user ID`: destroy the contents of entries. */
export const eraseCommand = serverCommand(grammar, async (session, name, options) => {
  if ((name === undefined) === ((options.conversation ?? options.user) === undefined))
    throw new UsageError("name what to erase: one of CTX[@SEQ], --conversation CTX and --user ID");
  if (options.user === undefined && (options.prefix ?? options.namespace) !== undefined)
    throw new UsageError(`${options.prefix === undefined ? "--namespace" : "--prefix"} needs --user`);
  if (options.user === undefined && options.allApplications)
    throw new UsageError("--all-applications needs --user");
  if (name === undefined) {
    const { eraseConversations } = await import("../erase/erase-conversations.ts");
    return await eraseConversations(session, options).catch(async (error: unknown) => {
      // Elsewhere a reader that went away is no failure.
      if (error instanceof ClosedPipeError) throw new Error("the output was closed; repeat the command");
      return await (await import("../choices.ts")).failWithChoices(session, error);
    });
  }
  const planFlags = {
    "--dry-run": options.dryRun,
    "--whole-traces": options.wholeTraces,
    "--only-traces": options.onlyTraces,
    "--no-related": options.related === false,
    "--related": options.related,
  };
  for (const [flag, isGiven] of Object.entries(planFlags))
    if (isGiven) throw new UsageError(`${flag} needs --conversation or --user`);
  const [contextId, entries] = chosen(name, options);
  if (contextId !== name) await refuseAmbiguous(session, name);
  // A range takes no attachments, even if it has one entry.
  const namedEntry =
    contextId !== name && typeof entries === "object" ? BigInt(entries.from ?? 1) : undefined;
  const ranges = await withParts(session, contextId, entries);
  if (entries === "all") {
    const { tellLeftOut } = await import("../left-out.ts");
    await tellLeftOut(session, contextId, "erase");
  }
  const erasures = new Erasures(session, options);
  await erasures.confirm(`${ranges.map(rangeText).join(", ")} of ${escapeText(contextId)}`);
  await namingStayingNotes(session, { contextId, entries, told: erasures.stayingAttachments }, async () => {
    for (const [at, range] of ranges.entries())
      await erasures.erase(contextId, range, at === 0 ? namedEntry : undefined);
  });
  await erasures.finish();
});

/** One entry may stand for a value that `put` has split. It comes last, so that after a failure it still names its parts. */
async function withParts(
  { client, io, signal }: Session,
  contextId: string,
  entries: ErasedEntries,
): Promise<ErasedEntries[]> {
  const { from, to } = typeof entries === "object" ? entries : {};
  if (from === undefined || from !== to) return [entries];
  const { rangesOfSequence } = await import("../../client/value-calls.ts");
  return await rangesOfSequence(client, contextId, BigInt(from), { signal }, async (reason) => {
    await io.stderr.write(`if entry ${from} is a split value, its parts stay: ${escapeText(reason)}\n`);
  });
}

function chosen(name: string, { from, to, whole }: EraseOptions): readonly [string, ErasedEntries] {
  if (from === 0n || to === 0n) throw new UsageError("sequences begin at 1, not at 0");
  if (whole && (from ?? to) !== undefined) throw new UsageError("--whole excludes --from and --to");
  if (to !== undefined) return [name, { from: from ?? 1n, to }];
  if (from !== undefined) return [name, { from }];
  const [, contextId, digits] = /^(.+)@(\d+)$/su.exec(name) ?? [];
  if (whole || contextId === undefined || digits === undefined) return [name, "all"];
  return chosen(contextId, { from: sequence(digits), to: sequence(digits) });
}

async function refuseAmbiguous({ client, signal }: Session, name: string): Promise<void> {
  // If the question fails for another reason, so does the erasure.
  if ((await client.describe(name, { signal }).catch(() => {})) === undefined) return;
  throw new UsageError(
    `${JSON.stringify(name)} is a context too; add --whole to erase that, or name the entry with --from and --to`,
  );
}
