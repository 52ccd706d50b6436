import { unlessThrown } from "../unless-thrown.ts";

const closers: Readonly<Record<string, string>> = { "{": "}", "[": "]" };
const literals = ["true", "false", "null"];
const scalarEnd = /[\s,\]}]|$/g;
/** The longest beginning of a number that is a number. */
const numberStart = /^-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/;

/** Returns the value that the beginning of a JSON text stands for, or undefined. An unfinished member's name is left out. */
export function parsePartialJson(text: string): unknown {
  return unlessThrown((): unknown => JSON.parse(completed(text)));
}

function completed(text: string): string {
  const open: string[] = [];
  /** The text is valid up to here, apart from its open brackets. */
  let end = 0;
  let isName = false;
  const closed = (length: number, rest = ""): string =>
    text.slice(0, length) + rest + open.toReversed().join("");
  for (let at = 0; at < text.length;) {
    const character = text.charAt(at);
    const closer = closers[character];
    if (character === '"') {
      const string = scanString(text, at);
      if (!string.isWhole) return isName ? closed(end) : closed(string.end, '"');
      at = string.end;
      if (!isName) end = at;
    } else if (closer !== undefined || character === "}" || character === "]") {
      if (closer === undefined) open.pop();
      else open.push(closer);
      isName = character === "{";
      end = at += 1;
    } else if (/[\s,:]/.test(character)) {
      if (character === "," || character === ":") isName = character === "," && open.at(-1) === "}";
      at += 1;
    } else {
      scalarEnd.lastIndex = at;
      const scalar = text.slice(at, scalarEnd.exec(text)?.index);
      if (at + scalar.length === text.length) {
        const whole = literals.find((literal) => literal.startsWith(scalar)) ?? numberStart.exec(scalar)?.[0];
        return whole === undefined ? closed(end) : closed(at, whole);
      }
      end = at += scalar.length;
    }
  }
  return closed(end);
}

/** `end` is after the closing quote, or before an unfinished escape. */
function scanString(text: string, start: number): { end: number; isWhole: boolean } {
  let at = start + 1;
  while (at < text.length && text[at] !== '"') {
    const length = text[at] !== "\\" ? 1 : text[at + 1] === "u" ? 6 : 2;
    if (at + length > text.length) return { end: at, isWhole: false };
    at += length;
  }
  return at < text.length ? { end: at + 1, isWhole: true } : { end: at, isWhole: false };
}
