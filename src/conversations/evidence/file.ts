/**
 * Evidence of a conversation as a file: an HTML page without code, and after it lines with all entries of each context.
 * docs/evidence-format.md describes them.
 *
 * @module
 */

import { type LedgerError, quote } from "../../core/errors.ts";
import type { Hash } from "../../core/hasher.ts";
import { hex } from "../../core/hex.ts";
import { refused } from "../../core/reasons.ts";
import { asWritten, changeIn } from "../../core/text-file.ts";
import { encodeUtf8, utf8Length } from "../../core/utf8.ts";
import { bytesField, LineFields } from "../../proofs/tlog/line-fields.ts";

/** For making and for checking. `bytes` is of the whole file. */
export const fileLimits = { bytes: 128 * 2 ** 20, entries: 100_000, contexts: 10_000 } as const;

export type EntryLine =
  | { readonly record: Uint8Array; readonly payload: Uint8Array }
  /** The content hash of an entry that is said to be erased. */
  | { readonly erased: Hash };

/** Nothing of it is trusted before it is verified. */
export interface ContextLines {
  /** The text of a `.tlog-proof` file, which signs the context's size and root. */
  readonly evidence: string;
  /** From the first entry on. */
  readonly entries: readonly EntryLine[];
}

export interface ConversationFile {
  /** All that a browser shows. */
  readonly page: string;
  /** The `pageVersion` of the program that drew the page. */
  readonly version: number;
  /** The main context is the first. */
  readonly contexts: readonly ContextLines[];
}

/** Browsers neither show nor run it. */
const blockStart = '<script type="text/plain" id="evidence">\n';
const blockEnd = "</script>";
const header = "converge-ledger/conversation/v1";

/** Tells if a text begins like HTML. No other evidence does. */
export function isPage(text: string): boolean {
  return text.trimStart().startsWith("<");
}

/** Tells a page with evidence, intact or not, from any other page, such as the verify page, whose code has `blockStart`. */
export function hasEvidenceBlock(text: string): boolean {
  return isPage(text) && /id="evidence">\s+converge-ledger\//.test(text);
}

/** Throws CONVERSATION_TOO_LARGE if the count is beyond the limit of a file. */
export function checkFileLimit(unit: keyof typeof fileLimits, count: number): void {
  const limit = fileLimits[unit];
  if (count <= limit) return;
  throw refused("CONVERSATION_TOO_LARGE", `evidence of a conversation has at most ${limit} ${unit}`, {
    limit,
    remedy: "use export for each of its contexts",
  });
}

export function formatConversationFile({ page, version, contexts }: ConversationFile): string {
  const lines = contexts.flatMap(({ evidence, entries }) => [
    `context ${bytesField(encodeUtf8(evidence))}`,
    ...entries.map((line) =>
      "erased" in line
        ? `erased ${hex(line.erased)}`
        : `entry ${bytesField(line.record)} ${bytesField(line.payload)}`,
    ),
  ]);
  const text = `${page}${blockStart}${header}\npage ${version}\n${lines.join("\n")}\n${blockEnd}\n`;
  checkFileLimit("bytes", utf8Length(text));
  return text;
}

/** Takes any line ends and a byte-order mark. Throws EVIDENCE_MALFORMED or CONVERSATION_TOO_LARGE. */
export function parseConversationFile(received: string): ConversationFile {
  checkFileLimit("bytes", received.length);
  const text = asWritten(received);
  const start = text.indexOf(blockStart);
  if (start < 0)
    throw malformed("is not in this page: it is another page, was cut off, or was saved anew by a program");
  const end = text.indexOf(`\n${blockEnd}`, start);
  if (end < 0) throw malformed("is cut off");
  // A browser would show what follows the block too.
  const page = text.slice(0, start) + text.slice(end + 1 + blockEnd.length).trim();
  const block = text.slice(start + blockStart.length, end);
  const [first = "", second = "", ...lines] = block.split("\n", fileLimits.entries + fileLimits.contexts + 3);
  if (first !== header) throw malformed(`begins with ${quote(first)}, and this version reads ${header}`);
  if (!/^page [1-9]\d{0,5}$/.test(second))
    throw malformed(`has ${quote(second)} on line 2, not its page's version`);

  const contexts: { evidence: string; entries: EntryLine[] }[] = [];
  for (const [index, line] of lines.entries()) {
    if (/[ \t]$/.test(line)) throw malformed(changeIn(`${line}\n`) ?? "");
    const fields = new LineFields(line, index + 3, malformed);
    const entries = contexts.at(-1)?.entries;
    if (fields.kind === "context") contexts.push({ evidence: fields.text(), entries: [] });
    else if (entries && fields.kind === "entry")
      entries.push({ record: fields.bytes(), payload: fields.bytes() });
    else if (entries && fields.kind === "erased") entries.push({ erased: fields.hash() });
    else throw malformed(`has ${quote(line)} on line ${index + 3}, which cannot stand there`);
    fields.end();
    checkFileLimit("contexts", contexts.length);
    checkFileLimit("entries", index + 1 - contexts.length);
  }
  if (contexts.length === 0) throw malformed("has no context");
  return { page, version: Number(second.split(" ")[1]), contexts };
}

function malformed(fault: string): LedgerError {
  return refused("EVIDENCE_MALFORMED", `Evidence of a conversation ${fault}`);
}
