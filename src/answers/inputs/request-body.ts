/**
 * The body of a request to a provider.
 *
 * @module
 */

import {
  asList,
  asObject,
  firstText,
  isJsonObject,
  type JsonObject,
  objectAt,
} from "../../core/json-values.ts";
import { withNests } from "./parameters.ts";
import { type Tool, toolsIn } from "./tools.ts";

/** Tells if it is the provider's own form, and not a framework's, which may keep the tools elsewhere. */
export function isWholeBody(body: JsonObject): boolean {
  const { model, modelId, messages, input, contents } = body;
  return firstText(model, modelId) !== undefined && (messages ?? input ?? contents) !== undefined;
}

export function messagesIn({ messages, contents, input }: JsonObject): unknown {
  return messages ?? contents ?? input;
}

/** Takes a body, or an object with parameters. Returns each list of tools that it has. */
export function toolListsIn(holder: JsonObject): unknown[] {
  return [...withNests(holder), objectAt(holder, "toolConfig")]
    .flatMap(({ tools, functions }) => [tools, functions])
    .filter((list) => list !== undefined && list !== null);
}

/** Langfuse appends the tools to the messages. */
export function toolsAmongMessages(input: unknown): Tool[] | undefined {
  const definitions = asList(input)
    .map(asObject)
    .filter((item) => item["role"] === "tool" && Object.keys(item).length === 2)
    .map(({ content }) => content)
    .filter(isJsonObject);
  return definitions.length === 0 ? undefined : toolsIn(definitions);
}
