/**
 * The messages of one record of Gemini CLI's transcripts, each with its true speaker.
 *
 * @module
 */

import { asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import { type Finish, type Message, noticeOf, type Part, type Tokens } from "../../message.ts";
import {
  joinedByRole,
  millisecondsBetween,
  sectionsOf,
  textMessage,
  type ToolStatus,
  unknownMessage,
  withStatus,
} from "../coding-agents.ts";
import { callOf, partsOf, prose, resultParts } from "../parts.ts";
import { tokensOf } from "../usage.ts";
import { timeNsOf } from "../values.ts";
import { objectsIn } from "../words.ts";

/** The texts that Gemini CLI and its hooks put into every conversation. */
const contextTags = /^(?:session|hook)_context$/;
const programText =
  /^(?:System: (?:Please continue|Potential loop)|I ran the following shell command:\n|Here is (?:a summary of changes in )?the user's editor context)/;
const filesHeading = /^\s*--- Content from referenced /;
const refusal = /^Tool execution (?:for "[^"]*" )?(?:denied by policy|blocked|requires user confirmation)/;
const cutNotice = /^\W*Response truncated due to token limits/;
const filterNotice =
  /^\W*Response stopped due to (?:image )?(?:safety|recitation|forbidden|prohibited|sensitive)/;

export function messagesOf(record: JsonObject): Message[] {
  return allMessagesOf(record).filter(({ parts, tokens }) => parts.length > 0 || tokens !== undefined);
}

/** Tells if the program has written the record in the model's role. */
export function isSynthetic({ type, content, model, tokens, toolCalls }: JsonObject): boolean {
  return type === "gemini" && Array.isArray(content) && (model ?? tokens ?? toolCalls) === undefined;
}

/** Gemini CLI stores no reasons, but tells the person of those that are not normal. */
export function reportedFinishOf({ type, content }: JsonObject): Finish | undefined {
  const text = type === "info" || type === "warning" ? (firstText(content) ?? "") : "";
  if (cutNotice.test(text)) return "length";
  return filterNotice.test(text) ? "filtered" : undefined;
}

/** Returns the parts of a record's content, without the program's context. */
export function contentParts(content: unknown): Part[] {
  return partsOf(content).flatMap((part) =>
    part.kind === "text"
      ? sectionsOf(part.text, contextTags).flatMap(({ tag, text }) =>
          tag === undefined ? prose("text", text) : [],
        )
      : part,
  );
}

function allMessagesOf(record: JsonObject): Message[] {
  const { type, content } = record;
  if (type === "user") return inputMessages(record);
  if (isSynthetic(record))
    return [{ role: "notice", parts: partsOf(content).filter(({ kind }) => kind === "text") }];
  if (type === "gemini") return answerMessages(record);
  if (type === "error" && typeof content === "string") return [noticeOf(content, true)];
  return [
    type === "info" || type === "warning"
      ? { role: "notice", parts: partsOf(content) }
      : unknownMessage(record),
  ];
}

/** `displayContent` is what the person typed, if the program has expanded a command or the name of a file. */
function inputMessages({ content, displayContent }: JsonObject): Message[] {
  const parts = contentParts(content);
  const texts = parts.map((part) => (part.kind === "text" ? part.text : ""));
  // The results repeat those of `toolCalls`. A prompt that was typed meanwhile comes with them.
  if (parts.some(({ kind }) => kind === "result")) return joinedByRole(texts.flatMap(steeringPieces));
  if (programText.test(texts[0] ?? "")) return [{ role: "notice", parts }];
  const typed = contentParts(displayContent);
  if (typed.length > 0) {
    const typedTexts = new Set(typed.map((part) => part.kind === "text" && part.text));
    return [
      { role: "user", parts: typed },
      { role: "notice", parts: parts.filter((_, at) => !typedTexts.has(texts[at] ?? "")) },
    ];
  }
  const files = texts.findIndex((text) => filesHeading.test(text));
  if (files < 0) return [{ role: "user", parts }];
  return [
    { role: "user", parts: parts.slice(0, files) },
    { role: "notice", parts: parts.slice(files) },
  ];
}

function steeringPieces(text: string): Message[] {
  if (!text.startsWith("User steering update:")) return [];
  return sectionsOf(text, /^user_input$/).flatMap((section) =>
    section.tag === undefined ? [] : textMessage("user", section.text),
  );
}

function answerMessages({ content, thoughts, toolCalls, tokens, model, timestamp }: JsonObject): Message[] {
  const reasoning = objectsIn(thoughts).flatMap(({ subject, description }) =>
    prose("reasoning", [subject, description].filter((text) => firstText(text)).join(": ")),
  );
  const calls = objectsIn(toolCalls);
  // After a resumption, the content has the thoughts and the calls too.
  const said = partsOf(content).filter(
    ({ kind }) => !(kind === "reasoning" && reasoning.length > 0) && !(kind === "call" && calls.length > 0),
  );
  const parts = [...reasoning, ...said, ...calls.map(callOf)];
  // Parallel calls all have the time at which the last one ended.
  const startNs = calls.length === 1 ? timeNsOf(timestamp) : undefined;
  return [
    { role: "assistant", parts, tokens: usageOf(asObject(tokens)), model: firstText(model) },
    ...calls.map((call) => resultMessage(call, startNs)),
  ];
}

function resultMessage(call: JsonObject, startNs: bigint | undefined): Message {
  const { id, name, result, timestamp } = call;
  const responseOf = (block: JsonObject): JsonObject => asObject(block["functionResponse"]);
  // After a resumption, each of several parallel calls has the results of all.
  const responses = objectsIn(result).filter((block) => "functionResponse" in block);
  const own = responses.find((block) => responseOf(block)["id"] === id) ?? responses[0];
  const status = statusOf(call, asObject(responseOf(own ?? {})["response"]));
  const output = result ?? (status === "ok" ? undefined : call["status"]);
  let parts: Part[] = [];
  if (own !== undefined) parts = partsOf(responses.length > 1 ? own : result);
  else if (output !== undefined) parts = resultParts(firstText(id) ?? "", firstText(name), output, false);
  const timeNs = timeNsOf(timestamp);
  const durationMs = status === "rejected" ? undefined : millisecondsBetween(startNs, timeNs);
  return { role: "tool", parts: parts.map((part) => withStatus(part, status)), timeNs, durationMs };
}

function statusOf({ name, status }: JsonObject, { error, output }: JsonObject): ToolStatus {
  if (status === "cancelled" || refusal.test(firstText(error) ?? "")) return "rejected";
  const hasBadExit = name === "run_shell_command" && /^Exit Code: [1-9]/m.test(firstText(output) ?? "");
  return status === "error" || hasBadExit ? "error" : "ok";
}

function usageOf({ input, tool, cached, output, thoughts }: JsonObject): Tokens | undefined {
  return tokensOf({
    prompt_token_count: input,
    tool_use_prompt_token_count: tool,
    cached_content_token_count: cached,
    candidates_token_count: output,
    thoughts_token_count: thoughts,
  });
}

/** A compaction stores the summary as the user, this as the model, and then the messages that it keeps, under new ids. */
const acknowledgement = "Got it. Thanks for the additional context!";

export function isAcknowledgement(record: JsonObject): boolean {
  return isSynthetic(record) && objectsIn(record["content"])[0]?.["text"] === acknowledgement;
}
