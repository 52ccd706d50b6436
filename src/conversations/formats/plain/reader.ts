/**
 * Payloads that are a message, a list of messages, or the request or response of a model. Imported chats have this form.
 *
 * @module
 */

import { defined } from "../../../core/defined.ts";
import { dataPart, type Message, storedMessage } from "../../message.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import { contentKeyOf } from "../history-order.ts";
import { answerFactsOf, messageOf, userIn } from "../message-of.ts";
import { partsOf } from "../parts.ts";
import { asList, asObject, firstText } from "../../../core/json-values.ts";
import { parseJson, timeNsOf } from "../values.ts";
import { Branches } from "./branches.ts";
import { chatGptMessageOf } from "./chatgpt.ts";
import { conversationKey, listNames } from "./import.ts";
import { shareGptMessageOf } from "./sharegpt.ts";

/** Returns the messages of one payload; none if it has another shape. */
export function messagesIn(payload: Uint8Array): Message[] {
  return messagesOfJson(parseJson(payload));
}

function messagesOfJson(json: unknown, entry?: StoredValue): Message[] {
  const single =
    chatGptMessageOf(json, entry?.metadata["parent"]) ??
    messageOf(json) ??
    shareGptMessageOf(json, entry?.key);
  if (single !== undefined) return [single];
  const outer = asObject(json);
  const lists = ["input", ...listNames, "choices", "output"].map((name) => outer[name]);
  const items = [json, ...lists].flatMap(asList);
  const found = items.map(messageOf);
  if (found.every((message) => message === undefined)) return [];
  const all = found.map(
    (message, at): Message => message ?? { role: "other", parts: [dataPart("item", items[at])] },
  );
  const last = all.at(-1);
  if (last?.role === "assistant") all[all.length - 1] = { ...answerFactsOf(outer), ...defined(last) };
  const instructions = partsOf(outer["system"]);
  return instructions.length === 0 ? all : [{ role: "system", parts: instructions }, ...all];
}

export class PlainReader implements FormatReader {
  readonly #branches = new Branches();
  /** The contents of the last list of messages, and of the single messages after it. */
  #known: string[] = [];
  readonly #users = new Set<string | undefined>();

  add(value: StoredValue): Outcome {
    const json = parseJson(value.payload);
    const messages = messagesOfJson(json, value);
    if (messages.length > 0 || value.key === conversationKey) {
      // Claude's data export has an account.
      const { metadata, account } = asObject(json);
      this.#users.add(userIn(json, metadata, value.metadata) ?? firstText(asObject(account)["uuid"]));
    }
    if (messages.length === 0) return "foreign";
    const keys = messages.map(contentKeyOf);
    // A log of requests repeats the whole history in each of them.
    const continues = keys.length > this.#known.length && this.#known.every((key, at) => key === keys[at]);
    const timeNs = timeNsOf(value.metadata["time"]) ?? value.timeNs;
    for (const message of messages.slice(continues ? this.#known.length : 0))
      this.#branches.add(storedMessage(message, { ...value, timeNs }), value.metadata);
    if (continues || (keys.length > 1 && messages[0]?.role !== "assistant")) this.#known = keys;
    else for (const key of keys) this.#known.push(key);
    return "read";
  }

  history(): History {
    return { messages: this.#branches.messages(), users: this.#users };
  }
}
