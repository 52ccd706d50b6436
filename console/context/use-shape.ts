import { useMemo, useRef } from "preact/hooks";
import type { ConversationSource } from "../../src/readers/conversation.ts";
import { isTrace } from "../payload/reading.ts";
import { useLoaded } from "../shell/loading.ts";
import { readView } from "../shell/server.ts";
import { tracePrefixOf } from "../traces/links.ts";
import type { Feed } from "./feed.ts";
import type { Wanted } from "./use-feed.ts";

export type Shape = "conversation" | "trace";

export interface Shapes {
  /** The shape that the entries have. */
  readonly known: Shape | undefined;
  /** The shape that is shown; undefined for the table. Traces have a page of their own. */
  readonly shape: Shape | undefined;
  readonly format: ConversationSource | undefined;
  /** True while the server may still say that a conversation is to be shown, for which no entries are needed. */
  readonly isUndecided: boolean;
}

interface Told {
  readonly format: ConversationSource | undefined;
  /** The size of the context, as far as the page knew it. */
  readonly latest: bigint;
  readonly atMs: number;
  /** True if the answer has not come in time. */
  readonly isLate: boolean;
}

/** A context that is no conversation is asked about again when it has grown: at once while it is short, and later rarely. */
const everyMs = 500;
const shortLength = 100n;
const longEveryMs = 10_000;
/** The page is empty until the first answer, which a busy server may not give. The next question holds nothing up. */
const firstAnswerMs = 3000;

/** Once it is known the shape stays, so that the page does not change under the reader. */
export function useShape(wanted: Wanted, feed: Feed, isReading: boolean): Shapes {
  const { contextId, search, at, trace, view } = wanted;
  const { entries, isOpen, isAttached } = feed.state.value;
  const isSettled = !isReading && isAttached;
  const told = useFormat(wanted, feed, isSettled);
  const isTraceAsChat = view === "conversation" && tracePrefixOf(contextId) !== undefined;
  const format = isTraceAsChat ? "otel" : told?.format;
  const found = useMemo(() => ({ hasSpans: isTrace(entries) }), [feed, isOpen]);
  if (isSettled && format === undefined) found.hasSpans ||= isTrace(entries);
  const known = found.hasSpans && !isTraceAsChat ? "trace" : format && "conversation";
  // The context of a traced conversation has only pointers, and none of its entries is a message.
  const mayBeMessage = format !== "otel" || trace !== "";
  const isTable = view === "" ? search !== "" || (at !== undefined && !mayBeMessage) : view === "table";
  const shape = isTable || known === "trace" ? undefined : known;
  return { known, shape, format, isUndecided: told === undefined && !isTable };
}

/** Returns undefined until the server has answered. Unless a conversation is asked for, the entries with the key decide. */
function useFormat({ contextId, key, view }: Wanted, feed: Feed, isSettled: boolean): Told | undefined {
  const now = useRef({ feed, isSettled });
  now.current = { feed, isSettled };
  const question = { sourceOnly: true, key: view === "conversation" ? "" : key };
  const { value } = useLoaded<Told>(
    async (signal, before) => {
      const { latest } = now.current.feed.state.peek();
      const atMs = performance.now();
      if (before !== undefined && !before.isLate) {
        const isDue = before.latest <= shortLength || atMs - before.atMs >= longEveryMs;
        if (before.format || latest === before.latest || !isDue || !now.current.isSettled) return before;
      }
      const stop = before ? signal : AbortSignal.any([signal, AbortSignal.timeout(firstAnswerMs)]);
      // After a failure the table is shown, whose own calls tell what is wrong.
      const answer =
        tracePrefixOf(contextId) === undefined
          ? await readView(contextId, question, stop).catch(() => {})
          : undefined;
      const format = (answer?.summary?.source || undefined) as Told["format"];
      return { format, latest, atMs, isLate: answer === undefined && stop.aborted };
    },
    [contextId, question.key],
    everyMs,
  );
  // A conversation is not given up for a moment while another key is asked about.
  const last = useRef(value);
  return (last.current = value ?? last.current);
}
