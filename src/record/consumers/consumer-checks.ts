/**
 * Checks of a consumer's name, prefix, key and cursor.
 *
 * @module
 */

import type { ConsumerRow } from "../../core/consumer.ts";
import { quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { reservedPrefix } from "../../core/own-contexts.ts";
import { refused } from "../../core/reasons.ts";
import { checkText } from "../../core/validate.ts";

/** A position as a worker saves it. */
export type ConsumerInput = Pick<ConsumerRow, "name" | "prefix" | "key" | "cursor">;

/** Scopes cover names as they cover context ids, so both have the same form. */
export function checkConsumerName(name: string): void {
  checkField("name", name, limits.contextIdBytesMax);
  if (name !== "" && name !== "." && name !== ".." && !name.startsWith(reservedPrefix)) return;
  throw refused("CONSUMER_INVALID", name === "" ? "name is missing" : `name ${quote(name)} is reserved`, {
    field: "name",
    value: name,
    remedy: `name the consumer like a context outside ${reservedPrefix}, such as billing/worker`,
  });
}

export function checkConsumer({ name, prefix, key, cursor }: ConsumerInput): void {
  checkConsumerName(name);
  checkField("prefix", prefix, limits.contextIdBytesMax);
  checkField("key", key, limits.keyBytesMax);
  checkField("cursor", cursor, limits.consumerCursorBytesMax);
}

function checkField(field: keyof ConsumerInput, text: string, bytesMax: number): void {
  const bytes = checkText(field, text);
  if (bytes > bytesMax)
    throw refused("CONSUMER_INVALID", `${field} is ${bytes} bytes, more than ${bytesMax}`, {
      field,
      value: bytes,
      limit: bytesMax,
      remedy: field === "cursor" ? "save a cursor that this server has sent" : "shorten it",
    });
  if (/\p{Cc}/u.test(text))
    throw refused("CONSUMER_INVALID", `${field} has a control character`, {
      field,
      remedy: "remove U+0000 to U+001F and U+007F to U+009F",
    });
}

/** With another prefix or key, the saved position would skip earlier entries that the consumer has never seen. Throws CONSUMER_DIFFERS. */
export function requireSameEntries(stored: ConsumerRow, input: ConsumerInput): void {
  const field = (["prefix", "key"] as const).find((name) => stored[name] !== input[name]);
  if (field === undefined) return;
  const text = `consumer ${quote(stored.name)} has the ${field} ${quote(stored[field])}, not ${quote(input[field])}`;
  throw refused("CONSUMER_DIFFERS", text, { field, value: input[field] });
}
