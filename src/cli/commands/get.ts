import { parseTime } from "../../core/time-text.ts";
import { sequenceBefore } from "../../core/sequence-before.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { UsageError } from "../errors.ts";
import { latestSequence, notify } from "../notices.ts";
import { count, sequence } from "../options.ts";
import { exactOption, refusePattern } from "../patterns.ts";
import { entryOptions, printRange } from "../print.ts";
import { pointInTime } from "../selection-options.ts";
import type { Session } from "../session.ts";
import { escapeText } from "../text.ts";

function sequenceNotTime(text: string): bigint {
  if (parseTime(text, Date.now()) !== undefined)
    throw new UsageError(
      `--after takes a sequence, and ${JSON.stringify(text)} is a time; use --since ${text}`,
    );
  return sequence(text);
}

const grammar = {
  description: "print the entries of a context",
  arguments: [["<CTX>", "the context"]],
  options: {
    "--after <N>": {
      help: "only entries after this sequence",
      parse: sequenceNotTime,
      default: 0n,
      defaultText: "0",
    },
    "--before <N>": {
      help: "only entries before this sequence",
      parse: sequence,
      default: 0n,
      defaultText: "no bound",
    },
    "--since <TIME>": {
      help: "only entries of the last 30m, 1h or 2d, or since a time like 2026-12-24T18:30, in UTC unless it names an offset",
      parse: pointInTime,
    },
    "-n, --limit <N>": { help: "at most this many entries", parse: count },
    "--newest-first": "begin with the newest entry",
    ...exactOption,
    ...entryOptions,
  },
  examples: `
Examples:
  converge-ledger get demo
  converge-ledger get demo --after 100 -n 10 --json
  converge-ledger get demo --key facts --format raw
  converge-ledger get demo --newest-first -n 10

Text columns, separated by tabs: sequence, time, key, payload, metadata.`,
} as const satisfies Grammar;

/** `get CTX`: prints entries in order, or the newest first. */
export const getCommand = serverCommand(grammar, async (session, contextId, options) => {
  if (options.exact !== true) await refusePattern(session, contextId);
  const { before, since: timeNs, limit = Infinity, key = "", newestFirst = false } = options;
  const start = timeNs === undefined ? 0n : await sequenceAt(session, contextId, timeNs);
  const after = start > options.after ? start : options.after;
  const range = { contextId, key, after, before, limit, newestFirst };
  await printRange(session, range, options);
  if (timeNs !== undefined && start > 0n && start === (await latestSequence(session, contextId))) {
    const time = new Date(Number(timeNs / 1_000_000n)).toISOString();
    await notify(session, "empty", `context ${escapeText(contextId)} has no entries since ${time}`);
  }
});

/** Returns the newest sequence before a time. */
async function sequenceAt({ client, signal }: Session, contextId: string, timeNs: bigint): Promise<bigint> {
  const search = sequenceBefore(timeNs);
  let step = search.next();
  while (step.done !== true) {
    const [newest] = await client.last(contextId, { limit: 1, before: step.value, signal });
    step = search.next(newest);
  }
  return step.value;
}
