/**
 * The reads of a plan beyond the members of a conversation.
 *
 * @module
 */

import { idOf } from "../../adapters/names.ts";
import { readFailure } from "../../client/failure.ts";
import { clientPort } from "../../conversations/client-port.ts";
import type { ConversationPort } from "../../conversations/conversation.ts";
import { conversationSegmentOf } from "../../conversations/formats/otel/pointers.ts";
import { percentDecoded } from "../../conversations/formats/values.ts";
import { unlessDenied } from "../../conversations/members.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { EraseOptions } from "../commands/erase.ts";
import type { Session } from "../session.ts";

export interface Reader extends Pick<Session, "client" | "signal" | "io" | "json"> {
  readonly port: ConversationPort;
  readonly options: EraseOptions;
  /** Called with each reason why something was not read. */
  readonly onGap: (gap: string) => void;
}

export interface State {
  readonly size: bigint;
  readonly isErased: boolean;
}

export function readerOf(
  { client, signal, io, json }: Session,
  onGap: Reader["onGap"],
  options: EraseOptions = {},
): Reader {
  const onUnanswered = (nodes: readonly string[]): void => {
    for (const node of nodes) onGap(`the node ${node} did not answer; repeat the command when it is back`);
  };
  return { client, signal, io, json, onGap, options, port: clientPort(client, { signal, onUnanswered }) };
}

/** Returns undefined if the context has no entries. */
export async function stateOf({ client, signal }: Reader, contextId: string): Promise<State | undefined> {
  try {
    const { latestSequence, wholeErasureSequence } = await client.describe(contextId, { signal });
    return { size: latestSequence, isErased: wholeErasureSequence === latestSequence };
  } catch (error) {
    if (readFailure(error).reason === "CONTEXT_NOT_FOUND") return undefined;
    throw error;
  }
}

/** Returns the traces in which a span names the conversation of the context `PREFIX + SERVICE/CONVERSATION`. */
export async function tracesNaming({ client, signal, onGap }: Reader, contextId: string): Promise<string[]> {
  const prefix = /^(.*?)[^/]+\/[^/]+$/s.exec(contextId)?.[1];
  if (prefix === undefined || tracePrefixOf(contextId) !== undefined) return [];
  const selection = { prefix: `${prefix}traces/`, where: { "span.conversation": nameIn(contextId) } };
  const counts = await unlessDenied(client.count({ ...selection, groupBy: ["context"], signal, onGap }));
  return counts?.groups.flatMap(({ group }) => group["context"] ?? []) ?? [];
}

/** Returns the id that the application gave a conversation, or the end of the context's id if that has only its hash. */
export function nameIn(contextId: string): string {
  const segment = conversationSegmentOf(contextId);
  // The receiver of traces encodes fewer characters than the adapters do.
  return idOf(segment) ?? percentDecoded(segment);
}
