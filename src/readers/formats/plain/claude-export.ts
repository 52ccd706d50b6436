/** The messages of Claude's data export. */

import { asList, asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import type { Message, Part, Source } from "../../message.ts";
import { messageOf } from "../message-of.ts";
import { prose } from "../parts.ts";
import type { TreePlace } from "./branches.ts";

/** The parent of a chat's first message, and of its edits. */
const noParent = /^0{8}-0{4}-/;

function isClaudeMessage(fields: JsonObject): boolean {
  return (
    (fields["sender"] === "human" || fields["sender"] === "assistant") &&
    typeof fields["uuid"] === "string" &&
    ["attachments", "files", "parent_message_uuid"].some((name) => name in fields)
  );
}

/** Returns undefined for any other value. The typed text is first, because lists show the beginning of a question. */
export function claudeMessageOf(json: unknown): Message | undefined {
  const fields = asObject(json);
  if (!isClaudeMessage(fields)) return undefined;
  const said = messageOf(fields);
  const attached = attachedParts(fields);
  if (attached.length === 0) return said;
  const role = fields["sender"] === "human" ? "user" : "assistant";
  return { role, ...said, parts: [...(said?.parts ?? []), ...attached] };
}

/** `attachments` have the text of documents. `files` have only names, which may repeat those. */
function attachedParts({ attachments, files }: JsonObject): Part[] {
  const documents = asList(attachments).map(asObject);
  const names = new Set(documents.map(({ file_name }) => file_name));
  const others = asList(files)
    .map(asObject)
    .filter(({ file_name }) => !names.has(file_name));
  return [...documents, ...others].flatMap(({ file_name, extracted_content }): Part[] => [
    { kind: "file", name: firstText(file_name) },
    ...prose("text", extracted_content),
  ]);
}

/** Places the messages of a context in their tree. The export does not tell the shown branch, so the newest one counts. */
export class ClaudeTree {
  #previous: (TreePlace & { readonly isAnswer: boolean; readonly sequence: bigint }) | undefined;
  #chatId = "";

  /** Takes all values in order. Returns undefined for one that is no message of the export. */
  placeOf(json: unknown, { sequence, timeNs }: Source): TreePlace | undefined {
    const fields = asObject(json);
    const id = firstText(fields["uuid"]);
    if (id === undefined) return undefined;
    if (!isClaudeMessage(fields)) {
      // With --context, one context has several chats.
      if ("name" in fields) this.#chatId = id;
      return undefined;
    }
    const isAnswer = fields["sender"] === "assistant";
    const named = firstText(fields["parent_message_uuid"]) ?? this.#impliedParent(isAnswer, sequence);
    const parent = named === undefined || noParent.test(named) ? this.#chatId : named;
    this.#previous = { id, parent, updated: Number(timeNs), isAnswer, sequence };
    return this.#previous;
  }

  /** Older exports name no parents. There, an answer directly after another is a retry. */
  #impliedParent(isAnswer: boolean, sequence: bigint): string | undefined {
    const previous = this.#previous;
    const isRetry = isAnswer && previous?.isAnswer === true && previous.sequence + 1n === sequence;
    return isRetry ? previous.parent : previous?.id;
  }
}
