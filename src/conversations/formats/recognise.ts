/**
 * Tells from a few entries which framework has written a context.
 *
 * @module
 */

import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import { messagesIn } from "./plain.ts";

export type Format = "langgraph" | "openai-agents" | "claude" | "pydantic-ai" | "adk" | "ai-sdk" | "plain";

type Sample = Pick<Entry, "key" | "metadata" | "payload">;

/** Bounds the payloads that are parsed to find a plain message. */
const parsedBytesMax = 8 * 2 ** 20;

/** The entries may be in any order. A thread of LangGraph is recognised even if its state has no messages. */
export function formatOf(entries: readonly Sample[]): Format | undefined {
  const format = entries.map(frameworkOf).find((each) => each !== undefined);
  if (format !== undefined) return format;
  let bytes = 0;
  const isPlain = entries.some(
    ({ payload }) => (bytes += payload.length) <= parsedBytesMax && messagesIn(payload).length > 0,
  );
  return isPlain ? "plain" : undefined;
}

function frameworkOf({ key, metadata, payload }: Sample): Format | undefined {
  const has = (name: string): boolean => metadata[name] !== undefined;
  if ((key.startsWith("checkpoint:") && has("id")) || (key.startsWith("write:") && has("call")))
    return "langgraph";
  if (key.startsWith("item:") && has("sdk")) return "openai-agents";
  if (/^line:(?:user|assistant|attachment|queue-operation)$/.test(key)) return "claude";
  if (
    /^message:[\da-f-]{36,64}$/.test(key) &&
    new TextDecoder().decode(payload.subarray(0, 9)) === '{"parent"'
  )
    return "pydantic-ai";
  if (/^(?:events?|created)$/.test(key) && has("follows")) return "adk";
  return key === "chunks" && has("producer") && has("batch") ? "ai-sdk" : undefined;
}
