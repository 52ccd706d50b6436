import { scalarEnd, skipBlanks } from "../json-scan.ts";

const [quotation, comma, colon] = [0x22, 0x2c, 0x3a];
const [openBrace, closeBrace, openBracket, closeBracket] = [0x7b, 0x7d, 0x5b, 0x5d];
/** Pieces are joined in groups, because millions of short strings take far more memory than their text. */
const piecesMax = 4096;
/** No double needs more characters. */
const shortenedLengthMax = 32;
/** A double keeps this many digits, if the power of ten is moderate. */
const safeDigits = 15;

/**
 * Returns valid JSON without white space and needless escapes; undefined if that is longer than `lengthMax`. Every number keeps
 * its exact value, and every object its members in their order. Retries are compared with stored payloads, so this form must stay.
 */
export function compactJson(json: string, lengthMax: number): string | undefined {
  let compact = "";
  const pieces: string[] = [];
  /** The text before `copied` is in `compact` and `pieces`, where it is shorter by `saved`. */
  let [copied, saved] = [0, 0];
  for (let at = 0; at < json.length && at - saved <= lengthMax;) {
    const unit = json.charCodeAt(at);
    if (isPunctuation(unit)) {
      at += 1;
      continue;
    }
    const start = at;
    const isBlank = unit <= 0x20;
    at = isBlank ? skipBlanks(json, start) : scalarEnd(json, start);
    if (!isBlank && at - start < 3) continue;
    const token = json.slice(start, at);
    const written = isBlank ? "" : unit === quotation ? compactString(token) : compactLiteral(token);
    if (written === token) continue;
    if (pieces.push(json.slice(copied, start), written) >= piecesMax) compact += pieces.splice(0).join("");
    copied = at;
    saved += token.length - written.length;
  }
  return json.length - saved > lengthMax ? undefined : compact + pieces.join("") + json.slice(copied);
}

function isPunctuation(unit: number): boolean {
  if (unit === comma || unit === colon) return true;
  return unit === openBrace || unit === closeBrace || unit === openBracket || unit === closeBracket;
}

function compactString(token: string): string {
  return token.includes("\\") ? JSON.stringify(JSON.parse(token)) : token;
}

/** Writes a decimal number as JavaScript does, if that has the same value. */
function compactLiteral(token: string): string {
  if (token.length > shortenedLengthMax || !/\d[.eE]/.test(token)) return token;
  const value = Number(token);
  if (Object.is(value, -0) || !Number.isFinite(value)) return token;
  const shortest = String(value);
  const isInRange = Math.abs(value) > 1e-300 || /^[0.]+(?:e|$)/i.test(token);
  const isSafe = isInRange && token.length <= safeDigits;
  return isSafe || shortest === token || exactValue(shortest) === exactValue(token) ? shortest : token;
}

/** Returns one text for all ways to write a number: sign, significant digits, and the power of ten. */
function exactValue(number: string): string {
  const [mantissa = "", exponent = "0"] = number.split(/e/i);
  const [whole = "", fraction = ""] = mantissa.split(".");
  const sign = number.startsWith("-") ? "-" : "";
  const digits = (whole + fraction).replace(/^-?0*/, "");
  const significant = digits.replace(/0+$/, "");
  if (significant === "") return `${sign}0`;
  return `${sign}${significant}e${Number(exponent) - fraction.length + digits.length - significant.length}`;
}
