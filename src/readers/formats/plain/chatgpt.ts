/** A message of ChatGPT's data export. Its metadata `parent` names the message before it. */

import type { Message, Part } from "../../message.ts";
import { callOf, partsOf, resultParts } from "../parts.ts";
import { finishNamed } from "../response/finish.ts";
import { asList, asObject, firstText } from "../../../core/json-values.ts";
import { metadataValue, type WordsOf } from "../words.ts";

/** The metadata with the time of the chat's last change in the export that brought the message. */
export const chatUpdatedName = "chat-updated";
/** ChatGPT draws a link in place of this marker. */
const citation = /\u{e200}\w*cite(?:\u{e202}[\w-]+)+\u{e201}/gu;

/** Returns undefined for any other value. A message to a tool is a call, and the next message is its result. */
export function chatGptMessageOf(json: unknown, parentId = ""): Message | undefined {
  const { id, author, content, recipient, metadata } = asObject(json);
  const [role, type] = [firstText(asObject(author)["role"]), asObject(content)["content_type"]];
  if (role === undefined || type === undefined) return undefined;
  const { model_slug, attachments, finish_details } = asObject(metadata);
  const said = partsOf(blocksOf(content));
  const text = said.flatMap((part) => ("text" in part ? part.text : [])).join("\n");
  const files = asList(attachments).flatMap((file): Part[] => {
    const { name, id: url } = asObject(file);
    return [{ kind: "file", name: firstText(name), url: firstText(url) }];
  });
  if (role === "tool") {
    const result = resultParts(parentId, firstText(asObject(author)["name"]), text, type === "system_error");
    return { role, parts: [...result, ...said.filter((part) => !("text" in part))] };
  }
  if (role !== "assistant") return { role, parts: [...said, ...files] };
  const isCall = (recipient ?? "all") !== "all";
  const parts = isCall ? [callOf({ id, name: recipient, arguments: text })] : said;
  // The export has empty messages that the page hides, so a normal end tells nothing.
  const finish = finishNamed(asObject(finish_details)["type"]);
  return {
    role,
    parts,
    model: firstText(model_slug),
    ...((finish === "length" || finish === "filtered") && { finish }),
  };
}

/** Search finds the contents, and not the bookkeeping, which has common words such as `weight`. */
export const chatGptEntry: WordsOf = (entry, json) => {
  if (metadataValue(entry, chatUpdatedName) === undefined) return undefined;
  const values = partsOf(blocksOf(asObject(json)["content"])).map((part) =>
    "text" in part ? part.text : "",
  );
  return { contents: [{ value: values, messageId: "", isUnique: true }] };
};

/** Returns a content or one of its parts as blocks for `partsOf`. An unknown type is kept as data. */
function blocksOf(value: unknown, isPart = false): unknown[] {
  if (typeof value === "string") return [value.replaceAll(citation, "")];
  const { content_type: type, parts, thoughts, asset_pointer, title, url, text, ...rest } = asObject(value);
  if (Array.isArray(parts) && !isPart) return parts.flatMap((part) => blocksOf(part, true));
  if (asset_pointer !== undefined) return [{ type: "file", url: asset_pointer }];
  if (type === "reasoning_recap") return [{ type: "reasoning", text: rest["content"] }];
  if (type === "thoughts")
    return asList(thoughts).map((thought) => ({ type: "reasoning", text: asObject(thought)["content"] }));
  const body = text ?? rest["result"];
  if (typeof body === "string") return [title, url, body];
  return type === undefined ? [] : [{ ...asObject(value), type }];
}
