/**
 * Parses Python's `repr` of an object, which tracers record for any value that they cannot write as JSON.
 *
 * @module
 */

import type { JsonObject } from "../../../core/json-values.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";

const depthMax = 32;
const objectStart = /^\[?[A-Z][\w.]*\(\s*\w+=/;
const collectionStart = /^[[({]{1,2}(?:['"]|[A-Z]\w*\()/;
const fieldsStart = /^\w+=/;
const fieldName = /\w+=/y;
const word = /[\w.+-]+/y;
/** Such as `<function find at 0x7f>` and `<Role.USER: 'user'>`. */
const description = /<(?:[^<>]|<[^<>]*>){0,500}>/y;
const enumMember = /^<[\w.]+: '(.*)'>$/;
const escape = /\\(?:x[\da-f]{2}|u[\da-f]{4}|U00(?:0[\da-f]|10)[\da-f]{4}|[nrt'"\\])/g;
const controlCharacters: Readonly<Record<string, string>> = { "\\n": "\n", "\\r": "\r", "\\t": "\t" };
const constants: ReadonlyMap<string, unknown> = new Map([
  ["None", null],
  ["True", true],
  ["False", false],
]);

export function isRepr(value: unknown): value is string {
  return typeof value === "string" && objectStart.test(value);
}

/** Returns the fields of `Name(field=…)`, or a list of such objects; any other value as it is. */
export function parsedRepr(value: unknown): unknown {
  return isRepr(value) ? (unlessThrown(() => new ReprParser(value).parse()) ?? value) : value;
}

/** Like {@link parsedRepr}, also for a dict, a tuple or a list of texts, and for the `field=… field=…` of a Pydantic model. */
export function printedValueOf(value: unknown): unknown {
  if (typeof value !== "string") return value;
  if (fieldsStart.test(value)) return unlessThrown(() => new ReprParser(value).parseFields()) ?? value;
  return collectionStart.test(value)
    ? (unlessThrown(() => new ReprParser(value).parse()) ?? value)
    : parsedRepr(value);
}

export function unescaped(text: string): string {
  return text.replaceAll(escape, (found) =>
    found.length > 2
      ? String.fromCodePoint(Number.parseInt(found.slice(2), 16))
      : (controlCharacters[found] ?? found.slice(1)),
  );
}

class ReprParser {
  readonly #text: string;
  #at = 0;
  #depth = 0;

  constructor(text: string) {
    this.#text = text;
  }

  parse(): unknown {
    const value = this.#value();
    if (this.#peek() !== undefined) throw new SyntaxError("text after the value");
    return value;
  }

  parseFields(): JsonObject {
    const fields: [string, unknown][] = [];
    while (this.#peek() !== undefined) fields.push([this.#expect(fieldName).slice(0, -1), this.#value()]);
    return Object.fromEntries(fields);
  }

  #value(): unknown {
    const first = this.#peek();
    switch (first) {
      case "'":
      case '"':
        return this.#string(first);
      case "[":
        return this.#items("]", () => this.#value());
      case "(":
        return this.#items(")", () => this.#value());
      case "{":
        return this.#dictOrSet();
      case "<":
        return this.#expect(description).replace(enumMember, "$1");
      default:
        return this.#scalarOrObject();
    }
  }

  #string(quote: string): string {
    const start = this.#at + 1;
    let end = start;
    while (this.#text[end] !== quote) {
      if (end >= this.#text.length) throw new SyntaxError("a string without an end");
      end += this.#text[end] === "\\" ? 2 : 1;
    }
    this.#at = end + 1;
    return unescaped(this.#text.slice(start, end));
  }

  #dictOrSet(): unknown {
    const entries = this.#items(
      "}",
      () => [this.#value(), this.#skips(":") ? this.#value() : undefined] as const,
    );
    const isSet = entries.some(([, value]) => value === undefined);
    return isSet ? entries.map(([key]) => key) : Object.fromEntries(entries);
  }

  /** Bytes, a large integer and an object with positional arguments, such as a date, stay as they are printed. */
  #scalarOrObject(): unknown {
    const start = this.#at;
    const name = this.#expect(word);
    if (constants.has(name)) return constants.get(name);
    if (Math.abs(Number(name)) <= Number.MAX_SAFE_INTEGER) return Number(name);
    const next = this.#text[this.#at];
    if (next === "'" || next === '"') this.#string(next);
    const fields = next === "(" ? this.#fields() : undefined;
    return fields ?? this.#text.slice(start, this.#at);
  }

  /** A private field loses its underscore, and one that is `None` is left out. */
  #fields(): JsonObject | undefined {
    const fields = this.#items(")", () => [this.#take(fieldName), this.#value()] as const);
    if (fields.some(([name]) => name === "")) return undefined;
    const given = fields.filter(([, value]) => value !== null);
    return Object.fromEntries(given.map(([name, value]) => [name.slice(name[0] === "_" ? 1 : 0, -1), value]));
  }

  /** Begins at the opening bracket. */
  #items<Item>(closing: string, readItem: () => Item): Item[] {
    if (this.#depth === depthMax) throw new SyntaxError("too many levels");
    this.#depth += 1;
    this.#at += 1;
    const items: Item[] = [];
    while (!this.#skips(closing)) {
      items.push(readItem());
      if (!this.#skips(",") && this.#peek() !== closing) throw new SyntaxError("a missing comma");
    }
    this.#depth -= 1;
    return items;
  }

  /** Returns the next character after any white space. */
  #peek(): string | undefined {
    while (this.#text[this.#at] === " " || this.#text[this.#at] === "\n") this.#at += 1;
    return this.#text[this.#at];
  }

  #skips(character: string): boolean {
    const isNext = this.#peek() === character;
    if (isNext) this.#at += 1;
    return isNext;
  }

  #expect(pattern: RegExp): string {
    const found = this.#take(pattern);
    if (found === "") throw new SyntaxError("a missing value");
    return found;
  }

  #take(pattern: RegExp): string {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text)?.[0] ?? "";
    this.#at += found.length;
    return found;
  }
}
