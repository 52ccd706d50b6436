/**
 * The application's ids of the messages of a span. Only the newest message of an input or output keeps its id: a history is shared
 * between spans, and some applications give its messages new ids at each turn.
 *
 * @module
 */

import { asList, asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import type { Message } from "../../message.ts";
import { fieldsOf } from "../message-of.ts";
import { decodedAttribute, factName } from "./attributes.ts";

const langChainResult = /^\{\s*"generations"/;

export function withLastId(messages: readonly Message[], messageId: string | undefined): readonly Message[] {
  const last = messages.at(-1);
  // The `id` of a tool's message may be that of its call.
  if (messageId === undefined || (last?.role !== "user" && last?.role !== "assistant")) return messages;
  return [...messages.slice(0, -1), { ...last, messageId }];
}

export function idOfItem(item: unknown): string | undefined {
  return firstText(fieldsOf(asObject(item))["id"]);
}

/** Takes the span of a model's call. The id of the provider's response is none of the application. */
export function answerIdOf(attributes: JsonObject): string | undefined {
  const name = factName(attributes, "output");
  if (!langChainResult.test(firstText(attributes[name ?? ""]) ?? ""))
    return firstText(attributes["gcp.vertex.agent.event_id"]);
  const [generation] = asList(asObject(decodedAttribute(attributes, name))["generations"]).flat();
  return idOfItem(fieldsOf(asObject(generation)));
}
