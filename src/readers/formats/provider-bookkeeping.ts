/**
 * What a provider adds to an answer for its own next request: ids, signatures, counts and encrypted state. No reading shows it,
 * counts it as an answer or finds it.
 *
 * @module
 */

import { asObject, isJsonObject, type JsonObject } from "../../core/json-values.ts";
import { asWritten } from "../../core/written-numbers.ts";

/** The AI SDK's members for a provider's own fields. */
const providerMember = /^(?:(?:call|result)P|p)rovider(?:Metadata|Options)$/;
/** The members of a provider's own fields that say nothing to a person. A file's id leads to content. */
const bookkeepingName =
  /^(?:id|type|model|usage|redactedData|encrypted\w*|\w*[sS]ignature|(?!file)\w+(?:Id|_id))$/;
/** The parts that have a provider's fields beside their content. */
const annotatedType = /^(?:source(?:-url|-document)?|(?:reasoning-)?file)$/;
/** The results of Anthropic's own tools that have encrypted members. */
const sealedType = /^(?:web_search_result|encrypted_code_execution_result|advisor_redacted_result)$/;
/** Spans have only the kind of a custom part, so its fields cannot tell. A listing has the descriptions of tools. */
const bookkeepingKinds: ReadonlySet<string> = new Set([
  "anthropic.message_start",
  "anthropic.fallback",
  "anthropic.mcp_tool_listing",
  "openai.compaction",
  "google.processing_call",
  "google.processing_result",
]);
const depthMax = 16;

/** Returns a part without its bookkeeping, and undefined if it has nothing else. Any other object is returned as it is. */
export function withoutBookkeeping(part: JsonObject): JsonObject | undefined {
  const { type, kind } = part;
  if (typeof type !== "string") return part;
  if (sealedType.test(type)) return membersOf(part, (name) => !name.startsWith("encrypted"));
  const isCustom = type === "custom" && typeof kind === "string";
  if (!isCustom && !annotatedType.test(type)) return part;
  if (isCustom && bookkeepingKinds.has(kind)) return undefined;
  const fields = membersOf(part, isProviderMember);
  if (Object.keys(fields).length === 0) return part;
  const own = membersOf(part, (name) => !isProviderMember(name));
  const told = Object.values(fields).flatMap((byProvider) =>
    Object.values(asObject(byProvider)).flatMap((each) => Object.entries(asObject(contentOf(each)))),
  );
  const content = { ...Object.fromEntries(told), ...own };
  return isCustom && Object.keys(content).every((name) => name === "type" || name === "kind")
    ? undefined
    : content;
}

/** Does the same for the result of a tool that the provider has run. */
export function resultWithoutBookkeeping(output: unknown): unknown {
  const opened = (item: unknown): unknown => (isSealed(item) ? withoutBookkeeping(item) : item);
  return Array.isArray(output) && output.some(isSealed) ? output.map(opened) : opened(output);
}

function isSealed(item: unknown): item is JsonObject {
  return isJsonObject(item) && typeof item["type"] === "string" && sealedType.test(item["type"]);
}

export function isProviderMember(name: string): boolean {
  return providerMember.test(name);
}

/** True for the text with which Anthropic replaces a long history. The user has not asked for it. */
export function isCompaction({ providerMetadata, providerOptions }: JsonObject): boolean {
  return asObject(asObject(providerMetadata ?? providerOptions)["anthropic"])["type"] === "compaction";
}

/** Returns undefined if nothing is left. */
function contentOf(value: unknown, depth = 0): unknown {
  if (value === null || value === "") return undefined;
  if (typeof value !== "object" || depth > depthMax) return value;
  const members = Object.entries(value)
    .filter(([name]) => !bookkeepingName.test(name))
    .map(([name, member]) => [name, contentOf(member, depth + 1)] as const)
    .filter(([, member]) => member !== undefined);
  if (members.length === 0) return undefined;
  return Array.isArray(value) ? members.map(([, member]) => member) : Object.fromEntries(members);
}

function membersOf(object: JsonObject, isKept: (name: string) => boolean): JsonObject {
  return Object.fromEntries(Object.entries(asWritten(object)).filter(([name]) => isKept(name)));
}
