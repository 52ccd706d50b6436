/**
 * The content blocks of OpenAI, Anthropic, Gemini, LangChain and the AI SDK as parts.
 *
 * @module
 */

import { asList, asObject, firstText, isJsonObject, type JsonObject } from "../../core/json-values.ts";
import { type Attachment, dataPart, jsonOf, type Part, type ToolCall } from "../message.ts";

const textType = /^(?:(?:input_|output_)?text|refusal)$/;
const reasoningType = /^(?:(?:redacted_)?thinking|reasoning)$/;
const callType = /^(?:function|tool-call|\w*tool_use|\w+_call)$/;
const resultType = /^(?:tool-result|\w*tool_result|\w+_call_(?:output|result))$/;
const fileType = /^(?:input_)?(?:image(?:_url)?|file|document|audio|video)$/;
const address = /^(?:data:|[a-z][\w+.-]{0,20}:\/\/)/i;

/** `content` is a text, a block, or a list of them. */
export function partsOf(content: unknown): Part[] {
  return (Array.isArray(content) ? content : [content]).flatMap(partsOfBlock);
}

export function prose(kind: "text" | "reasoning", text: unknown): Part[] {
  return typeof text === "string" && text !== "" ? [{ kind, text }] : [];
}

export function callOf(block: JsonObject): ToolCall {
  const { name, toolName, type, input, args, action, operation, ...rest } = {
    ...block,
    ...asObject(block["function"]),
  };
  return {
    kind: "call",
    id: callIdOf(block),
    name: firstText(name, toolName, type) ?? "",
    arguments: jsonOf(
      rest["arguments"] ?? args ?? input ?? action ?? operation ?? rest["queries"] ?? rest["code"] ?? {},
    ),
  };
}

/** Blocks of text become one text, and files become parts of their own. */
export function resultParts(
  callId: string,
  name: string | undefined,
  output: unknown,
  isError: boolean,
): Part[] {
  const blocks = (Array.isArray(output) ? output : [output]).map(asObject);
  const isText = ({ type, text }: JsonObject): boolean =>
    textType.test(firstText(type) ?? "") && typeof text === "string";
  const files = blocks.filter(({ type }) => fileType.test(firstText(type) ?? "")).map(fileOf);
  const texts = blocks.filter(isText).map(({ text }) => text);
  const isContent = blocks.length > 0 && texts.length + files.filter(hasSource).length === blocks.length;
  const value = jsonOf(isContent ? texts.join("\n") : output);
  return [{ kind: "result", callId, name, value, isError }, ...(isContent ? files : [])];
}

function partsOfBlock(block: unknown): Part[] {
  if (typeof block === "string") return prose("text", block);
  if (block === null || block === undefined) return [];
  if (!isJsonObject(block)) return [dataPart("content", block)];
  const type = firstText(block["type"]);
  if (type === undefined) return geminiParts(block);
  if (type === "step-start") return [];
  if (textType.test(type)) return prose("text", block["text"] ?? block["refusal"]);
  if (reasoningType.test(type)) return reasoningParts(block);
  if (callType.test(type)) return [callOf(block), ...(block["output"] ? resultOf(block) : [])];
  if (resultType.test(type)) return resultOf(block);
  if (type === "dynamic-tool" || type.startsWith("tool-")) return invocationParts(type, block);
  const file = fileType.test(type) ? fileOf(block) : undefined;
  return [file !== undefined && hasSource(file) ? file : dataPart(type, block)];
}

function callIdOf({ call_id, callId, toolCallId, tool_call_id, tool_use_id, id }: JsonObject): string {
  return firstText(call_id, callId, toolCallId, tool_call_id, tool_use_id, id) ?? "";
}

function reasoningParts({ thinking, reasoning, text, summary, content, rawContent }: JsonObject): Part[] {
  const pieces = [summary, content, rawContent]
    .flatMap(asList)
    .flatMap((piece) => firstText(asObject(piece)["text"]) ?? []);
  return prose("reasoning", firstText(thinking, reasoning, text) ?? pieces.join("\n\n"));
}

function resultOf(block: JsonObject): Part[] {
  const output = block["output"] ?? block["result"] ?? block["content"];
  // The AI SDK wraps an output in an object that names its type.
  const { type, value } = block["type"] === "tool-result" ? asObject(output) : {};
  const isError =
    block["is_error"] === true ||
    block["isError"] === true ||
    /^(?:error|failed)/.test(firstText(type, block["status"]) ?? "");
  return resultParts(callIdOf(block), firstText(block["name"], block["toolName"]), value ?? output, isError);
}

/** A part of the AI SDK's UI messages has a call together with its result. */
function invocationParts(type: string, part: JsonObject): Part[] {
  const block: JsonObject = {
    toolName: type.slice("tool-".length),
    ...part,
    ...asObject(part["toolInvocation"]),
  };
  const call = callOf(block);
  return [call, ...outcomeParts(block["state"], block, call.name)];
}

/** The AI SDK has the same names for the states of a call and for the events that lead to them. */
export function outcomeParts(state: unknown, block: JsonObject, name?: string): Part[] {
  const { output = block["result"], errorText } = block;
  const id = callIdOf(block);
  if (state === "output-available" || state === "result") return resultParts(id, name, output, false);
  if (state === "output-error" || state === "input-error") return resultParts(id, name, errorText, true);
  return state === "output-denied" ? resultParts(id, undefined, "The call was denied.", true) : [];
}

/** Providers name the same facts differently, and some nest them in one member. */
export function fileOf(block: JsonObject): Attachment {
  const nested = ["source", "image_url", "image", "file", "input_audio", "audio"].map((name) => block[name]);
  const fields = { ...block, id: undefined, ...asObject(nested.find(isJsonObject)) } as JsonObject;
  const member = (names: string): string | undefined =>
    firstText(...names.split(" ").map((name) => fields[name]));
  const isPlainText = fields["type"] === "text";
  const content = isPlainText ? undefined : (member("data base64 file_data") ?? firstText(...nested));
  const isAddress = content !== undefined && address.test(content);
  return {
    kind: "file",
    name: member("filename display_name displayName title"),
    mediaType: member("media_type mediaType mime_type mimeType"),
    url: isAddress ? content : member("url file_url file_uri fileUri file_id fileId id"),
    // Pydantic writes the alphabet for URLs.
    base64: isAddress ? undefined : content?.replaceAll("-", "+").replaceAll("_", "/"),
  };
}

function hasSource({ url, base64 }: Attachment): boolean {
  return url !== undefined || base64 !== undefined;
}

/** Gemini's parts have no type. Its Python SDK spells their members in snake case. */
function geminiParts(block: JsonObject): Part[] {
  if (typeof block["text"] === "string")
    return prose(block["thought"] === true ? "reasoning" : "text", block["text"]);
  const call = block["function_call"] ?? block["functionCall"];
  if (isJsonObject(call)) return [callOf(call)];
  const answer = block["function_response"] ?? block["functionResponse"];
  if (isJsonObject(answer)) {
    const response = asObject(answer["response"]);
    // ADK puts a result that is no object into the member `result`.
    const output = Object.keys(response).join() === "result" ? response["result"] : response;
    const isError =
      Boolean(response["error"]) || response["status"] === "error" || response["isError"] === true;
    return resultParts(callIdOf(answer), firstText(answer["name"]), output, isError);
  }
  const file = block["inline_data"] ?? block["inlineData"] ?? block["file_data"] ?? block["fileData"];
  return [isJsonObject(file) ? fileOf(file) : dataPart("content", block)];
}
