/**
 * Reads one message of a span: in the form of the GenAI conventions, OpenInference or OpenLLMetry, or as a provider or framework has it.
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
  scalarText,
} from "../../../core/json-values.ts";
import { unquoted } from "../../../core/payload.ts";
import { asWritten } from "../../../core/written-numbers.ts";
import { dataPart, jsonOf, type Message, type Part, type ToolCall } from "../../message.ts";
import * as stored from "../message-of.ts";
import * as provider from "../parts.ts";
import { valueIn } from "../values.ts";
import { decoded } from "./attributes.ts";
import { repeatedItems } from "./repeated-items.ts";
import { isRedaction, isRefusal, isRelayed, isSummary, withoutPlaceholders } from "./stock-texts.ts";

/** smolagents repeats calls and results to its model as text, in roles of their own. */
const roles: ReadonlyMap<string, string> = new Map([
  ...stored.roles,
  ["chatbot", "assistant"],
  ["tool-call", "prompt"],
  ["tool-response", "prompt"],
]);
/** The only member of a block of Bedrock. */
const bedrockMember =
  /^(?:text|toolUse|toolResult|reasoningContent|guardContent|citationsContent|cachePoint|image|document|video)$/;
/** The JSON of a longer result is not parsed again to look for a refusal. */
const refusalBytesMax = 1024;

/** `defaultRole` is for a message that names none. */
export function messageOf(value: unknown, defaultRole: string): Message {
  return repeatedItems()?.messageOf(value, defaultRole, readMessage) ?? readMessage(value, defaultRole);
}

function readMessage(value: unknown, defaultRole: string): Message {
  const { role, parts } = isJsonObject(value)
    ? (frameworkMessageOf(value) ?? conventionalMessageOf(value, defaultRole))
    : { role: defaultRole, parts: partsOf(value) };
  const shown = parts.flatMap((part) => withoutStockTexts(part, role));
  return { role: speakerOf(role, shown), parts: shown };
}

/** Tells whether a value names its speaker and has contents. */
export function isMessage(value: unknown): boolean {
  if (!isJsonObject(value)) return false;
  const { role, content, parts, contents, blocks, text, tool_calls, additional_kwargs } = fieldsOf(value);
  if (typeof role !== "string") return stored.messageOf(value) !== undefined;
  return [content, parts, contents, blocks, text, tool_calls, additional_kwargs].some(
    (each) => each !== undefined,
  );
}

export function partsOf(content: unknown): Part[] {
  if (typeof content === "string") return provider.prose("text", content);
  return [content ?? []]
    .flat()
    .flatMap((item: unknown) =>
      isJsonObject(item) ? partsOfBlock(item) : provider.partsOf([scalarText(item) ?? item]),
    );
}

export function callOf(outer: JsonObject): ToolCall {
  const call = asObject(outer["tool_call"] ?? outer);
  const { name, toolName, input, args, server_tool_call, ...rest } = asObject(
    call["function"] ?? call["custom"] ?? call,
  );
  const given = rest["arguments"] ?? input ?? args ?? server_tool_call ?? rest["tool.args"] ?? {};
  return {
    kind: "call",
    id: firstText(call["call_id"], call["toolCallId"], call["tool_call_id"], call["id"]) ?? "",
    name: firstText(name, toolName, rest["tool_name"], rest["tool.name"], call["name"], call["type"]) ?? "",
    arguments: jsonOf(unquoted(given)),
  };
}

/** Returns the text of a tool's result that consists of blocks of text; any other result as it is. */
export function withoutTextBlocks(result: unknown): unknown {
  const texts = asList(result).map((block) => {
    const { text, type = "text", ...rest } = asObject(block);
    return type === "text" && Object.keys(rest).length === 0 ? text : undefined;
  });
  return texts.length > 0 && texts.every((text) => typeof text === "string") ? texts.join("\n") : result;
}

/** OpenInference, a choice of OpenAI and a candidate of Gemini each wrap the fields of a message. */
export function fieldsOf(outer: JsonObject): JsonObject {
  const inner = outer["message"] ?? outer["prompt"] ?? outer["completion"];
  if (isJsonObject(inner)) return inner;
  const content = objectAt(outer, "content");
  return "parts" in content && !("role" in outer) ? content : outer;
}

