import { Command } from "commander";
import type { ErasedEntries } from "../../client/erasure-calls.ts";
import { decodeUtf8 } from "../../core/utf8.ts";
import type { EraseResponse } from "../../gen/converge/ledger/v1/erasure_pb.ts";
import type { CliIo } from "../cli-io.ts";
import { Ended, UsageError } from "../errors.ts";
import { sequence } from "../options.ts";
import { printAnswer } from "../print.ts";
import { serverCommand, type Session } from "../session.ts";
import { escapeText } from "../text.ts";

interface EraseOptions {
  readonly from?: bigint;
  readonly to?: bigint;
  readonly whole?: boolean;
  readonly reason?: string;
  readonly yes?: boolean;
}

const examples = `
Examples:
  converge-ledger erase demo@7 --reason "request 4711"
  converge-ledger erase demo --from 10 --to 20
  converge-ledger erase demo

Payload, key, metadata and id are destroyed on every node; sequence, time and hash stay, so proofs stay valid. A new entry records
who erased what and why. This cannot be undone. Snapshots, evidence and backups that were made before still have the contents.
On PostgreSQL the bytes stay in the database's files until "converge-ledger compact", and in its logs; the answer lists these places.
The exit code is 1 if a node has not finished; it will finish by itself.`;

/** `erase CTX[@SEQ]`: destroys the contents of entries. */
export function eraseCommand(io: CliIo): Command {
  const command = new Command("erase")
    .setOptionValue("takesLong", true)
    .description("destroy the contents of entries, and keep every proof valid")
    .argument("<CTX[@SEQ]>", "one entry with its parts, or a whole context, which is then taken off lists")
    .option("--from <N>", "only entries from this sequence on", sequence)
    .option("--to <N>", "only entries up to this sequence", sequence)
    .option("--whole", "treat the whole argument as the context, even if it ends with @ and digits")
    .option("--reason <TEXT>", "why; every reader sees it, and it cannot be erased")
    .option("-y, --yes", "do not ask on a terminal");
  return serverCommand(io, command, examples, async (session, name: string, options: EraseOptions) => {
    const { client, signal } = session;
    const [contextId, entries] = chosen(name, options);
    if (contextId !== name) await refuseAmbiguous(session, name);
    const ranges = await withParts(io, session, contextId, entries);
    if (io.stdin.isTerminal && io.stderr.isTerminal && !options.yes)
      await confirm(io, `${ranges.map(rangeText).join(", ")} of ${escapeText(contextId)} at ${session.url}`);
    let isFinished = true;
    let remnants: EraseResponse["remnants"] = [];
    for (const range of ranges) {
      const answer = await client.erase(contextId, range, { reason: options.reason ?? "", signal });
      await printAnswer(session, answer, () => answerText(contextId, answer));
      ({ remnants } = answer);
      if (answer.pending.length === 0) continue;
      isFinished = false;
      await tellPending(io, answer);
    }
    for (const { place, remedy } of session.json ? [] : remnants)
      await io.stderr.write(`${escapeText(`the bytes can stay in ${place}: ${remedy}`)}\n`);
    if (!isFinished) throw new Ended(1);
  });
}

/** One entry may stand for a value that `put` has split. It comes last, so that after a failure it still names its parts. */
async function withParts(
  io: CliIo,
  { client, signal }: Session,
  contextId: string,
  entries: ErasedEntries,
): Promise<ErasedEntries[]> {
  const { from, to } = typeof entries === "object" ? entries : {};
  if (from === undefined || from !== to) return [entries];
  const { rangesOfValue } = await import("../../client/value-calls.ts");
  const { readFailure } = await import("../../client/failure.ts");
  try {
    const [entry] = await client.last(contextId, { before: BigInt(from) + 1n, limit: 1, signal });
    if (entry?.sequence === from) return await rangesOfValue(client, contextId, entry, { signal });
  } catch (error) {
    // It only poses as a split value.
    if (error instanceof TypeError) return [entries];
    // Who may erase need not be allowed to read, and what is damaged can be erased.
    const { code, message } = readFailure(error);
    if (code !== "PERMISSION_DENIED" && code !== "DATA_LOSS") throw error;
    await io.stderr.write(`if entry ${from} is a split value, its parts stay: ${escapeText(message)}\n`);
  }
  return [entries];
}

async function tellPending(io: CliIo, { pending, fromSequence, toSequence }: EraseResponse): Promise<void> {
  for (const { node, why } of pending)
    await io.stderr.write(`${escapeText(`not finished${node === "" ? "" : ` on ${node}`}: ${why}`)}\n`);
  const range = `--from ${fromSequence} --to ${toSequence}`;
  await io.stderr.write(
    `it finishes by itself; to see whether it has, erase the context again with ${range}\n`,
  );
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

async function confirm(io: CliIo, what: string): Promise<void> {
  await io.stderr.write(`Erase ${what}? This cannot be undone. [y/N] `);
  for await (const line of io.stdin.bytes()) {
    if (/^y(?:es)?$/i.test(decodeUtf8(line).trim())) return;
    break;
  }
  await io.stderr.write("nothing was erased\n");
  throw new Ended(1);
}

function rangeText(entries: ErasedEntries): string {
  if (entries === "all") return "all entries";
  const { from = 1, to = "the newest" } =
    typeof entries === "object" ? entries : { from: entries, to: entries };
  return from === to ? `entry ${from}` : `entries ${from} to ${to}`;
}

function answerText(
  contextId: string,
  { fromSequence, toSequence, recordSequence, duplicate, pending }: EraseResponse,
): string {
  const verb = pending.length > 0 ? "erasing" : duplicate ? "already erased:" : "erased";
  return `${verb} ${rangeText({ from: fromSequence, to: toSequence })} of ${escapeText(contextId)}; entry ${recordSequence} records it\n`;
}
