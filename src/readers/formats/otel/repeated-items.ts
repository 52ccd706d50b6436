/**
 * Recognises the items of a history that an earlier span has had, in JSON or spread over attributes. Such an item is the same
 * object again, so it is neither parsed nor read as a message twice. The values are those of a plain reading.
 *
 * @module
 */

import { documentLimits } from "../../../core/document-limits.ts";
import { scanValue, skipBlanks } from "../../../core/json-scan.ts";
import { isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { parsedAsWritten } from "../../../core/payload.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import type { Message } from "../../message.ts";
import { copyOfData, sizeOfData } from "./plain-data.ts";

interface JsonItem {
  readonly text: string;
  readonly value: unknown;
  /** The item that came after it last time. */
  next?: JsonItem;
}

interface SpreadItem {
  readonly names: readonly string[];
  readonly values: readonly unknown[];
  readonly value: unknown;
}

/** This only saves time, so it takes a small part of the memory for a conversation. */
const keptBytesMax = 4 * 2 ** 20;
/** The parser is fast enough for a long item, and for a short history. */
const itemLengthMax = 4096;
const historyLengths = { min: 1024, max: 2 * 2 ** 20 };
/** Ends with the bracket of a list of objects that is the whole text, or the history in a request or a state. */
const historyStart = /(?:^|"(?:messages|contents|input)": ?)\[?\[(?=\{)/;
const placeholder = "\0history";

let current: RepeatedItems | undefined;

/** Those of the conversation whose record is being read; undefined outside {@link withRepeatedItems}. */
export function repeatedItems(): RepeatedItems | undefined {
  return current;
}

export class RepeatedItems {
  keptBytes = 0;
  readonly #byText = new Map<string, JsonItem>();
  readonly #byFirstName = new Map<string, SpreadItem>();
  /** Has each kept item, with its message once that was read. */
  readonly #readings = new Map<unknown, { defaultRole?: string; message?: Message }>();
  readonly #share: (message: Message) => Message;

  /** `share` returns the conversation's own copy of a message. */
  constructor(share: (message: Message) => Message) {
    this.#share = share;
  }

  /** Counts the bytes if there is room for them. */
  takes(bytes: number): boolean {
    if (bytes > itemLengthMax || this.keptBytes + bytes > keptBytesMax) return false;
    this.keptBytes += bytes;
    return true;
  }

  /** Returns undefined unless the text is JSON with a history. */
  parsed(text: string): unknown {
    const isWorthIt = text.length >= historyLengths.min && text.length <= historyLengths.max;
    const found = isWorthIt ? historyStart.exec(text) : null;
    if (found === null) return undefined;
    const start = found.index + found[0].length - 1;
    const list = unlessThrown(() => this.#listAt(text, start));
    if (list === undefined) return undefined;
    const [before, after] = [text.slice(0, start), text.slice(list.end)];
    if ((before + after).includes("\\u0000")) return undefined;
    return withList(parsedAsWritten(before + JSON.stringify(placeholder) + after), list.items);
  }

  /** Returns the item that the attributes with these names make up. */
  spread(attributes: JsonObject, names: readonly string[], gather: () => unknown): unknown {
    const [first = ""] = names;
    const known = this.#byFirstName.get(first);
    const isSame =
      known?.names.length === names.length &&
      names.every((name, at) => name === known.names[at] && attributes[name] === known.values[at]);
    if (isSame) return known.value;
    const item = { names, values: names.map((name) => attributes[name]), value: gather() };
    if (known !== undefined) {
      this.keptBytes -= sizeOfData([known.names, known.values]);
      this.#readings.delete(known.value);
      this.#byFirstName.delete(first);
    }
    if (this.takes(sizeOfData([names, item.values]))) {
      this.#byFirstName.set(first, item);
      this.#readings.set(item.value, {});
    }
    return item.value;
  }

  /** Returns undefined unless the item is kept. */
  messageOf(
    item: unknown,
    defaultRole: string,
    read: (item: unknown, role: string) => Message,
  ): Message | undefined {
    const reading = this.#readings.get(item);
    if (reading !== undefined && reading.defaultRole !== defaultRole) {
      reading.defaultRole = defaultRole;
      reading.message = this.#share(read(item, defaultRole));
    }
    return reading?.message;
  }

  /** Returns undefined, or throws as `scanValue` does, unless a list of objects begins at `start`. */
  #listAt(text: string, start: number): { items: unknown[]; end: number } | undefined {
    const items: unknown[] = [];
    let lastKept: JsonItem | undefined;
    let at = start;
    do {
      at = skipBlanks(text, at + 1);
      let item = lastKept?.next;
      if (item === undefined || text.slice(at, at + item.text.length) !== item.text) {
        item = this.#itemOf(text.slice(at, scanValue(text, at, documentLimits.parsedDepthMax).end));
        if (!isJsonObject(item.value)) return undefined;
      }
      if (this.#readings.has(item.value)) {
        if (lastKept !== undefined) lastKept.next = item;
        lastKept = item;
      }
      items.push(item.value);
      at = skipBlanks(text, at + item.text.length);
    } while (text[at] === ",");
    return text[at] === "]" ? { items, end: at + 1 } : undefined;
  }

  #itemOf(text: string): JsonItem {
    const known = text.length > itemLengthMax ? undefined : this.#byText.get(text);
    if (known !== undefined) return known;
    if (!this.takes(text.length)) return { text, value: parsedAsWritten(text) };
    const copy = copyOfData(text);
    const item = { text: copy, value: parsedAsWritten(copy) };
    this.#byText.set(copy, item);
    this.#readings.set(item.value, {});
    return item;
  }
}

/** Lets the readers of attributes use the items while `read` runs. */
export function withRepeatedItems<Result>(items: RepeatedItems, read: () => Result): Result {
  current = items;
  try {
    return read();
  } finally {
    current = undefined;
  }
}

/** Changes `value`, because a copy would lose the spelling of its numbers. */
function withList(value: unknown, items: unknown[]): unknown {
  if (value === placeholder) return items;
  if (Array.isArray(value) || isJsonObject(value))
    for (const [name, each] of Object.entries(value))
      if (typeof each !== "number") Object.defineProperty(value, name, { value: withList(each, items) });
  return value;
}
