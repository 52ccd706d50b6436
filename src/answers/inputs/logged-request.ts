/**
 * Reads the request of an answer in a plain context, if the application has appended the bodies of its calls.
 *
 * @module
 */

import { asList, asObject, firstText, type JsonObject } from "../../core/json-values.ts";
import type { ConversationPort, PlacedMessage } from "../../readers/conversation.ts";
import { messageOf } from "../../readers/formats/message-of.ts";
import { type MessageList, requestOf } from "../../readers/formats/otel/message-lists.ts";
import { parseJson } from "../../readers/formats/values.ts";
import type { Message } from "../../readers/message.ts";
import { isChatBody } from "./chat-form.ts";
import { continuesAtProvider, parametersIn } from "./parameters.ts";
import { isWholeBody, messagesIn, toolListsIn } from "./request-body.ts";
import { heldByProvider, type Request, splitInstructions } from "./request.ts";
import { valuesBetween } from "./stored-values.ts";
import { fullestTools, toolsIn } from "./tools.ts";

const overlapping =
  "several requests stand before this answer, and the last is shown: trace the calls to tell parallel ones apart";

/** The request is in the answer's own entry, or in the one before. `isLast` tells that no later message is in the answer's entry. */
export async function loggedRequestOf(
  port: ConversationPort,
  { contextId, sequence, alsoIn = [] }: PlacedMessage,
  isLast: boolean,
): Promise<Request | undefined> {
  const start = alsoIn[0] ?? sequence;
  const values = await valuesBetween(port, contextId, {
    first: start > 2n ? start - 2n : 1n,
    last: sequence,
  });
  const bodyAt = (at: bigint): JsonObject => {
    const value = values.find((each) => each.sequence === at);
    return asObject(value && parseJson(value.payload));
  };
  const own = bodyAt(sequence);
  if (isWholeBody(own))
    return isLast && hasResponse(own) ? requestIn(own, { contextId, sequence }, []) : undefined;
  const isOpen = (body: JsonObject): boolean => isWholeBody(body) && !hasResponse(body);
  if (!isOpen(bodyAt(start - 1n))) return undefined;
  const caveats = isOpen(bodyAt(start - 2n)) ? [overlapping] : [];
  return requestIn(bodyAt(start - 1n), { contextId, sequence: start - 1n }, caveats);
}

function hasResponse({ choices, output }: JsonObject): boolean {
  return asList(choices ?? output).length > 0;
}

/** A saved chat may name its model too, but it ends with an answer. */
function requestIn(
  body: JsonObject,
  record: Request["record"],
  caveats: readonly string[],
): Request | undefined {
  const items = messagesIn(body);
  // No tracer has changed the texts of such a body.
  const { messages, caveat }: MessageList = isChatBody(body)
    ? { messages: asList(items).map(chatMessageIn) }
    : requestOf(body);
  if (caveat !== undefined || (messages.at(-1)?.role ?? "assistant") === "assistant") return undefined;
  const lists = toolListsIn(body);
  const tools = fullestTools(lists.map(toolsIn));
  return {
    ...splitInstructions(messages),
    record,
    model: firstText(body["model"], body["modelId"]),
    parameters: parametersIn([body]),
    tools: tools ?? [],
    areToolsKnown: tools !== undefined || lists.length === 0,
    unknownHistory: continuesAtProvider([body]) ? heldByProvider : undefined,
    caveats,
    recorded: { messages, lists: [items], body },
  };
}

function chatMessageIn(item: unknown): Message {
  return messageOf(item) ?? { role: String(asObject(item)["role"]), parts: [] };
}
