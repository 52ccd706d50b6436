import { type LedgerError, quote } from "../../core/errors.ts";
import { malformed } from "./message.ts";

const backslash = 0x5c;
const blanks = /[ \t\r\n]*/y;
const literal = /true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
/** A string without escapes and control characters. */
const plainString = /"[ !#-[\]-\uffff]*"/y;

/** Reads JSON token by token. JSON.parse cannot pause, has no limits, and rounds numbers of 64 bits. */
export class JsonReader {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  /** Returns the first character of the next token; undefined at the end. */
  peek(): string | undefined {
    if (this.#text.charCodeAt(this.#at) <= 0x20) this.#pass(blanks);
    return this.#text[this.#at];
  }

  /** Passes over the token if it is next. */
  take(token: string): boolean {
    const isNext = this.peek() === token[0] && this.#text.startsWith(token, this.#at);
    if (isNext) this.#at += token.length;
    return isNext;
  }

  /** Enters an object or a list. Returns false if it is empty. */
  open(start: "{" | "[", end: "}" | "]"): boolean {
    if (!this.take(start)) throw this.expected(start);
    return !this.take(end);
  }

  /** Returns true if another item follows, and false at the end of the object or list. */
  more(end: "}" | "]"): boolean {
    if (this.take(",")) return true;
    if (this.take(end)) return false;
    throw this.expected(`a comma or ${end}`);
  }

  name(): string {
    const name = this.string();
    if (!this.take(":")) throw this.expected("a colon");
    return name;
  }

  string(): string {
    if (this.peek() !== '"') throw this.expected("a string");
    const text = this.#text;
    const start = this.#at;
    if (this.#pass(plainString)) return text.slice(start + 1, this.#at - 1);
    const end = closingQuote(text, start);
    try {
      const value = JSON.parse(text.slice(start, end + 1)) as string;
      this.#at = end + 1;
      return value.toWellFormed();
    } catch {
      throw this.expected("a valid string");
    }
  }

  /** Returns the contents of a string, or a number, true, false or null as it is written. */
  scalar(): string {
    if (this.peek() === '"') return this.string();
    const start = this.#at;
    if (!this.#pass(literal)) throw this.expected("a string, number or boolean");
    return this.#text.slice(start, this.#at);
  }

  expected(what: string): LedgerError {
    const found = quote(this.#text.slice(this.#at, this.#at + 24));
    return malformed(
      `the body is not OTLP in JSON: expected ${what} at character ${this.#at + 1}, found ${found}`,
    );
  }

  #pass(pattern: RegExp): boolean {
    pattern.lastIndex = this.#at;
    const isNext = pattern.test(this.#text);
    if (isNext) this.#at = pattern.lastIndex;
    return isNext;
  }
}

/** Returns where the string that begins at `start` ends, or the length of the text. */
function closingQuote(text: string, start: number): number {
  for (let at = text.indexOf('"', start + 1); at !== -1; at = text.indexOf('"', at + 1)) {
    let backslashes = 0;
    while (text.charCodeAt(at - backslashes - 1) === backslash) backslashes += 1;
    if (backslashes % 2 === 0) return at;
  }
  return text.length;
}
