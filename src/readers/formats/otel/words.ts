/**
 * Spans and log records. The spans of one trace repeat its messages, and a call of a model also repeats those of earlier traces.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { isJsonObject, type JsonObject, objectAt, scalarText } from "../../../core/json-values.ts";
import { programOf } from "../../../core/telemetry-program.ts";
import { unquoted } from "../../../core/payload.ts";
import { decoded } from "./attributes.ts";
import { isRepr, unescaped } from "./python-repr.ts";
import { spanKindOf } from "./span-kind.ts";
import { telemetryRecordOf } from "./telemetry-record.ts";
import type { Content, FrameworkEntry } from "../words.ts";
import { eventOf } from "./span-events.ts";

/** Attributes of instrumentations that describe the call, not its subject. They can be filtered by. */
const settings = new RegExp(
  [
    String.raw`^gen_ai\.(?:request|response|usage|client|operation|provider|openai|execute_tool|system$|is_streaming|output\.type)`,
    String.raw`^gen_ai\.tool\.(?:definitions|description|type)`,
    String.raw`^llm\.(?!input_messages|output_messages|choices|prompts|prompt_template|function_call)`,
    String.raw`^ai\.(?:operationId|model|usage|request\.headers|schema|embedding|stream|prompt\.tool|settings\.(?!context\.))`,
    String.raw`^ai\.response\.(?!text|object|toolCalls|reasoning)`,
    String.raw`^(?:openinference\.|openai\.|tool\.(?:parameters|description)|traceloop\.(?:span|workflow|entity\.(?:name|path))|operation\.name|resource\.name)`,
    String.raw`^langsmith\.(?:span\.kind|trace\.|metadata\.(?:usage_metadata|LANGSMITH_))|^gen_ai\.serialized`,
    String.raw`^langfuse\.(?:internal|observation\.(?:type|level|model|usage_details|cost_details|completion_start_time))`,
    String.raw`^(?:langsmith|langfuse\.\w+)\.metadata\.(?:ls_|lc_|langgraph_|checkpoint_ns)`,
    String.raw`\.(?:mime_type|finish_reason|embedding\.vector)$`,
  ].join("|"),
);
const ofModels =
  /^(?:gen_ai|llm|ai|mastra|traceloop|input|output|tool|retrieval|reranker|embedding|session|metadata|langsmith|langfuse|genkit)(?:[.:]|$)/;
const property =
  /^(?:traceloop\.association\.properties|ai\.telemetry\.metadata|ai\.settings\.context|(?:langsmith|langfuse\.\w+)\.metadata)\.(.+)/;
/** One member of one message, where a list of messages is spread over attributes. */
const messageMember =
  /^(llm\.(?:in|out)put_messages|gen_ai\.(?:prompt|completion))\.(\d+)\.(?:message\.)?(.+)/;
const instructionEvent = /^gen_ai\.(?:system|developer)\.message$/;
const instructionAttribute =
  /(?:^instructions|system_(?:prompt|instructions?|message)|agent\.instructions|prompt_template\.template)$/;

/** Claude Code and Codex put these on each event, or repeat the prompt in them. */
const agentBookkeeping =
  /^(?:event\.(?:timestamp|sequence)|anthropic\.|auth[._]|terminal\.type|app\.version|originator|slug|prompt_text)|_(?:length|truncated)$/;
const agentText = /^(?:(?:user_)?prompt|response|arguments|output|tool_input|error)$/;

export function telemetryEntry(entry: Entry): FrameworkEntry | undefined {
  const found = telemetryRecordOf(entry);
  if (found === undefined) return undefined;
  const { record, attributes } = found;
  const messageId = scalarText(record["traceId"]) ?? "";
  const eventName = eventOf(record).name;
  const isMessageEvent = eventName.startsWith("gen_ai.");
  const events = Array.isArray(record["events"]) ? record["events"].filter(isJsonObject) : [];
  const kind = spanKindOf(found);
  const isOfAgent = programOf(record, attributes) !== undefined;
  const [texts, others] = isOfAgent ? textsAndOthers(attributes) : [{}, attributes];
  const contents: Content[] = [
    ...attributeContents(texts, messageId),
    { value: record["name"], messageId, isUnique: !/^(?:llm|agent|chain)$/.test(kind) },
    { value: objectAt(record, "status")["message"], label: "error", messageId, isUnique: true },
    { value: record["severityText"], messageId, isUnique: !isMessageEvent },
    {
      value: record["body"],
      messageId: "",
      isUnique: !isMessageEvent,
      isInstruction: instructionEvent.test(eventName),
    },
    ...attributeContents(others, messageId),
    ...events.flatMap((event) => eventContents(event, messageId)),
    ...["traceId", "spanId"].map((name) => ({ value: { id: record[name] }, messageId, isUnique: true })),
  ];
  return {
    contents,
    isTraced: true,
    isToolCall: kind === "tool",
    ...(entry.key === "span" && { copies: "unnamed" }),
  };
}

/** The texts of a coding agent's event come first, so that an excerpt shows them. */
function textsAndOthers(attributes: JsonObject): [JsonObject, JsonObject] {
  const telling = Object.entries(attributes).filter(([name]) => !agentBookkeeping.test(name));
  const { texts = [], others = [] } = Object.groupBy(telling, ([name]) =>
    agentText.test(name) ? "texts" : "others",
  );
  return [Object.fromEntries(texts), Object.fromEntries(others)];
}

function eventContents(event: JsonObject, messageId: string): Content[] {
  const contents = attributeContents(objectAt(event, "attributes"), messageId);
  const name = scalarText(event["name"]) ?? "";
  if (!ofModels.test(name)) return [{ value: event["name"], messageId, isUnique: true }, ...contents];
  return contents.map(({ value, isInstruction = instructionEvent.test(name) }) => ({
    value,
    messageId: "",
    isInstruction,
  }));
}

function attributeContents(attributes: JsonObject, messageId: string): Content[] {
  const contents: Content[] = [];
  const lists = new Map<string, Map<string, Map<string, unknown>>>();
  for (const name in attributes) {
    if (settings.test(name)) continue;
    const value = attributes[name];
    const [, list, position = "", member = ""] = messageMember.exec(name) ?? [];
    if (list !== undefined)
      lists
        .getOrInsertComputed(list, () => new Map())
        .getOrInsertComputed(position, () => new Map())
        .set(member, value);
    else if (name === "gen_ai.system_instructions")
      contents.push({ value, messageId: "", isInstruction: true });
    else {
      const content = ofModels.test(name)
        ? { value: withPlainReprs(unquoted(value)), label: property.exec(name)?.[1] ?? "", messageId }
        : { value, label: name, messageId, isUnique: true };
      contents.push(instructionAttribute.test(name) ? { ...content, isInstruction: true } : content);
    }
  }
  for (const messages of lists.values())
    contents.push({ value: Array.from(messages.values(), joinedMessage), messageId });
  return contents;
}

/** In an object that Python has printed, the escape of a line break would join the next word. */
function withPlainReprs(value: unknown): unknown {
  if (isRepr(value)) return unescaped(value);
  if (typeof value !== "string" || !value.includes("\\\\") || !/=(?:'|\\")/.test(value)) return value;
  const json = decoded(value);
  if (json === value) return value;
  return JSON.stringify(json, (_, member: unknown) => (isRepr(member) ? unescaped(member) : member));
}

function joinedMessage(members: ReadonlyMap<string, unknown>): JsonObject {
  const content: unknown[] = [];
  for (const [name, value] of members) if (!/(?:^|[._])(?:role|type|id)$/.test(name)) content.push(value);
  return { role: members.get("role") ?? "", content };
}
