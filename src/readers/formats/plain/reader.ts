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
import { isUiMessage, savedAnswerOf } from "../ai-sdk/saved-answer.ts";
import { idsWithin } from "../ai-sdk/message-names.ts";
import { EntryUsers } from "../entry-users.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import type { Sample } from "../format.ts";
import { withSummaryRole } from "../history/summaries.ts";
import { bytesOfAll } from "../history/timeline.ts";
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
import { withMessageId, withoutChatIds } from "./message-ids.ts";
import { type LoggedMessage, MessageLog } from "./message-log.ts";
import { openWebUiMessageOf } from "./open-webui.ts";
import { shareGptMessageOf } from "./sharegpt.ts";

interface ListedMessage extends LoggedMessage {
  readonly labelSources?: readonly unknown[];
}

/** The names in an entry's metadata that the ledger, its clients and `import` write. */
const ownMetadata =
  /^(?:id|parent|time|written_time|withheld|chat-updated|content-type|labels|converge-ledger\/.*)$/;

/** Returns the messages of one payload; none if it has another shape. */
export function messagesIn(payload: Uint8Array): Message[] {
  const json = parseJson(payload);
  const own = ownMessagesOf(json);
  return own.length === 0 ? listIn(json).map(({ message }) => message) : own;
}

/** Returns what the reader will make of an entry. */
export function plainFactsOf(entry: Sample): { hasMessages: boolean; user: string | undefined } {
  const json = parseJson(entry.payload);
  const hasMessages = ownMessagesOf(json, entry).length > 0 || listIn(json).length > 0;
  return { hasMessages, user: userOf(json, entry) };
}

function userOf(json: unknown, entry: Sample): string | undefined {
  // Claude's data export has an account.
  const { metadata, account } = asObject(json);
  return userIn(json, metadata, entry.metadata) ?? firstText(asObject(account)["uuid"]);
}

/** Returns none unless the value is one message. An answer of the AI SDK is read as several. */
function ownMessagesOf(json: unknown, entry?: Sample): Message[] {
  const steps = savedAnswerOf(json);
  if (steps.length > 0) return steps;
  const message =
    chatGptMessageOf(json, entry?.metadata["parent"]) ??
    claudeMessageOf(json) ??
    openWebUiMessageOf(json) ??
    failedAnswerOf(json) ??
    messageOf(json) ??
    shareGptMessageOf(json, entry?.key);
  return message === undefined ? [] : [withMessageId(message, json)];
}

function itemMessagesOf(item: unknown): Message[] {
  const steps = savedAnswerOf(item);
  const message = steps.length > 0 ? undefined : (claudeMessageOf(item) ?? messageOf(item));
  return message === undefined ? steps : [withMessageId(message, item)];
}

function uiMessageIdOf(json: unknown): string | undefined {
  return isUiMessage(json) ? firstText(asObject(json)["id"]) : undefined;
}

function saidOf(messages: readonly Message[], json: unknown, id: string | undefined): LoggedMessage[] {
  const isNamed = id !== undefined && isUiMessage(json);
  const ids = id === undefined ? [] : idsWithin(id, messages);
  return messages.map((message, at) => ({ message: withSummaryRole(message), id: ids[at], isNamed }));
}