/** LangChain's messages and the items of OpenAI's Responses API have a type in place of a role. */
function frameworkMessageOf(outer: JsonObject): Message | undefined {
  const fields = fieldsOf(outer);
  const message = "role" in fields ? undefined : stored.messageOf(fields);
  return message && { role: message.role, parts: message.parts };
}

function conventionalMessageOf(outer: JsonObject, defaultRole: string): Message {
  const fields = asWritten(fieldsOf(outer));
  const named = firstText(fields["role"])?.toLowerCase() ?? defaultRole;
  const role = roles.get(named) ?? named;
  const { parts, contents, content, blocks, text, message } = fields;
  const body =
    parts ??
    contents ??
    asObject(content)["parts"] ??
    content ??
    blocks ??
    text ??
    message ??
    refusalIn(fields);
  const given = withDenials(partsOf(blocksIn(body)), body);
  const said = given.length > 0 ? given : partsBesideContent(fields);
  const callId = firstText(fields["tool_call_id"], fields["toolCallId"], role === "tool" && fields["id"]);
  // LiteLLM has the result as a part of text, and the id of its call beside the parts.
  const isResult =
    callId !== undefined ? role === "tool" || parts === undefined : role === "tool" && parts === undefined;
  if (isResult && !said.some(({ kind }) => kind === "result")) {
    return { role, parts: resultOf({ ...fields, id: callId }, resultValueOf(fields, body)) };
  }
  const calls = callsOf(fields);
  if (body === undefined && calls.length === 0 && fields["role"] === undefined)
    return { role, parts: isEmptyChoice(outer) ? [] : partsOf(outer) };
  // A call may stand both among the contents and in the list of calls.
  const listed = new Set(calls.map(({ id }) => id));
  const reasoning = provider.prose("reasoning", fields["reasoning_content"] ?? fields["reasoning"]);
  const besideBlocks =
    contents === undefined || said.some(({ kind }) => kind === "text") ? [] : partsOf(content);
  const unlisted = said.filter((part) => part.kind !== "call" || !listed.has(part.id));
  return { role, parts: [...reasoning, ...unlisted, ...besideBlocks, ...calls] };
}

/** The AI SDK writes a denial as a result, which a tool could give too. Only a refused approval beside it tells them apart. */
function withDenials(parts: Part[], blocks: unknown): Part[] {
  if (!asList(blocks).some((block) => asObject(block)["approved"] === false)) return parts;
  return parts.flatMap((part) => {
    if (part.kind !== "result") return part;
    const { denied, reason } = asObject(valueIn(part.value));
    return denied === true ? provider.denialParts(part.callId, part.name, reason) : part;
  });
}

function refusalIn(fields: JsonObject): unknown {
  return fields["refusal"] ?? objectAt(fields, "additional_kwargs")["refusal"];
}

/** The content of a refusal, of speech, of a picture and of a structured result may be null. */
function partsBesideContent(fields: JsonObject): Part[] {
  const { audio, images, parsed } = { ...objectAt(fields, "additional_kwargs"), ...fields };
  return [
    ...provider.prose("text", refusalIn(fields) ?? asObject(audio)["transcript"]),
    ...partsOf(asList(images)),
    ...(isJsonObject(parsed) ? [dataPart("object", parsed)] : []),
  ];
}

function resultValueOf({ parts, contents }: JsonObject, body: unknown): unknown {
  if (parts !== undefined) {
    const blocks = asList(parts).map(asObject);
    const isText =
      blocks.length > 0 &&
      blocks.every(({ type, content }) => type === "text" && typeof content === "string");
    return isText ? blocks.map(({ content }) => content).join("\n") : body;
  }
  return contents === undefined
    ? body
    : asList(contents).map((item) => asObject(item)["message_content"] ?? item);
}

function isEmptyChoice(choice: JsonObject): boolean {
  return "finish_reason" in choice || choice["text"] === "" || Object.keys(choice).length === 0;
}

