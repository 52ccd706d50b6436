import { useMemo } from "preact/hooks";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import type { ConversationSource } from "../../src/readers/conversation.ts";
import { pointedTrace } from "../../src/readers/formats/otel/pointers.ts";
import { formatOf } from "../../src/readers/formats/recognise.ts";
import { partListIn } from "../../src/readers/formats/split-value.ts";
import { isTrace } from "../payload/reading.ts";
import { useLoaded } from "../shell/loading.ts";
import { ledger } from "../shell/server.ts";
import { tracePrefixOf } from "../traces/links.ts";
import type { Feed } from "./feed.ts";
import { readStretch } from "./stretch.ts";
import type { Wanted } from "./use-feed.ts";

export type Shape = "conversation" | "trace";

export interface Shapes {
  /** The shape that the entries have. */
  readonly known: Shape | undefined;
  /** The shape that is shown; undefined for the table. Traces have a page of their own. */
  readonly shape: Shape | undefined;
  readonly format: ConversationSource | undefined;
}

const sampleBound = { entries: 50, bytes: 4 * 2 ** 20 };

/** Once it is known the shape stays, so that the page does not change under the reader. */
export function useShape(
  { contextId, key, search, at, trace, view }: Wanted,
  feed: Feed,
  isReading: boolean,
): Shapes {
  const { entries, isOpen, isAttached, latest } = feed.state.value;
  const context = useMemo<{ format?: ConversationSource | undefined }>(() => ({}), [contextId]);
  const isTraceAsChat = view === "conversation" && tracePrefixOf(contextId) !== undefined;
  const sourceOf = (some: readonly Entry[]): ConversationSource | undefined =>
    isTraceAsChat
      ? "otel"
      : (formatOf(some) ?? (some.some((entry) => pointedTrace(contextId, entry)) ? "otel" : undefined));
  const shapeOf = (some: readonly Entry[]): Shape | undefined => {
    if (!isTraceAsChat && isTrace(some)) return "trace";
    const format = sourceOf(some);
    context.format = format ?? context.format;
    return format && "conversation";
  };
  const found = useMemo(() => ({ shape: shapeOf(entries) }), [feed, isOpen, isTraceAsChat]);
  if (!isReading && isAttached) found.shape ??= shapeOf(entries);

  // The entries that pass a filter may not show that their context is a conversation.
  const isAsked = view === "conversation" && isOpen && found.shape === undefined;
  const needsSample = isAsked && context.format === undefined && key + search !== "";
  const { value: sample } = useLoaded(
    async (signal) => {
      if (!needsSample) return undefined;
      const get: Parameters<typeof readStretch>[0] = (range) => ledger.get(contextId, { ...range, signal });
      return await readStretch(
        get,
        { key: "", search: "" },
        { after: 0n, through: latest },
        "older",
        sampleBound,
      );
    },
    [contextId, needsSample],
  );
  // A value that `put` has split tells its format only as a whole.
  const hasSplitValue = found.shape === undefined && entries.some((entry) => partListIn(entry) !== undefined);
  const { value: own } = useLoaded(
    async (signal) => {
      if (!hasSplitValue) return undefined;
      const first = { prefix: contextId, byId: true, limit: 1, pagesMax: 1, signal };
      return (await ledger.conversations(first)).conversations[0];
    },
    [contextId, hasSplitValue],
  );
  const splitFormat = own?.id === contextId ? (own.source as ConversationSource) : undefined;
  context.format ??= splitFormat ?? (sample && sourceOf(sample.entries));
  // A conversation is not given up for a moment while the next feed opens.
  const staysChat = context.format !== undefined && (isAsked || !isOpen || splitFormat !== undefined);
  const known = found.shape ?? (staysChat ? "conversation" : undefined);
  // The context of a traced conversation has only pointers, and none of its entries is a message.
  const mayBeMessage = known === "conversation" && (context.format !== "otel" || trace !== "");
  const isTable = view === "" ? search !== "" || (at !== undefined && !mayBeMessage) : view === "table";
  return { known, shape: isTable || known === "trace" ? undefined : known, format: context.format };
}
