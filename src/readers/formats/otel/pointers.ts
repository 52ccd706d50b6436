/**
 * Pointers from a conversation's context to its traces. Any writer of the context can append one, so a pointer counts only if the
 * trace's `conversations` confirm it.
 *
 * @module
 */

import { typeName } from "../../../core/readable-payload.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import type { AppendInput } from "../../../core/validate.ts";
import type { Entry } from "../../../gen/converge/context/v1/context_pb.ts";
import { asObject, firstText } from "../../../core/json-values.ts";
import { parseJson } from "../values.ts";

/** Takes the context of a trace. */
export function pointerPayloadOf(contextId: string): Uint8Array {
  return encodeUtf8(JSON.stringify({ context: contextId, traceId: contextId.slice(-32) }));
}

/** Equals the pointer that the receiver writes, so that either is a retry of the other. */
export function pointerInputOf(traceId: string): AppendInput & { readonly idempotencyKey: string } {
  const metadata = [[typeName, "application/json"]] as const;
  const payload = pointerPayloadOf(traceId);
  return { key: "trace", payload, metadata, receivedLamport: 0n, idempotencyKey: traceId.slice(-32) };
}

/** Returns the context of a trace if the entry is a pointer as the server writes it to `PREFIX + SERVICE/CONVERSATION`. */
export function pointedTrace(contextId: string, entry: Pick<Entry, "key" | "payload">): string | undefined {
  return traceIn(contextId, entry, /^(?!traces\/)[^/]+\/[^/]+$/);
}

/** Like {@link pointedTrace}, for the context `PREFIX + SERVICE`. */
export function traceOfService(contextId: string, entry: Pick<Entry, "key" | "payload">): string | undefined {
  return traceIn(contextId, entry, /^[^/]+$/);
}

function traceIn(
  contextId: string,
  { key, payload }: Pick<Entry, "key" | "payload">,
  afterPrefix: RegExp,
): string | undefined {
  const { context, traceId } = asObject(key === "trace" ? parseJson(payload) : undefined);
  const trace = firstText(context) ?? "";
  const prefix = tracePrefixOf(trace);
  if (prefix === undefined || traceId !== trace.slice(-32) || !contextId.startsWith(prefix)) return undefined;
  return afterPrefix.test(contextId.slice(prefix.length)) ? trace : undefined;
}

/** Is equal for the contexts that the services of one trace have for one conversation. */
export function conversationSegmentOf(contextId: string): string {
  return contextId.slice(contextId.lastIndexOf("/") + 1);
}
