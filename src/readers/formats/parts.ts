/**
 * The content blocks of OpenAI, Anthropic, Gemini, Bedrock, Genkit, LangChain and the AI SDK as parts.
 *
 * @module
 */

import { asList, asObject, firstText, isJsonObject, type JsonObject } from "../../core/json-values.ts";
import { asWritten } from "../../core/written-numbers.ts";
import {
  type Attachment,
  type Data,
  dataPart,
  denialText,
  jsonOf,
  type Part,
  type ToolCall,
} from "../message.ts";
import { approvalAnswer, approvalRequest } from "./approvals.ts";
import { isCompaction, resultWithoutBookkeeping, withoutBookkeeping } from "./provider-bookkeeping.ts";

const textType = /^(?:(?:input_|output_)?text|refusal)$/;
const reasoningType = /^(?:(?:redacted_)?thinking|reasoning)$/;
const callType = /^(?:function|tool-call|\w*tool_use|toolUse|\w+_call)$/;
const resultType = /^(?:tool-result|\w*tool_result|\w+_call_(?:output|result))$/;
const approvalType = /^tool[-_]approval[-_](?:request|response)$/;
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
    ...asObject(block["function"] ?? block["custom"]),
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

/** Blocks of text become one text, and files become parts of their own. `written` is the text that `output` is parsed from. */
export function resultParts(
  callId: string,
  name: string | undefined,
  output: unknown,
  isError: boolean,
  written: unknown = output,
): Part[] {
  const blocks = (Array.isArray(output) ? output : [output]).map(asObject);
  const isText = ({ type, text }: JsonObject): boolean =>
    textType.test(firstText(type) ?? "") && typeof text === "string";
  const files = blocks.filter(({ type }) => fileType.test(firstText(type) ?? "")).map(fileOf);
  const texts = blocks.filter(isText).map(({ text }) => text);
  const isContent = blocks.length > 0 && texts.length + files.filter(hasSource).length === blocks.length;
  const shown = isContent ? { value: jsonOf(texts.join("\n")) } : shownResultOf(output, written);
  return [{ kind: "result", callId, name, ...shown, isError }, ...(isContent ? files : [])];
}

export function shownResultOf(output: unknown, written: unknown): Pick<Data, "value" | "whole"> {
  const content = resultWithoutBookkeeping(output);
  return shownOf(content === output ? written : content, written);
}

/** Returns a result as that of a call that a person or a rule has refused; any other part as it is. */
export function asRejected(part: Part): Part {
  return part.kind === "result" ? { ...part, isError: false, isRejected: true } : part;
}

function partsOfBlock(block: unknown): Part[] {
  if (typeof block === "string") return prose("text", block);
  if (block === null || block === undefined) return [];
  if (!isJsonObject(block)) return [dataPart("content", block)];
  const type = firstText(block["type"]);
  if (type === undefined) return untypedParts(block);
  if (type === "step-start") return [];
  if (textType.test(type))
    return prose(isCompaction(block) ? "reasoning" : "text", block["text"] ?? block["refusal"]);
  if (reasoningType.test(type)) return reasoningParts(block);
  if (callType.test(type)) return [callOf(block), ...(block["output"] ? resultOf(block) : [])];
  if (resultType.test(type)) return resultOf(block);
  const approval = approvalNoticeOf(type, block);
  if (approval !== undefined) return [approval];
  if (type === "dynamic-tool" || type.startsWith("tool-")) return invocationParts(type, block);
  const file = fileType.test(type) ? fileOf(block) : undefined;
  if (file !== undefined && hasSource(file)) return [file];
  const content = withoutBookkeeping(block);
  return content === undefined ? [] : [{ kind: "data", label: type, ...shownOf(content, block) }];
}

function shownOf(content: unknown, stored: unknown): Pick<Data, "value" | "whole"> {
  return { value: jsonOf(content), ...(content !== stored && { whole: jsonOf(stored) }) };
}

function callIdOf(block: JsonObject): string {
  const { call_id, callId, toolCallId, tool_call_id, tool_use_id, toolUseId, id, ref } = block;
  return firstText(call_id, callId, toolCallId, tool_call_id, tool_use_id, toolUseId, id, ref) ?? "";
}

function reasoningParts({ thinking, reasoning, text, summary, content, rawContent }: JsonObject): Part[] {
  const pieces = [summary, content, rawContent]
    .flatMap(asList)
    .flatMap((piece) => firstText(asObject(piece)["text"]) ?? []);
  return prose("reasoning", firstText(thinking, reasoning, text) ?? pieces.join("\n\n"));
}

function resultOf(block: JsonObject): Part[] {
  const { result, content, output: given } = asWritten(block);
  const output = given ?? result ?? content;
  // The AI SDK wraps an output in an object that names its type.
  const { type, value, reason } = block["type"] === "tool-result" ? asWritten(asObject(output)) : {};
  const name = firstText(block["name"], block["toolName"]);
  if (type === "execution-denied") return denialParts(callIdOf(block), name, reason);
  const isError =
    block["is_error"] === true ||
    block["isError"] === true ||
    /^(?:error|failed)/.test(firstText(type, block["status"]) ?? "");
  return resultParts(callIdOf(block), name, value ?? output, isError);
}

/** The AI SDK has these parts in a model's messages, and spells them with underscores in its spans. */
function approvalNoticeOf(type: string, block: JsonObject): Part | undefined {
  const id = firstText(block["approvalId"], block["approval_id"]);
  if (id === undefined || !approvalType.test(type)) return undefined;
  const callId = firstText(block["toolCallId"], block["tool_call_id"]);
  return type.endsWith("request")
    ? approvalRequest(id, undefined, callId)
    : approvalAnswer(id, block["approved"] === true);
}