function callsOf(fields: JsonObject): ToolCall[] {
  const { tool_calls, toolCalls, function_call, function_call_name: name } = fields;
  if (name !== undefined) return [callOf({ name, arguments: fields["function_call_arguments_json"] })];
  const listed =
    tool_calls ?? toolCalls ?? function_call ?? objectAt(fields, "additional_kwargs")["tool_calls"];
  return listed === undefined ? [] : [decoded(listed)].flat().filter(isJsonObject).map(callOf);
}

function partsOfBlock(item: JsonObject): Part[] {
  if (isJsonObject(item["tool_call"])) return [callOf(item)];
  const block = asWritten(asObject(item["message_content"] ?? item["tool_call_result"] ?? item));
  const { type, content, image } = block;
  if (type === undefined && "tool_name" in block && "arguments" in block) return [callOf(block)];
  if (type === undefined && "origin" in block && "result" in block) {
    // A result of Haystack has its call as the origin.
    const { id, name } = callOf(objectAt(block, "origin"));
    return resultOf({ id, name, is_error: block["error"] }, block["result"]);
  }
  switch (type) {
    case "text":
    case "refusal":
    case "reasoning":
    case "thinking":
      if (typeof content !== "string") return provider.partsOf(block);
      return provider.prose(type === "text" || type === "refusal" ? "text" : "reasoning", content);
    case "function":
    case "tool_call":
    case "server_tool_call":
      return [callOf(block)];
    case "tool_call_response":
    case "server_tool_call_response":
      return resultOf(
        block,
        [block["response"], block["result"], block[type]].find((each) => each !== undefined),
      );
    case "blob":
    case "uri":
      return [provider.fileOf({ ...block, data: content, url: block["uri"] })];
    default:
      // OpenInference nests the address of an image twice.
      return provider.partsOf({ ...block, image: asObject(image)["image"] ?? image });
  }
}

function resultOf({ id, name, status, is_error }: JsonObject, value: unknown): Part[] {
  if (value === undefined || isRedaction(value)) return [];
  const result = decoded(value);
  // Gemini's API marks a failed function so.
  const isOnlyError = isJsonObject(result) && Boolean(result["error"]) && Object.keys(result).length === 1;
  const isError = status === "error" || is_error === true || isOnlyError;
  const blocks = Array.isArray(result) ? withoutTextBlocks(result) : value;
  return provider.resultParts(
    firstText(id) ?? "",
    firstText(name),
    blocks,
    isError,
    blocks === result ? value : blocks,
  );
}

/** OpenLLMetry and Strands write a list of content blocks as a string of JSON. */
export function blocksIn(content: unknown): unknown {
  if (typeof content !== "string" || !content.startsWith("[")) return content;
  const list = asList(decoded(content));
  const isBlock = (block: JsonObject): boolean =>
    typeof block["type"] === "string" || bedrockMember.test(Object.keys(block).join());
  // Other objects have a type too.
  const isContent = list.map(asObject).every(isBlock) && partsOf(list).some(({ kind }) => kind !== "data");
  return isContent ? list : content;
}

function withoutStockTexts(part: Part, role: string): Part | Part[] {
  if (part.kind !== "text") return withRefusal(part);
  if (isRedaction(part.text)) return [];
  if (role !== "assistant" && role !== "tool") return part;
  const texts = withoutPlaceholders(part.text).filter(Boolean);
  return texts.flatMap((text) => (role === "tool" ? resultOf({}, text) : provider.prose("text", text)));
}

function withRefusal(part: Part): Part {
  if (part.kind !== "result" || part.value.length > refusalBytesMax) return part;
  return isRefusal(valueIn(part.value)) ? provider.asRejected(part) : part;
}

/** Providers take the results of tools and a summary of the history in the role of the user. */
function speakerOf(role: string, parts: readonly Part[]): string {
  const [first] = parts;
  if (role !== "assistant" && first?.kind === "text" && isSummary(first.text)) return "summary";
  if (role === "user" && first?.kind === "text" && isRelayed(first.text)) return "notice";
  const hasOnlyResults = first?.kind === "result" && !parts.some(({ kind }) => kind === "text");
  return role === "user" && hasOnlyResults ? "tool" : role;
}
