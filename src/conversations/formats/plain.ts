/**
 * Payloads that are a message, a list of messages, or the request or response of a model. Imported chats have this form.
 *
 * @module
 */

import type { Message } from "../message.ts";
import {
  dataPart,
  type FormatReader,
  type History,
  type Outcome,
  type StoredMessage,
  storedMessage,
  type StoredValue,
} from "./format-reader.ts";
import { contentKeyOf } from "./history-order.ts";
import { messageOf, tokensOf } from "./message-of.ts";
import { partsOf } from "./parts.ts";
import { asList, asObject, firstText, parseJson, timeNsOf } from "./values.ts";

/** Returns the messages of one payload; none if it has another shape. */
export function messagesIn(payload: Uint8Array): Message[] {
  const json = parseJson(payload);
  const single = messageOf(json);
  if (single !== undefined) return [single];
  const { system, input, messages, chat_messages, choices, output, usage, model } = asObject(json);
  const items = [json, input, messages, chat_messages, choices, output].flatMap(asList);
  const found = items.map(messageOf);
  if (found.every((message) => message === undefined)) return [];
  const all = found.map(
    (message, at): Message => message ?? { role: "other", parts: [dataPart("item", items[at])] },
  );
  const last = all.at(-1);
  if (last?.role === "assistant")
    all[all.length - 1] = {
      ...last,
      tokens: last.tokens ?? tokensOf(usage),
      model: last.model ?? firstText(model),
    };
  const instructions = partsOf(system);
  return instructions.length === 0 ? all : [{ role: "system", parts: instructions }, ...all];
}

export class PlainReader implements FormatReader {
  readonly #messages: StoredMessage[] = [];
  /** The contents of the last list of messages, and of the single messages after it. */
  #known: string[] = [];

  add(value: StoredValue): Outcome {
    const messages = messagesIn(value.payload);
    if (messages.length === 0) return "foreign";
    const keys = messages.map(contentKeyOf);
    // A log of requests repeats the whole history in each of them.
    const continues = keys.length > this.#known.length && this.#known.every((key, at) => key === keys[at]);
    const timeNs = timeNsOf(value.metadata["time"]) ?? value.timeNs;
    for (const message of messages.slice(continues ? this.#known.length : 0))
      this.#messages.push(storedMessage(message, { ...value, timeNs }));
    if (continues || (keys.length > 1 && messages[0]?.role !== "assistant")) this.#known = keys;
    else for (const key of keys) this.#known.push(key);
    return "read";
  }

  history(): History {
    return { messages: [...this.#messages] };
  }
}