export function denialParts(callId: string, name: string | undefined, reason: unknown): Part[] {
  return resultParts(callId, name, firstText(reason) ?? denialText, false).map(asRejected);
}

/** A part of the AI SDK's UI messages has a call together with its result. */
function invocationParts(type: string, part: JsonObject): Part[] {
  const block: JsonObject = {
    toolName: type.slice("tool-".length),
    ...asWritten(part),
    ...asWritten(asObject(part["toolInvocation"])),
  };
  const call = callOf(block);
  return [call, ...outcomeParts(block["state"], block, call.name)];
}

/** The AI SDK has the same names for the states of a call and for the events that lead to them. */
export function outcomeParts(state: unknown, block: JsonObject, name?: string): Part[] {
  const { result, output = result, errorText } = asWritten(block);
  const id = callIdOf(block);
  // A generator's progress.
  if (state === "output-available" && block["preliminary"] === true) return [];
  if (state === "output-available" || state === "result") return resultParts(id, name, output, false);
  if (state === "output-error" || state === "input-error") return resultParts(id, name, errorText, true);
  return state === "output-denied" ? denialParts(id, name, asObject(block["approval"])["reason"]) : [];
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
    mediaType: member("media_type mediaType mime_type mimeType contentType"),
    url: isAddress ? content : member("url file_url file_uri fileUri file_id fileId id"),
    // Pydantic writes the alphabet for URLs.
    base64: isAddress ? undefined : content?.replaceAll("-", "+").replaceAll("_", "/"),
  };
}

function hasSource({ url, base64 }: Attachment): boolean {
  return url !== undefined || base64 !== undefined;
}

/** The parts of Gemini, Bedrock and Genkit have no type: the name of a member tells it. */
function untypedParts(block: JsonObject): Part[] {
  if (typeof block["text"] === "string")
    return prose(block["thought"] === true ? "reasoning" : "text", block["text"]);
  return geminiParts(block) ?? bedrockParts(block) ?? genkitParts(block) ?? [dataPart("content", block)];
}

/** Gemini's Python SDK spells the members in snake case. */
function geminiParts(block: JsonObject): Part[] | undefined {
  const call = block["function_call"] ?? block["functionCall"];
  if (isJsonObject(call)) return [callOf(call)];
  const answer = block["function_response"] ?? block["functionResponse"];
  if (isJsonObject(answer)) {
    const response = asWritten(asObject(answer["response"]));
    // ADK puts a result that is no object into the member `result`.
    const output = Object.keys(response).join() === "result" ? response["result"] : response;
    const isError =
      Boolean(response["error"]) || response["status"] === "error" || response["isError"] === true;
    return resultParts(callIdOf(answer), firstText(answer["name"]), output, isError);
  }
  const file = block["inline_data"] ?? block["inlineData"] ?? block["file_data"] ?? block["fileData"];
  return isJsonObject(file) ? [fileOf(file)] : undefined;
}

function bedrockParts(block: JsonObject): Part[] | undefined {
  const { toolUse, toolResult, reasoningContent, guardContent, citationsContent, cachePoint, json } = block;
  if (isJsonObject(toolUse)) return [callOf(toolUse)];
  if (isJsonObject(toolResult)) return bedrockResultParts(toolResult);
  if (isJsonObject(reasoningContent))
    return prose("reasoning", asObject(reasoningContent["reasoningText"] ?? reasoningContent)["text"]);
  if (isJsonObject(guardContent)) return partsOf(guardContent["text"] ?? guardContent);
  if (isJsonObject(citationsContent)) return partsOf(citationsContent["content"]);
  if (isJsonObject(cachePoint)) return [];
  if (json !== undefined) return [dataPart("json", json)];
  const file = bedrockFileOf(block);
  return file && [file];
}

function bedrockResultParts(result: JsonObject): Part[] {
  const { content, status, name } = result;
  const blocks = asList(content).map(asObject);
  const files = blocks.flatMap((block) => bedrockFileOf(block) ?? []);
  const texts = blocks.map(({ text }) => text).filter((text) => typeof text === "string");
  const isContent = blocks.length > 0 && texts.length + files.length === blocks.length;
  const json = blocks.length === 1 ? blocks[0]?.["json"] : undefined;
  const output = isContent ? texts.join("\n") : (json ?? content);
  return [...resultParts(callIdOf(result), firstText(name), output, status === "error"), ...files];
}

function bedrockFileOf({ image, document, video }: JsonObject): Attachment | undefined {
  const { format, name, source } = asObject(image ?? document ?? video);
  const { bytes, s3Location } = asObject(source);
  const file: Attachment = {
    kind: "file",
    name: firstText(name),
    mediaType: image !== undefined && typeof format === "string" ? `image/${format}` : undefined,
    url: firstText(asObject(s3Location)["uri"]),
    base64: firstText(bytes),
  };
  return hasSource(file) ? file : undefined;
}

function genkitParts({ toolRequest, toolResponse, reasoning, media }: JsonObject): Part[] | undefined {
  if (isJsonObject(toolRequest)) return [callOf(toolRequest)];
  if (isJsonObject(toolResponse)) return resultOf(toolResponse);
  if (typeof reasoning === "string") return prose("reasoning", reasoning);
  return isJsonObject(media) ? [fileOf(media)] : undefined;
}
