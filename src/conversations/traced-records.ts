import { conversationSegmentOf } from "./formats/otel/pointers.ts";
import { LedgerPort, type ReadingCall } from "./ledger-port.ts";
import { readTrace } from "./read-context.ts";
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
  const onRead = (bytes: number): void => {
    if ((room -= bytes) < 0 || port.heldBytes > traceBytesMax)
      throw refused("CONVERSATION_TOO_LARGE", "the search has read as much of traces as it may");
  };
  const port: LedgerPort = new LedgerPort({ ...call, onRead });
  return (contextId) => traces.getOrInsertComputed(contextId, read);

  async function read(contextId: string): Promise<TracedRecords> {
    const records: TracedRecords = new Map();
    if (room < 0 || tracePrefixOf(contextId) === undefined) return records;
    try {
      const { spans, conversations } = await readTrace(port, contextId);
      const named = Map.groupBy(conversations, conversationSegmentOf);
      for (const span of spans) {
        const [conversation] = named.get(span.conversation ?? "") ?? [];
        const turn = span.logs.findLastIndex(({ name }) => name === "gen_ai.user.message");
        for (const [at, { sequence }] of [...span.logs, span].entries())
          records.set(Number(sequence), { conversation, isHistory: at < turn });
      }
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
    }
    port.release();
    return records;
  }
}
