/**
 * The figures of a conversation that only the server knows: it has the prices, and reads the subagents too.
 *
 * @module
 */

import { useRef } from "preact/hooks";
import type { ConversationSummary, TranscriptMessage } from "../../src/client/conversations.ts";
import { readFailure } from "../../src/client/failure.ts";
import type { TranscriptState } from "../context/transcript.ts";
import { type Loaded, useLoaded } from "../shell/loading.ts";
import { ledger } from "../shell/server.ts";
import { keyOfPlace } from "./message-place.ts";

export interface Figures {
  readonly summary: ConversationSummary | undefined;
  /** By `keyOfPlace`. */
  readonly spends: ReadonlyMap<string, TranscriptMessage["spend"]>;
}

interface Answer extends Figures {
  readonly askedWith: TranscriptState;
}

const everyMs = 2000;
/** A longer conversation is not downloaded again for the cost of each message. */
const pricedMessagesMax = 500;

/** Asks again when the transcript has changed, and drops the last answer at once after an erasure. */
export function useFigures(id: string, state: TranscriptState | undefined): Loaded<Figures | undefined> {
  const newest = useRef(state);
  newest.current = state ?? newest.current;
  return useLoaded<Answer | undefined>(
    async (signal, before) => {
      const askedWith = newest.current;
      if (askedWith === undefined || askedWith === before?.askedWith) return before;
      const isLong = askedWith.after > 0n || askedWith.conversation.messages.length > pricedMessagesMax;
      return { ...(await (isLong ? listedFigures : readFigures)(id, signal)), askedWith };
    },
    [id, newest.current?.edition, newest.current?.conversation.erased],
    everyMs,
  );
}

async function readFigures(id: string, signal: AbortSignal): Promise<Figures> {
  try {
    const { messages, ...summary } = await ledger.conversation(id, { signal });
    return { summary, spends: new Map(messages.map((message) => [keyOfPlace(message), message.spend])) };
  } catch (error) {
    const { code, reason } = readFailure(error);
    if (reason === "CONVERSATION_TOO_LARGE") return await listedFigures(id, signal);
    if (code === "NOT_FOUND" || code === "PERMISSION_DENIED")
      return { summary: undefined, spends: new Map() };
    throw error;
  }
}

async function listedFigures(id: string, signal: AbortSignal): Promise<Figures> {
  const { conversations } = await ledger.conversations({ prefix: id, byId: true, limit: 1, signal });
  return { summary: conversations.find((each) => each.id === id), spends: new Map() };
}