function listIn(json: unknown, idIn = idOf): ListedMessage[] {
  const outer = asObject(json);
  const lists = ["input", ...listNames, "choices", "output"].map((name) => outer[name]);
  const items = [json, ...lists].flatMap(asList);
  const found = items.map(itemMessagesOf);
  const isResponse = outer["object"] === "response" && Array.isArray(outer["output"]);
  if (!isResponse && found.every(({ length }) => length === 0)) return [];
  const [last, facts] = [found.at(-1)?.at(-1), answerFactsOf(outer)];
  // The Responses API has the reason on the whole response, which may have no item to show.
  const ending = isResponse && facts.finish !== undefined ? { finish: facts.finish } : undefined;
  if (last?.role === "assistant") found.at(-1)?.splice(-1, 1, { ...facts, ...defined(last), ...ending });
  const all = items.flatMap((item, at): ListedMessage[] => {
    const known = found[at] ?? [];
    const messages = known.length > 0 || isEmptyMessage(item) ? known : [unknownItem("item", item)];
    const labelSources = labelSourcesIn(asObject(item));
    return saidOf(messages, item, idIn(item)).map((said) => ({ ...said, labelSources }));
  });
  if (last?.role !== "assistant" && ending !== undefined && asList(outer["output"]).every(isEmptyMessage))
    all.push({ message: { role: "assistant", parts: [], ...facts }, id: undefined });
  const instructions = partsOf(outer["system"]);
  return instructions.length === 0 ? all : [{ message: { role: "system", parts: instructions } }, ...all];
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
  readonly #idIn: typeof idOf;

  /** `hasSdkIds`: the ids of `UIMessage`s are known to be those of a page, even if they are small numbers. */
  constructor(abridger?: Abridger, { hasSdkIds = false } = {}) {
    this.#idIn = hasSdkIds ? (item) => uiMessageIdOf(item) ?? idOf(item) : idOf;
    this.#abridger = abridger;
  }

  get keptMessages(): number | undefined {
    return this.#abridger && this.#log.keptMessages;
  }

  get keptBytes(): number {
    return this.#log.keptBytes + this.#treeBytes + this.#labels.keptBytes;
  }

  add(value: StoredValue): Outcome {
    return this.addParsed(parseJson(value.payload), value);
  }

  /** For a reader that has parsed the payload, and knows if its author may name a user. */
  addParsed(json: unknown, value: StoredValue, { namesUser = true } = {}): Outcome {
    const isRead = this.#addMessages(json, {
      ...value,
      timeNs: timeNsOf(value.metadata["time"]) ?? value.timeNs,
    });
    if (namesUser && (isRead || value.key === conversationKey)) this.#users.add(userOf(json, value), value);
    if (value.key === conversationKey) {
      this.#title = titleOf(json) ?? this.#title;
      this.#chatLabels = this.#labelsOf(json, value);
    }
    return isRead ? "read" : "foreign";
  }

  history(): History {
    const messages = withoutChatIds(inOrderOfEntries(this.#branches.messages(), this.#log.messages()));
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
    const own = ownMessagesOf(json, value);
    const place = notedPlaceOf(value.metadata) ?? this.#claudeTree.placeOf(json, value);
    if (own.length === 0) {
      if (place !== undefined) this.#branches.add([], place);
      const found = listIn(json, this.#idIn);
      const ofList = found.length > 0 ? this.#labelsOf(json, value) : undefined;
      const list = found.map(({ message, labelSources = [], ...names }) => {
        const labels = labelSources.some(Boolean) ? this.#labels.of(value, ...labelSources, ofList) : ofList;
        return { ...names, message: abridged({ ...message, labels }, this.#abridger) };
      });
      this.#log.nameLastAnswer(list);
      if (list.length > 0) this.#log.addList(list, value);
      return list.length > 0;
    }
    const labels = this.#labelsOf(json, value);
    // The AI SDK's messages are saved again when they grow. In other shapes `id` may be that of the chat.
    const said = saidOf(own, json, place?.id ?? (isUiMessage(json) ? this.#idIn(json) : undefined)).map(
      ({ id, message, isNamed = false }) => ({
        id,
        isNamed,
        message: storedMessage(abridged({ ...message, labels }, this.#abridger), value),
      }),
    );
    if (place === undefined) {
      this.#log.nameLastAnswer(said);
      for (const { message, id } of said) this.#log.addMessage(message, id);
    } else {
      this.#branches.add(said, place);
      const messages = said.map(({ message }) => message);
      this.#treeBytes += this.#abridger === undefined ? value.payload.length : bytesOfAll(messages);
    }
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
