import { causesText, parseCauses, referenceText } from "../core/causes.ts";
import { authorMetadataName, causesMetadataName, type Metadata } from "../core/entry.ts";
import type { ReadableMark } from "../core/erasure.ts";
import { reservedPrefix } from "../core/own-contexts.ts";
import { textIfUtf8 } from "../core/utf8.ts";
import type { Epoch } from "../gen/converge/ledger/v1/cluster_pb.ts";
import { widthOf } from "./fit.ts";

/**
 * Characters that could move a terminal's cursor, hide text or reorder it: controls, line and
 * paragraph separators, direction marks and overrides, invisible ones.
 */
const unsafe =
  /[\\\p{Cc}\p{Cs}\u{AD}\u{61C}\u{180E}\u{200B}-\u{200F}\u{2028}-\u{202E}\u{2060}-\u{206F}\u{FEFF}\u{FFF9}-\u{FFFB}\u{E0000}-\u{E007F}]/gu;

const shortForms: Readonly<Record<string, string>> = { "\\": "\\\\", "\t": "\\t", "\n": "\\n", "\r": "\\r" };

/**
 * Returns text that fits one line of a terminal, does nothing else there, and is not found by a search for an author; `\n`, `\t`,
 * `\r`, `\\` and `\u{hex}` stand for what was replaced.
 */
export function escapeText(text: string): string {
  return text
    .replaceAll(unsafe, (char) => shortForms[char] ?? codeEscape(char))
    .replaceAll(`${authorMetadataName}=`, `${authorMetadataName}${codeEscape("=")}`);
}

/** Like {@link escapeText}, for a path or a message that may name one: on Windows its backslashes stay single. */
export function escapePaths(text: string, platform: string = process.platform): string {
  return platform === "win32" ? text.split("\\").map(escapeText).join("\\") : escapeText(text);
}

function codeEscape(char: string): string {
  return `\\u{${(char.codePointAt(0) ?? 0).toString(16)}}`;
}

