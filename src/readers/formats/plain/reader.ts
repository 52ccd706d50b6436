/**
 * Payloads that are a message, a list of messages, or the request or response of a model. Imported chats have this form.
 *
 * @module
 */

import { defined } from "../../../core/defined.ts";
import type { Labels } from "../../../core/labels.ts";
import { type Message, type StoredMessage, storedMessage } from "../../message.ts";
import { labelSourcesIn, StoredLabels } from "../../labels/stored-labels.ts";
import { abridged, type Abridger } from "../abridger.ts";
import { EntryUsers } from "../entry-users.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import type { Sample } from "../format.ts";
import type { Said } from "../history/alignment.ts";
import { withSummaryRole } from "../history/summaries.ts";
import { bytesOf } from "../history/timeline.ts";
import { answerFactsOf, messageOf, userIn } from "../message-of.ts";
import { partsOf } from "../parts.ts";
import { asList, asObject, firstText } from "../../../core/json-values.ts";
import { caveatsOfUnknownItems, unknownItem } from "../unknown-items.ts";
import { parseJson, timeNsOf } from "../values.ts";
import { Branches, notedPlaceOf } from "./branches.ts";
import { chatGptMessageOf, chatUpdatedName } from "./chatgpt.ts";
import { claudeMessageOf, ClaudeTree } from "./claude-export.ts";
import { failedAnswerOf } from "./failed-answer.ts";
import { conversationKey, listNames } from "./import.ts";
import { MessageLog } from "./message-log.ts";
import { openWebUiMessageOf } from "./open-webui.ts";
import { shareGptMessageOf } from "./sharegpt.ts";

interface ListedMessage extends Said {
  readonly labelSources?: readonly unknown[];
}

/** The names in an entry's metadata that the ledger, its clients and `import` write. */
const ownMetadata =
  /^(?:id|parent|time|written_time|withheld|chat-updated|content-type|labels|converge-ledger\/.*)$/;

/** Returns the messages of one payload; none if it has another shape. */
export function messagesIn(payload: Uint8Array): Message[] {
  const json = parseJson(payload);
  const single = singleMessageOf(json);
  return single === undefined ? listIn(json).map(({ message }) => message) : [single];
}

/** Returns what the reader will make of an entry. */
export function plainFactsOf(entry: Sample): { hasMessages: boolean; user: string | undefined } {
  const json = parseJson(entry.payload);
  const hasMessages = singleMessageOf(json, entry) !== undefined || listIn(json).length > 0;
  return { hasMessages, user: userOf(json, entry) };
}

function userOf(json: unknown, entry: Sample): string | undefined {
  // Claude's data export has an account.
  const { metadata, account } = asObject(json);
  return userIn(json, metadata, entry.metadata) ?? firstText(asObject(account)["uuid"]);
}

function singleMessageOf(json: unknown, entry?: Sample): Message | undefined {
  return (
    chatGptMessageOf(json, entry?.metadata["parent"]) ??
    claudeMessageOf(json) ??
    openWebUiMessageOf(json) ??
    failedAnswerOf(json) ??
    messageOf(json) ??
    shareGptMessageOf(json, entry?.key)
  );
}

function listIn(json: unknown): ListedMessage[] {
  const outer = asObject(json);
  const lists = ["input", ...listNames, "choices", "output"].map((name) => outer[name]);
  const items = [json, ...lists].flatMap(asList);
  const found = items.map((item) => claudeMessageOf(item) ?? messageOf(item));
  const isResponse = outer["object"] === "response" && Array.isArray(outer["output"]);
  if (!isResponse && found.every((message) => message === undefined)) return [];
  const [last, facts] = [found.at(-1), answerFactsOf(outer)];
  // The Responses API has the reason on the whole response, which may have no item to show.
  const ending = isResponse && facts.finish !== undefined ? { finish: facts.finish } : undefined;
  if (last?.role === "assistant") found[found.length - 1] = { ...facts, ...defined(last), ...ending };
  const all = items.flatMap((item, at): ListedMessage[] => {
    const message = found[at] ?? (isEmptyMessage(item) ? undefined : unknownItem("item", item));
    return message === undefined
      ? []
      : [{ message: withSummaryRole(message), id: idOf(item), labelSources: labelSourcesIn(asObject(item)) }];
  });
  if (last?.role !== "assistant" && ending !== undefined && asList(outer["output"]).every(isEmptyMessage))
    all.push({ message: { role: "assistant", parts: [], ...facts }, id: undefined });
  const instructions = partsOf(outer["system"]);
  return instructions.length === 0 ? all : [{ message: { role: "system", parts: instructions } }, ...all];
}

