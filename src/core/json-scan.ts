/**
 * Checks and measures JSON without building its values. JSON.parse has no limits, and takes up to 40 bytes of memory for each
 * byte of text.
 * [JSON](https://www.rfc-editor.org/rfc/rfc8259)
 *
 * @module
 */

/** Where a value ends, and how many values it is made of, itself included. */
export interface JsonExtent {
  readonly end: number;
  readonly values: number;
}

const [quotation, backslash, comma, colon] = [0x22, 0x5c, 0x2c, 0x3a];
const [openBrace, closeBrace, openBracket, closeBracket] = [0x7b, 0x7d, 0x5b, 0x5d];
const [plus, minus, point, zero, nine] = [0x2b, 0x2d, 0x2e, 0x30, 0x39];
const plainCharacters = /[^"\\\0-\x1f]*/y;
/** A loop is faster for this many characters of a string, the pattern for more. */
const shortStringLength = 24;
const escapeSequence = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y;

/** Measures a text that is one value. Throws SyntaxError, or RangeError if it is nested more than `depthMax` levels deep. */
export function scanJson(text: string, depthMax: number): JsonExtent {
  const extent = scanValue(text, skipBlanks(text, 0), depthMax);
  expectEnd(text, extent.end);
  return extent;
}

/** Yields the names and the JSON of the values of a text that is one object. Throws as {@link scanJson} does for each value. */
export function* membersOf(text: string, depthMax: number): Generator<readonly [string, string], void> {
  let at = skipBlanks(text, after(text, skipBlanks(text, 0), openBrace, "{"));
  for (let isFirst = true; text.charCodeAt(at) !== closeBrace; isFirst = false) {
    if (!isFirst) at = skipBlanks(text, after(text, at, comma, "a comma or }"));
    const start = memberValueStart(text, at);
    const { end } = scanValue(text, start, depthMax);
    yield [JSON.parse(text.slice(at, stringEnd(text, at))) as string, text.slice(start, end)];
    at = skipBlanks(text, end);
  }
  expectEnd(text, at + 1);
}

/** Yields the JSON of the items of a text that is one list. Throws as {@link scanJson} does for each item. */
export function* itemsOf(text: string, depthMax: number): Generator<string, void> {
  let at = skipBlanks(text, after(text, skipBlanks(text, 0), openBracket, "["));
  for (let isFirst = true; text.charCodeAt(at) !== closeBracket; isFirst = false) {
    if (!isFirst) at = skipBlanks(text, after(text, at, comma, "a comma or ]"));
    const { end } = scanValue(text, at, depthMax);
    yield text.slice(at, end);
    at = skipBlanks(text, end);
  }
  expectEnd(text, at + 1);
}

/** Measures the value that begins at `start`. Throws as {@link scanJson} does. */
export function scanValue(text: string, start: number, depthMax: number): JsonExtent {
  /** The closing character of each object and list that is open. */
  let closers = new Uint8Array(32);
  let depth = 0;
  for (let at = start, values = 1; ; values += 1) {
    const first = text.charCodeAt(at);
    if (first === openBrace || first === openBracket) {
      if (depth >= depthMax) throw new RangeError(`the JSON is nested more than ${depthMax} levels deep`);
      if (depth === closers.length) closers = doubled(closers);
      const closer = first === openBrace ? closeBrace : closeBracket;
      at = skipBlanks(text, at + 1);
      if (text.charCodeAt(at) !== closer) {
        closers[depth] = closer;
        depth += 1;
        if (first === openBrace) at = memberValueStart(text, at);
        continue;
      }
      at += 1;
    } else at = scalarEnd(text, at);

    for (; depth > 0; depth -= 1, at += 1) {
      at = skipBlanks(text, at);
      if (text.charCodeAt(at) !== closers[depth - 1]) break;
    }
    if (depth === 0) return { end: at, values };
    const isInObject = closers[depth - 1] === closeBrace;
    at = skipBlanks(text, after(text, at, comma, isInObject ? "a comma or }" : "a comma or ]"));
    if (isInObject) at = memberValueStart(text, at);
  }
}

function doubled(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  const larger = new Uint8Array(bytes.length * 2);
  larger.set(bytes);
  return larger;
}

/** Passes over a name and its colon. */
function memberValueStart(text: string, start: number): number {
  return skipBlanks(text, after(text, skipBlanks(text, stringEnd(text, start)), colon, "a colon"));
}

/** Returns the end of the string, number, true, false or null at `start`. Throws SyntaxError. */
export function scalarEnd(text: string, start: number): number {
  const first = text.charCodeAt(start);
  if (first === quotation) return stringEnd(text, start);
  if (first === minus || (first >= zero && first <= nine)) return numberEnd(text, start);
  if (text.startsWith("true", start) || text.startsWith("null", start)) return start + 4;
  if (text.startsWith("false", start)) return start + 5;
  throw expected(text, start, "a value");
}

function stringEnd(text: string, start: number): number {
  for (let at = after(text, start, quotation, "a name in double quotes"); ;) {
    const unit = text.charCodeAt(at);
    if (unit === quotation) return at + 1;
    if (unit === backslash) {
      escapeSequence.lastIndex = at;
      if (!escapeSequence.test(text)) throw expected(text, at, "a valid escape");
      at = escapeSequence.lastIndex;
    } else if (!(unit >= 0x20)) throw expected(text, at, "the end of the string");
    else if (at - start < shortStringLength) at += 1;
    else {
      plainCharacters.lastIndex = at;
      plainCharacters.test(text);
      at = plainCharacters.lastIndex;
    }
  }
}

function numberEnd(text: string, start: number): number {
  let at = text.charCodeAt(start) === minus ? start + 1 : start;
  at = text.charCodeAt(at) === zero ? at + 1 : digitsEnd(text, at);
  if (text.charCodeAt(at) === point) at = digitsEnd(text, at + 1);
  if (text[at] !== "e" && text[at] !== "E") return at;
  const sign = text.charCodeAt(at + 1);
  return digitsEnd(text, sign === plus || sign === minus ? at + 2 : at + 1);
}

function digitsEnd(text: string, start: number): number {
  let at = start;
  while (text.charCodeAt(at) >= zero && text.charCodeAt(at) <= nine) at += 1;
  if (at === start) throw expected(text, at, "a digit");
  return at;
}

/** Returns the position of the first character from `start` on that is not white space. */
export function skipBlanks(text: string, start: number): number {
  for (let at = start; ; at += 1) {
    const unit = text.charCodeAt(at);
    if (unit !== 0x20 && unit !== 0x0a && unit !== 0x0d && unit !== 0x09) return at;
  }
}

function after(text: string, at: number, unit: number, name: string): number {
  if (text.charCodeAt(at) !== unit) throw expected(text, at, name);
  return at + 1;
}

function expectEnd(text: string, start: number): void {
  const at = skipBlanks(text, start);
  if (at < text.length) throw expected(text, at, "the end");
}

function expected(text: string, at: number, token: string): SyntaxError {
  const place = at < text.length ? `at character ${at + 1}` : "at its end";
  return new SyntaxError(`the JSON is not valid: expected ${token} ${place}`);
}