/** Blanks, characters that are drawn as one, and the signs around names and values. */
const separator = /[\s\p{Default_Ignorable_Code_Point}\u{2800}="]/u;

function quotedText(text: string): string {
  return `"${escapeText(text).replaceAll('"', '\\"')}"`;
}

/** Returns one word of a list that blanks separate: in double quotes if it could be read as several. */
export function wordText(text: string): string {
  return separator.test(text) ? quotedText(text) : escapeText(text);
}

export function scopesText(scopes: readonly string[]): string {
  return scopes.map(wordText).join(" ");
}

/** The usual author, `NAME (TOKEN_ID)`, needs no quotes: its second word cannot be read as a pair. */
export function authorText(author: string): string {
  const [, name = author] = /^(.+) \([a-z\d]+\)$/.exec(author) ?? [];
  return separator.test(name) ? quotedText(author) : escapeText(author);
}

/** Returns `name=value` for a pair that a client chose. Different pairs never print alike, and none prints like two. */
export function clientPairText(name: string, value: string): string {
  // Outside ASCII, any name that is long enough may be drawn like a reserved one.
  const looksReserved =
    name.includes(reservedPrefix) || (name.length >= reservedPrefix.length && /[^ -~]/.test(name));
  return `${name === "" || looksReserved ? quotedText(name) : wordText(name)}=${wordText(value)}`;
}

/** Returns `name=value` for a pair of an entry, where only the server writes reserved names. */
export function pairText(name: string, value: string): string {
  if (name === authorMetadataName) return `${name}=${authorText(value)}`;
  if (name === causesMetadataName) return `${name}=${briefCauses(value)}`;
  return /^converge-ledger\/[a-z-]+$/.test(name) ? `${name}=${wordText(value)}` : clientPairText(name, value);
}

/** Returns stored causes without their hashes, separated by commas. A value that no append writes is shown as it is. */
export function briefCauses(stored: string): string {
  const causes = parseCauses(stored);
  if (causesText(causes) !== stored) return wordText(stored);
  return causes
    .map(referenceText)
    .map((name) => (name.includes(",") ? quotedText(name) : wordText(name)))
    .join(",");
}

export function erasedText({ time, by, reason }: Pick<ReadableMark, "time" | "by" | "reason">): string {
  return `(erased ${time} by ${authorText(by)}${reason === "" ? "" : `: ${escapeText(reason)}`})`;
}

/** Returns the pairs in the order of their names, separated by blanks. */
export function metadataText(metadata: Metadata, textOf = pairText): string {
  const sorted = metadata.toSorted(([a], [b]) => (a < b ? -1 : 1));
  return sorted.map(([name, value]) => textOf(name, value)).join(" ");
}

const base64Mark = "base64:";

/** Control characters that text files do not have. */
const binary = /[\u{0}-\u{8}\u{B}\u{C}\u{E}-\u{1A}\u{1C}-\u{1F}\u{7F}-\u{9F}]/u;

/** Returns a payload on one line: escaped text if it is UTF-8 text, else `base64:` and its base64. */
export function payloadText(payload: Uint8Array): string {
  const text = textIfUtf8(payload);
  if (text === undefined || binary.test(text)) return `${base64Mark}${payload.toBase64()}`;
  const escaped = escapeText(text);
  // Text must not pass for binary data, or for the mark of an erased entry.
  return /^(?:base64:|\(erased )/.test(escaped) ? `${codeEscape(escaped)}${escaped.slice(1)}` : escaped;
}

const nsPerSecond = 1_000_000_000n;

/** Returns nanoseconds since 1970 as ISO 8601 in UTC, to the nanosecond. */
export function timeText(ns: bigint): string {
  const seconds = new Date(Number((ns / nsPerSecond) * 1000n));
  const second = seconds.toISOString().slice(0, -".000Z".length);
  return `${second}.${(ns % nsPerSecond).toString().padStart(9, "0")}Z`;
}

const units = ["B", "kB", "MB", "GB", "TB", "PB"];

/** Returns a number of bytes for people, in decimal units. */
export function sizeText(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (value >= 999.5 && unit < units.length - 1) {
    value /= 1000;
    unit += 1;
  }
  const digits = unit === 0 || value >= 99.95 ? 0 : 1;
  return `${value.toFixed(digits)} ${units[unit]}`;
}

/** Returns a number of things in words: `1 entry`, `2 entries`. */
export function countText(count: number | bigint, one = "entry", many = "entries"): string {
  return `${count} ${BigInt(count) === 1n ? one : many}`;
}

/** Returns a time to the second; empty for none. */
export function secondText(time: Date | undefined): string {
  return time?.toISOString().replace(/\.\d+/, "") ?? "";
}

/** Returns a line of columns, separated by tabs. */
export function row(cells: readonly (string | number | bigint)[]): string {
  return `${cells.join("\t")}\n`;
}

/** Returns lines of padded columns, for a terminal. The first row is the heading. */
export function table(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, column) =>
    Math.max(...rows.map((cells) => widthOf(cells[column] ?? ""))),
  );
  const padded = rows.map((cells) =>
    cells.map((cell, column) => cell + " ".repeat(Math.max(0, (widths[column] ?? 0) - widthOf(cell)))),
  );
  return padded.map((cells) => `${cells.join("  ").trimEnd()}\n`).join("");
}

/** Returns `-` for nothing, else text that does nothing to a terminal. */
export function textOrDash(text: string): string {
  if (text === "-") return codeEscape(text);
  return text === "" ? "-" : escapeText(text);
}

/** Returns the name of an enum's value. Servers of later versions may have more of them. */
export function valueName(name: string | undefined): string {
  return name?.toLowerCase() ?? "unknown";
}

/** Returns `COUNTER@NODE_ID`; `-` for none. */
export function epochText(epoch: Epoch | undefined): string {
  return epoch === undefined ? "-" : `${epoch.counter}@${epoch.nodeId}`;
}

/** Returns one finding of a verification: what it is about, `damaged`, the sequence or - if it is no single entry, and what does not match. */
export function damageLine(name: string, sequence: number | bigint, detail: string): string {
  const place = BigInt(sequence) === 0n ? "-" : `${sequence}`;
  return row([escapeText(name), "damaged", place, escapeText(detail)]);
}
