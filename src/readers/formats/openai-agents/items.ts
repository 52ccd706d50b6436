/**
 * One item of a session of the OpenAI Agents SDK as a message, in the spellings of both languages.
 *
 * @module
 */

import { asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import { dataPart, type Message, noticeOf, type Part } from "../../message.ts";
import { approvalAnswer, approvalRequest } from "../approvals.ts";
import { withSummaryRole } from "../history/summaries.ts";
import { messageOf } from "../message-of.ts";
import { asRejected, callOf, resultParts } from "../parts.ts";
import { unknownItem } from "../unknown-items.ts";

/** The SDK has no flag for the outcome of a tool. It gives the model these texts, unless the application has its own. */
const failure =
  /^"(?:An error occurred while (?:running the tool|parsing tool arguments)|Tool '[^']+' (?:timed out after|not found\.))/;
const rejection = /^"(?:Tool execution was not approved|Multiple handoffs detected, ignoring this one)\./;
/** The tools that run at the provider, whose item is both the call and its outcome. */
const hostedCall = /^(?:web_search|file_search|code_interpreter|image_generation|mcp|hosted_tool)_call$/;
const listing = /^(?:mcp_list_tools|tool_search_output|item_reference)$/;
/** The SDK's id for the items of providers that give none. */
export const placeholderId: RegExp = /^(?:__fake_id__|FAKE_ID)$/;
/** A shorter id may be a counter, which other conversations have too. */
const uniqueIdLength = 20;
const decoder = new TextDecoder();

/** Returns undefined for an item without contents. */
export function itemMessage(item: JsonObject): Message | undefined {
  const type = firstText(item["type"]) ?? "message";
  if (type === "compaction") return noticeOf("The history was compacted.");
  // The JavaScript SDK has the provider's own item in `providerData`.
  const native = type === "hosted_tool_call" ? { ...item, ...asObject(item["providerData"]) } : item;
  const event = eventParts(firstText(native["type"]) ?? type, native);
  if (event !== undefined) return { role: "system", parts: event };
  const message = messageOf(item);
  if (hostedCall.test(type)) return { ...message, role: "assistant", parts: hostedParts(native) };
  if (message?.role === "tool") return { ...message, parts: message.parts.map(withOutcome) };
  if (message !== undefined) return withSummaryRole(message);
  return type === "reasoning" || "role" in item ? undefined : unknownItem(type, item);
}

/** Returns the id that the application sees on an item. */
export function messageIdOfItem(item: JsonObject): string | undefined {
  const id = firstText(item["id"]);
  return id === undefined || placeholderId.test(id) ? undefined : id;
}

/** The items of one answer may share the provider's id. */
export function idOfItem(item: JsonObject, { responseId, parts: [part] }: Message): string | undefined {
  const id = messageIdOfItem(item) ?? responseId;
  return id && `${id} ${part?.kind === "call" ? part.id : part?.kind}`;
}

export function originOfItem(id: string | undefined, { parts: [part] }: Message): string | undefined {
  const origin = part?.kind === "result" ? `${part.callId} result` : id;
  return origin !== undefined && origin.indexOf(" ") >= uniqueIdLength ? origin : undefined;
}

function eventParts(type: string, item: JsonObject): Part[] | undefined {
  const { id, name, approve, approval_request_id, approvalRequestId } = item;
  if (type === "mcp_approval_request")
    return [
      approvalRequest(firstText(id) ?? "", firstText(name), ""),
      dataPart("arguments", item["arguments"]),
    ];
  if (type === "mcp_approval_response" || name === "mcp_approval_response")
    return [approvalAnswer(firstText(approval_request_id, approvalRequestId) ?? "", approve === true)];
  return listing.test(type) ? [dataPart(type, item["tools"] ?? id)] : undefined;
}

function hostedParts(item: JsonObject): Part[] {
  const { status, error, output, outputs, results, result } = item;
  const call = callOf(item);
  const hasEnded = status === "completed" || status === "failed";
  const value = error ?? output ?? outputs ?? results ?? (hasEnded ? status : undefined);
  const image: Part[] =
    typeof result === "string" ? [{ kind: "file", mediaType: "image/png", base64: result }] : [];
  if (value === undefined) return [call, ...image];
  return [call, ...resultParts(call.id, undefined, value, Boolean(error) || status === "failed"), ...image];
}

function withOutcome(part: Part): Part {
  if (part.kind !== "result") return part;
  const beginning = decoder.decode(part.value.subarray(0, 128));
  if (rejection.test(beginning)) return asRejected(part);
  return failure.test(beginning) ? { ...part, isError: true } : part;
}
