/**
 * One JSON value as a message: `role` and `content`, an item of OpenAI's Responses API, or a message of LangChain.
 *
 * @module
 */

import { digitsOf } from "../../core/exact-json.ts";
import { asList, asObject, firstText, type JsonObject } from "../../core/json-values.ts";
import { asWritten } from "../../core/written-numbers.ts";
import { isWorthKeeping, type Message, noticeOf, type Part, type Tokens } from "../message.ts";
import { notRecorded } from "./otel/turns/wording.ts";
import { callOf, partsOf, resultParts } from "./parts.ts";
import { finishIn } from "./response/finish.ts";
import { type CallFacts, callFactsOf } from "./response/response.ts";
import { timeNsOf } from "./values.ts";

export const roles: ReadonlyMap<string, string> = new Map([
  ["human", "user"],
  ["ai", "assistant"],
  ["gpt", "assistant"],
  ["model", "assistant"],
  ["developer", "system"],
  ["function", "tool"],
]);
const langChainType = /^(human|ai|system|tool|function)(?:Message(?:Chunk)?)?$/i;
const providerId = /^(?:chatcmpl-|resp_|gen-)/;
const itemType = /^(?:reasoning|\w+_call(?:_output|_result)?)$/;
const unreadOutputs = ["audio", "images", "function_call", "tool_calls", "tool_outputs", "parsed"];
/** A model spends these on ending its turn. */
const endTokensMax = 3;
const unknownContents = noticeOf(notRecorded).parts;
const incomplete: Part = {
  kind: "notice",
  text: "The provider has left this answer incomplete.",
  restatesFinish: true,
};

/** Returns undefined for any other value, and for a message without content, tokens and a finish. */
export function messageOf(value: unknown): Message | undefined {
  const outer = asObject(value);
  const fields = fieldsOf(outer);
  const type = firstText(asList(outer["id"]).at(-1), fields["type"], outer["type"]) ?? "";
  const sender = /^(?:human|assistant)$/.exec(firstText(fields["sender"]) ?? "")?.[0];
  const named = firstText(fields["role"], sender) ?? langChainType.exec(type)?.[1]?.toLowerCase();
  const isItem = itemType.test(type) && ("id" in outer || "call_id" in outer || "callId" in outer);
  if (named === undefined && !isItem) return undefined;
  const role = named === undefined ? "assistant" : (roles.get(named) ?? named);
  const parts = named === undefined ? partsOf(outer) : partsOfMessage(role, asWritten(fields));
  const said = role === "assistant" ? answerOf(parts, fields, outer) : { parts };
  if (!isWorthKeeping(said)) return undefined;
  return {
    role: speakerOf(role, parts, fields),
    timeNs: timeNsOf(outer["timestamp"] ?? outer["created_at"] ?? outer["createdAt"]),
    ...said,
  };
}

/** A choice has the reason for its end beside the message. */
function answerOf(parts: readonly Part[], fields: JsonObject, outer: JsonObject): Omit<Message, "role"> {
  const facts = answerFactsOf(fields);
  const finish = facts.finish ?? (outer === fields ? undefined : finishIn([outer]));
  const answer = { parts, ...facts, ...(finish && { finish }) };
  if (finish === undefined && fields["type"] === "message" && fields["status"] === "incomplete")
    return { ...answer, parts: [...parts, incomplete] };
  if (parts.length > 0) return answer;
  if (!showsEmptiness(fields)) return finish === undefined ? answer : { ...answer, parts: unknownContents };
  return finish === undefined && hasEnded(fields, facts.tokens) ? { ...answer, finish: "stop" } : answer;
}

/** False if the application has left the contents out, or if they are of a kind that is not read. */
function showsEmptiness(fields: JsonObject): boolean {
  const holders = [fields, asObject(fields["additional_kwargs"])];
  const isFilled = (value: unknown): boolean => Object.keys(value ?? {}).length > 0;
  return (
    ["content", "parts", "content_blocks"].some((name) => name in fields) &&
    !holders.some((holder) => unreadOutputs.some((name) => isFilled(holder[name])))
  );
}

