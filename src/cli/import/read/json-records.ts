/**
 * Divides a stream of JSON into records without building their values, so numbers keep their digits.
 *
 * @module
 */

import { asError, quote } from "../../../core/errors.ts";
import { scalarEnd, scanJson, skipBlanks } from "../../../core/json-scan.ts";
import { limits } from "../../../core/limits.ts";
import { quoteNonFinite } from "../../../core/python-json.ts";
import { LineError, recordLengthMax, recordTooLong, type SourceRecord } from "./record.ts";

/** Yields the items of an array, or values that follow each other, on one line each or on several. Throws {@link LineError}. */
export async function* readJsonRecords(
  source: AsyncIterable<string> | Iterable<string>,
  isArray: boolean,
  lengthMax = recordLengthMax,
): AsyncGenerator<SourceRecord, void> {
  const splitter = new JsonSplitter(isArray, lengthMax);
  for await (const text of source) yield* splitter.take(text);
  yield* splitter.end();
}

const nonFinite = {
  name: "non-finite",
  message: 'JSON has no NaN or Infinity, so they are stored as the strings "NaN", "Infinity" and "-Infinity"',
};

const plainString = /[^"\\\r\n]*/y;

/** The next token between records. `value` is the only state outside an array. */
type Expected = "value" | "array" | "first item" | "item" | "comma";

class JsonSplitter {
  readonly #lengthMax: number;
  #expected: Expected;
  #line = 1;
  #previous = "";
  /** The first line of the record that is being read; 0 between records. */
  #recordLine = 0;
  /** The part of that record from earlier chunks. */
  #held = "";
  #depth = 0;
  #isInString = false;
  #isEscaped = false;
  #hasBlanks = false;
  #lastToken = "";

  constructor(isArray: boolean, lengthMax: number) {
    this.#expected = isArray ? "array" : "value";
    this.#lengthMax = lengthMax;
  }

  *take(text: string): Generator<SourceRecord, void> {
    for (let at = 0; at < text.length;) {
      if (this.#recordLine === 0) at = this.#findStart(text, at);
      if (this.#recordLine === 0) return;
      const end = this.#findEnd(text, at);
      this.#held += text.slice(at, end);
      if (this.#held.length > this.#lengthMax) throw recordTooLong(this.#recordLine, this.#lengthMax);
      if (end === undefined) return;
      yield this.#finish();
      at = end;
    }
  }

  *end(): Generator<SourceRecord, void> {
    const isInArray = this.#expected !== "value" && this.#expected !== "array";
    // In an array, a number at the very end may have lost digits.
    if (this.#recordLine !== 0 && !isInArray) yield this.#finish();
    if (isInArray)
      throw new LineError(this.#recordLine || this.#line, "the input ends before the ] of its array");
  }

  #findStart(text: string, start: number): number {
    for (let at = start; at < text.length; at += 1) {
      const char = text.charAt(at);
      // Files that were joined have byte-order marks between their records.
      const isSkipped = isBlank(char) || char === "\u{feff}" || this.#takePunctuation(char);
      if (!isSkipped) {
        this.#recordLine = this.#line;
        return at;
      }
      this.#countLine(char);
    }
    return text.length;
  }

  /** Returns false if the character begins a record. */
  #takePunctuation(char: string): boolean {
    const expected = this.#expected;
    if (expected === "array") {
      if (char !== "[") throw this.#unexpected(char, "[; for one value on each line use --format jsonl");
      this.#expected = "first item";
    } else if (char === "]" && (expected === "comma" || expected === "first item")) this.#expected = "array";
    else if (expected === "comma") {
      if (char !== ",") throw this.#unexpected(char, "a comma or ]");
      this.#expected = "item";
    } else if (",]}".includes(char)) throw this.#unexpected(char, "a value");
    else return false;
    return true;
  }

  /** Returns undefined if the record continues in the next chunk. A record that cannot be valid ends at once. */
  #findEnd(text: string, start: number): number | undefined {
    for (let at = start; at < text.length; at += 1) {
      if (this.#isInString && !this.#isEscaped) {
        plainString.lastIndex = at;
        plainString.test(text);
        at = plainString.lastIndex;
      }
      const char = text.charAt(at);
      if (this.#isInString) {
        if (char === "\n" || char === "\r") return at;
        this.#isInString = this.#isEscaped || char !== '"';
        this.#isEscaped = !this.#isEscaped && char === "\\";
        if (!this.#isInString && this.#depth === 0) return at + 1;
        continue;
      }
      if (this.#depth === 0 && (isBlank(char) || ",]}".includes(char))) return at;
      this.#countLine(char);
      if (isBlank(char)) {
        this.#hasBlanks = true;
        continue;
      }
      if (char === '"') this.#isInString = true;
      else if (char === "{" || char === "[") {
        if (!":,[".includes(this.#lastToken)) return at + 1;
        this.#depth += 1;
      } else if (char === "}" || char === "]") {
        this.#depth -= 1;
        if (this.#depth === 0) return at + 1;
      }
      this.#lastToken = char;
    }
    return undefined;
  }

  #finish(): SourceRecord {
    const [line, text, hasBlanks] = [this.#recordLine, quoteNonFinite(this.#held), this.#hasBlanks];
    const hasNonFinite = text.length > this.#held.length;
    try {
      scanJson(text, limits.jsonDepthMax);
    } catch (error) {
      throw new LineError(
        line,
        `${asError(error).message} of the record`.replace("its end of", "the end of"),
      );
    }
    [this.#recordLine, this.#held, this.#hasBlanks, this.#lastToken] = [0, "", false, ""];
    if (this.#expected !== "value") this.#expected = "comma";
    return { line, json: hasBlanks ? withoutBlanks(text) : text, ...(hasNonFinite && { notice: nonFinite }) };
  }

  #countLine(char: string): void {
    if (char === "\r" || (char === "\n" && this.#previous !== "\r")) this.#line += 1;
    this.#previous = char;
  }

  #unexpected(char: string, expected: string): LineError {
    return new LineError(this.#line, `the JSON is not valid: found ${quote(char)}, expected ${expected}`);
  }
}

function isBlank(char: string): boolean {
  return char === " " || char === "\n" || char === "\r" || char === "\t";
}

function withoutBlanks(json: string): string {
  let [compact, copied] = ["", 0];
  for (let at = 0; at < json.length;) {
    const char = json.charAt(at);
    if (isBlank(char)) {
      compact += json.slice(copied, at);
      at = skipBlanks(json, at);
      copied = at;
    } else at = char === '"' ? scalarEnd(json, at) : at + 1;
  }
  return compact + json.slice(copied);
}
