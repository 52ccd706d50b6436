import { conversationSegmentOf } from "./formats/otel/pointers.ts";
import { sequencesOf } from "./formats/otel/trace-reader.ts";
import { LedgerPort, type ReadingCall } from "./ledger-port.ts";
import { LedgerError } from "../core/errors.ts";
import { limits } from "../core/limits.ts";
import { refused } from "../core/reasons.ts";
import { tracePrefixOf } from "../core/trace-contexts.ts";

/** By sequence, what only the whole trace tells about its records. `isHistory` marks a logged message of an earlier turn. */
type TracedRecords = Map<number, { conversation: string | undefined; isHistory: boolean }>;

const traceBytesMax = 8 * 2 ** 20;

/** Returns a look-up for one search, which reads each trace once. It knows no record of a trace that is too large or damaged. */
export function tracedRecords(call: ReadingCall): (contextId: string) => Promise<TracedRecords> {
  const traces = new Map<string, Promise<TracedRecords>>();
  let room: number = limits.searchReadBytesMax;
  return (contextId) => traces.getOrInsertComputed(contextId, read);

  async function read(contextId: string): Promise<TracedRecords> {
    const records: TracedRecords = new Map();
    if (room < 0 || tracePrefixOf(contextId) === undefined) return records;
    const roomAtLimit = Math.max(0, room - traceBytesMax);
    const onRead = (bytes: number): void => {
      if ((room -= bytes) < roomAtLimit)
        throw refused("CONVERSATION_TOO_LARGE", "the search has read as much of traces as it may");
    };
    using port = new LedgerPort({ ...call, onRead, isAlwaysSmall: true });
    try {
      const { spans, conversations } = await port.reads(contextId).trace(contextId);
      const named = Map.groupBy(conversations, conversationSegmentOf);
      for (const span of spans) {
        const [conversation] = named.get(span.conversation ?? "") ?? [];
        const turn = span.logs.findLastIndex(({ name }) => name === "gen_ai.user.message");
        for (const [at, record] of [...span.logs, span].entries())
          for (const sequence of sequencesOf(record))
            records.set(Number(sequence), { conversation, isHistory: at < turn });
      }
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
    }
    return records;
  }
}