/** Without a reason, an empty message may be the placeholder of a stream, or a row that was logged without its text. */
function hasEnded(fields: JsonObject, tokens: Tokens | undefined): boolean {
  if (fields["type"] === "message" && fields["status"] === "completed") return true;
  // Anthropic's streams begin with a message that has a usage, and whose reason is null.
  if (tokens === undefined || fields["stop_reason"] === null) return false;
  return "response_metadata" in fields || tokens.output - (tokens.reasoning ?? 0) <= endTokensMax;
}

/** Returns the facts of a model's call, from its response or from a message that keeps them. */
export function answerFactsOf(fields: JsonObject): CallFacts & Pick<Message, "model" | "responseId"> {
  const response = asObject(fields["response_metadata"] ?? fields["provider_data"] ?? fields["providerData"]);
  const model = firstText(fields["model"], response["model_name"], response["model"]);
  const id = firstText(fields["id"]) ?? "";
  // Anthropic's responses and OpenAI's items both begin with `msg_`.
  const own = providerId.test(id) || (id.startsWith("msg_") && model !== undefined) ? id : undefined;
  const responseId = firstText(response["response_id"], response["id"], own);
  return { ...callFactsOf(fields, { name: response["model_provider"], model }), model, responseId };
}

/** Returns the first id of a person that one of the objects has. */
export function userIn(...holders: unknown[]): string | undefined {
  for (const holder of holders) {
    const { user_id, userId, user } = asObject(holder);
    const id = idText(user_id) ?? idText(userId) ?? idText(user);
    if (id !== undefined) return id;
  }
  return undefined;
}

export function idText(id: unknown): string | undefined {
  return typeof id === "number" ? String(id) : (digitsOf(id) ?? firstText(id));
}

/** LangChain, a choice of OpenAI and a line of Claude each wrap the fields of a message. */
export function fieldsOf(outer: JsonObject): JsonObject {
  return "role" in outer ? outer : asObject(outer["kwargs"] ?? outer["message"] ?? outer["data"] ?? outer);
}

/** Anthropic sends the results of tools as the user, and so does LangChain its summary of the history. */
function speakerOf(role: string, parts: readonly Part[], fields: JsonObject): string {
  if (asObject(fields["additional_kwargs"])["lc_source"] === "summarization") return "summary";
  return parts[0]?.kind === "result" && !parts.some(({ kind }) => kind === "text") ? "tool" : role;
}

function partsOfMessage(role: string, fields: JsonObject): Part[] {
  const extra = asObject(fields["additional_kwargs"]);
  const contents = [
    fields["parts"],
    fields["content"],
    fields["content_blocks"],
    fields["refusal"],
    extra["refusal"],
    "sender" in fields && fields["text"],
  ];
  const content =
    contents.find((each) => (Array.isArray(each) ? each.length > 0 : Boolean(each))) ?? fields["content"];
  const said = partsOf(content);
  if (role === "tool" && content !== undefined && !said.some(({ kind }) => kind === "result")) {
    const callId = firstText(fields["tool_call_id"], fields["toolCallId"]) ?? "";
    const isError = fields["status"] === "error" || fields["is_error"] === true;
    return resultParts(callId, firstText(fields["name"]), content, isError);
  }
  const reasoning = firstText(fields["reasoning_content"], fields["reasoning"], extra["reasoning_content"]);
  const listed = asList(fields["tool_calls"]).concat(
    asList(fields["toolCalls"]),
    asList(fields["invalid_tool_calls"]),
  );
  const calls = (fields["function_call"] ? [fields["function_call"]] : listed).map((call) =>
    callOf(asObject(call)),
  );
  if (calls.length === 0 && reasoning === undefined) return said;
  // LangChain has a call both in the provider's content and in `tool_calls`.
  const ids = new Set(calls.map(({ id }) => id));
  return [
    ...(reasoning === undefined ? [] : [{ kind: "reasoning", text: reasoning } as const]),
    ...said.filter((part) => part.kind !== "call" || !ids.has(part.id)),
    ...calls,
  ];
}