function isUiMessage(json: unknown): boolean {
  return asList(asObject(json)["parts"]).some((part) => "type" in asObject(part));
}

function isEmptyMessage(item: unknown): boolean {
  const fields = asObject(item);
  return fields["type"] === "reasoning" || ("role" in fields && ("content" in fields || "parts" in fields));
}

/** A number may be the position in a list. */
function idOf(item: unknown): string | undefined {
  const id = firstText(asObject(item)["id"]);
  return id === undefined || /^\d{1,6}$/.test(id) ? undefined : id;
}

export class PlainReader implements FormatReader {
  readonly #branches = new Branches();
  readonly #log = new MessageLog();
  readonly #users = new EntryUsers();
  readonly #claudeTree = new ClaudeTree();
  #title: string | undefined;
  /** Of the record of an imported chat. */
  #chatLabels: Labels | undefined;
  #treeBytes = 0;
  readonly #labels = new StoredLabels();
  readonly #abridger: Abridger | undefined;

  constructor(abridger?: Abridger) {
    this.#abridger = abridger;
  }

  get keptMessages(): number | undefined {
    return this.#abridger && this.#log.keptMessages;
  }

  get keptBytes(): number {
    return this.#log.keptBytes + this.#treeBytes + this.#labels.keptBytes;
  }

  add(value: StoredValue): Outcome {
    const json = parseJson(value.payload);
    const isRead = this.#addMessages(json, {
      ...value,
      timeNs: timeNsOf(value.metadata["time"]) ?? value.timeNs,
    });
    if (isRead || value.key === conversationKey) this.#users.add(userOf(json, value), value);
    if (value.key === conversationKey) {
      this.#title = titleOf(json) ?? this.#title;
      this.#chatLabels = this.#labelsOf(json, value);
    }
    return isRead ? "read" : "foreign";
  }

  history(): History {
    const messages = inOrderOfEntries(this.#branches.messages(), this.#log.messages());
    return {
      messages,
      users: this.#users,
      entryUsers: this.#users,
      title: this.#title,
      caveats: caveatsOfUnknownItems(messages),
    };
  }

  /** The metadata of a message in ChatGPT's export is that of ChatGPT. */
  #labelsOf(json: unknown, value: StoredValue): Labels | undefined {
    const own = chatUpdatedName in value.metadata ? [] : labelSourcesIn(asObject(json));
    const ofEntry = Object.entries(value.metadata).filter(([name]) => !ownMetadata.test(name));
    return this.#labels.of(value, ...own, Object.fromEntries(ofEntry), this.#chatLabels);
  }

  /** Returns false if the value has no message. */
  #addMessages(json: unknown, value: StoredValue): boolean {
    const single = singleMessageOf(json, value);
    const place = notedPlaceOf(value.metadata) ?? this.#claudeTree.placeOf(json, value);
    if (single === undefined) {
      if (place !== undefined) this.#branches.add(undefined, place);
      const found = listIn(json);
      const ofList = found.length > 0 ? this.#labelsOf(json, value) : undefined;
      const list = found.map(({ id, message, labelSources = [] }) => {
        const labels = labelSources.some(Boolean) ? this.#labels.of(value, ...labelSources, ofList) : ofList;
        return { id, message: abridged({ ...message, labels }, this.#abridger) };
      });
      if (list.length > 0) this.#log.addList(list, value);
      return list.length > 0;
    }
    const labels = this.#labelsOf(json, value);
    const message = storedMessage(abridged({ ...withSummaryRole(single), labels }, this.#abridger), value);
    if (place !== undefined) {
      this.#branches.add(message, place);
      this.#treeBytes += this.#abridger === undefined ? value.payload.length : bytesOf(message);
      return true;
    }
    // The AI SDK's messages are saved again when they grow. In other shapes `id` may be that of the chat.
    this.#log.addMessage(message, isUiMessage(json) ? idOf(json) : undefined);
    return true;
  }
}

/** Claude's export has the title in `name`. Elsewhere that may be a person's. */
function titleOf(conversation: unknown): string | undefined {
  const { title, chat, uuid, name } = asObject(conversation);
  return firstText(title, asObject(chat)["title"], uuid === undefined ? undefined : name);
}

function inOrderOfEntries(one: StoredMessage[], other: StoredMessage[]): StoredMessage[] {
  const placeOf = (message: StoredMessage): bigint => (message.earlier?.[0] ?? message).sequence;
  const all = [...one, ...other];
  return one.length === 0 || other.length === 0
    ? all
    : all.toSorted((a, b) => Number(placeOf(a) - placeOf(b)));
}
