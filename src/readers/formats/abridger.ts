/**
 * Shortens the contents that a reader keeps, for a caller that needs only steps and beginnings. Equal contents stay equal, and
 * different ones stay different. A reader applies it after all rules that look into the contents.
 *
 * @module
 */

import { isJsonObject } from "../../core/json-values.ts";
import type { Json } from "../../core/json-view.ts";
import type { Message } from "../message.ts";

export interface Abridger {
  message<Said extends Message>(message: Said): Said;
  text(text: string): string;
  /** Keeps all of a failure's text that a step has. */
  failure(text: string): string;
  arguments(json: Json): Json;
  /** The JSON may be cut off. */
  result(json: Json, isError: boolean): Json;
  /** Is equal for a text and its UTF-8. */
  digest(content: string | Uint8Array): string;
}

export type Abridgers = Readonly<Record<"stored" | "traced", Abridger>>;

/** A reader without an abridger keeps whole messages. */
export function abridged<Said extends Message>(message: Said, abridger: Abridger | undefined): Said {
  return abridger === undefined ? message : abridger.message(message);
}

/** Takes a parsed value of JSON. */
export function withAbridgedTexts(value: unknown, abridger: Abridger): unknown {
  if (typeof value === "string") return abridger.text(value);
  if (Array.isArray(value)) return value.map((item) => withAbridgedTexts(item, abridger));
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, member]) => [name, withAbridgedTexts(member, abridger)]),
  );
}
