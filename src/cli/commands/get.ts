import { Command, Option } from "commander";
import { parsePastTime, pastTimeAdvice, sequenceBefore } from "../../core/windows-from-end.ts";
import type { CliIo } from "../cli-io.ts";
import { UsageError } from "../errors.ts";
import { count, sequence } from "../options.ts";
import { addEntryOptions, chosenFormat, type EntryOptions, printRange } from "../print.ts";
import { serverCommand, type Session, type SessionOptions } from "../session.ts";

interface GetOptions extends SessionOptions, EntryOptions {
  readonly after: bigint;
  readonly before: bigint;
  /** Milliseconds since 1970. */
  readonly since?: number;
  readonly limit?: number;
  readonly newestFirst?: boolean;
}

const examples = `
Examples:
  converge-ledger get demo
  converge-ledger get demo --after 100 -n 10 --json
  converge-ledger get demo --key facts --format raw
  converge-ledger get demo --newest-first -n 10

Text columns, separated by tabs: sequence, time, key, payload, metadata.`;

function sequenceNotTime(text: string): bigint {
  if (/^\d+[smhd]$|^\d{4}-\d\d-\d\d/.test(text))
    throw new UsageError(
      `--after takes a sequence, and ${JSON.stringify(text)} is a time; use --since ${text}`,
    );
  return sequence(text);
}

/** Parses a time, as {@link parsePastTime} does. */
function since(text: string): number {
  const time = parsePastTime(text, Date);
  if (time === undefined) throw new UsageError(`${JSON.stringify(text)} is no time; ${pastTimeAdvice}`);
  return time;
}

/** `get CTX`: prints entries in order, or the newest first. */
export function getCommand(io: CliIo): Command {
  const command = new Command("get")
    .description("print the entries of a context")
    .argument("<CTX>", "the context")
    .addOption(
      // The default's text is given, because help cannot print a bigint.
      new Option("--after <N>", "only entries after this sequence")
        .argParser(sequenceNotTime)
        .default(0n, "0"),
    )
    .addOption(
      new Option("--before <N>", "only entries before this sequence")
        .argParser(sequence)
        .default(0n, "no bound"),
    )
    .option(
      "--since <TIME>",
      "only entries of the last 30m, 1h or 2d, or since a date like 2026-12-24",
      since,
    )
    .option("-n, --limit <N>", "at most this many entries", count)
    .option("--newest-first", "begin with the newest entry");
  return serverCommand(io, addEntryOptions(command), examples, getEntries);
}

async function getEntries(session: Session, contextId: string, options: GetOptions): Promise<void> {
  const { before, since: timeMs, limit = Infinity, key = "", newestFirst = false } = options;
  const start = timeMs === undefined ? 0n : await sequenceAt(session, contextId, timeMs);
  const after = start > options.after ? start : options.after;
  const range = { contextId, key, after, before, limit, newestFirst };
  await printRange(session, range, chosenFormat(options));
}

/** Returns the newest sequence before a time. */
async function sequenceAt({ client, signal }: Session, contextId: string, timeMs: number): Promise<bigint> {
  const search = sequenceBefore(timeMs);
  let step = search.next();
  while (step.done !== true) {
    const [newest] = await client.last(contextId, { limit: 1, before: step.value, signal });
    step = search.next(newest);
  }
  return step.value;
}
