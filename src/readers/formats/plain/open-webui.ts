/** A message of Open WebUI's export. */

import { asList, asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import { unquoted } from "../../../core/payload.ts";
import { isWorthKeeping, type Message, type Part } from "../../message.ts";
import { answerFactsOf, messageOf } from "../message-of.ts";
import { callOf, partsOf, prose, resultParts } from "../parts.ts";
import { timeNsOf } from "../values.ts";
import { contentsOf, metadataValue, type WordsOf } from "../words.ts";
import { chatUpdatedName } from "./chatgpt.ts";

const detailsStart = /<details type="(reasoning|tool_calls)"([^<>]*)>\s*(?:<summary>[^<]*<\/summary>)?/;
const detailsEnd = "</details>";
const entities: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', "#x27": "'" };

/** Returns undefined for any other value, and for a message without content, tokens and a finish. */
export function openWebUiMessageOf(json: unknown): Message | undefined {
  const fields = asObject(json);
  const { role, childrenIds, files, usage, info, error, timestamp } = fields;
  if (!Array.isArray(childrenIds) || (role !== "user" && role !== "assistant")) return undefined;
  const said = role === "assistant" ? answerParts(fields) : (messageOf(fields)?.parts ?? []);
  const parts = [...said, ...asList(files).map(asObject).flatMap(fileParts), ...errorParts(error)];
  // Older versions have the counts in `info`. In an arena, `model` is the name of the arena.
  const call = { usage: usage ?? info, model: fields["selectedModelId"] ?? fields["model"] };
  const facts = role === "assistant" ? answerFactsOf({ ...fields, ...call }) : {};
  const isEmpty = role === "assistant" && parts.length === 0 && fields["done"] === true;
  const message: Message = {
    role,
    parts,
    timeNs: timeNsOf(timestamp),
    ...(isEmpty && { finish: "stop" }),
    ...facts,
  };
  return isWorthKeeping(message) ? message : undefined;
}

/** Search finds the contents, without their markup and the bookkeeping. */
export const openWebUiEntry: WordsOf = (entry, json) => {
  if (metadataValue(entry, chatUpdatedName) === undefined || !("role" in asObject(json))) return undefined;
  const message = openWebUiMessageOf(json) ?? messageOf(json);
  const contents = contentsOf(message === undefined ? [] : [message], "");
  return { contents: contents.map((content) => ({ ...content, isUnique: true })), isVerbatim: true };
};

/** Newer versions have the items of OpenAI's Responses API in `output`. */
function answerParts(fields: JsonObject): Part[] {
  const items = asList(fields["output"]).map(asObject);
  if (items.length > 0)
    return items.flatMap((item) => partsOf(item["type"] === "message" ? item["content"] : item));
  const parts = messageOf(fields)?.parts ?? [];
  return parts.flatMap((part) => (part.kind === "text" ? partsOfMarkup(part.text) : part));
}

/** The text of an answer has reasoning and tool calls as `details` elements. */
function partsOfMarkup(text: string): Part[] {
  const parts: Part[] = [];
  let rest = text;
  for (let start = detailsStart.exec(rest); start !== null; start = detailsStart.exec(rest)) {
    const [opening, type, attributes = ""] = start;
    const bodyAt = start.index + opening.length;
    const end = rest.indexOf(detailsEnd, bodyAt);
    if (end === -1) break;
    const body = unescaped(rest.slice(bodyAt, end).trim());
    parts.push(...prose("text", rest.slice(0, start.index).trimEnd()));
    if (type === "reasoning") parts.push(...prose("reasoning", body.replaceAll(/^> ?/gm, "")));
    else parts.push(...toolParts(attributes, body));
    rest = rest.slice(end + detailsEnd.length).trimStart();
  }
  return [...parts, ...prose("text", rest)];
}

function toolParts(attributes: string, body: string): Part[] {
  const pairs = attributes.matchAll(/ (\w+)="([^"]*)"/g);
  const values = new Map(pairs.map(([, name, value = ""]) => [name, unescaped(value)]));
  const input = values.get("arguments") ?? "{}";
  const output = values.get("result") ?? body;
  const call = callOf({ id: values.get("id"), name: values.get("name"), input: unquoted(input) });
  if (values.get("done") !== "true") return [call];
  return [call, ...resultParts(call.id, call.name, unquoted(output), false)];
}

function unescaped(html: string): string {
  return html.replaceAll(/&(amp|lt|gt|quot|#x27);/g, (whole, name: string) => entities[name] ?? whole);
}

function fileParts({ name, url, file }: JsonObject): Part[] {
  const { filename, data } = asObject(file);
  return [
    { kind: "file", name: firstText(name, filename), url: firstText(url) },
    ...prose("text", asObject(data)["content"]),
  ];
}

function errorParts(error: unknown): Part[] {
  if (!error) return [];
  const { content } = asObject(error);
  const { message, detail } = asObject(content ?? error);
  const text = firstText(error, content, message, detail) ?? "The answer failed.";
  return [{ kind: "notice", text, isError: true }];
}
