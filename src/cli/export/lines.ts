/**
 * How an export writes entries and head records. `carried/checker/lines.go` writes them again, and compares byte for byte.
 *
 * @module
 */

import { isUtf8 } from "node:buffer";
import { sortMetadata } from "../../core/entry.ts";
import { hex } from "../../core/hex.ts";
import { decodeUtf8, safeJson, withoutControls } from "../../core/utf8.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import type { HeadRecord } from "../../core/tlog/records.ts";
import { timeText } from "../text.ts";

/** Without the byte-order mark, spreadsheets guess the encoding. */
export const csvHeader = "\u{FEFF}sequence,time,lamport,id,key,form,payload,metadata,hash\r\n";

/** Spreadsheets let a cell of over 32,767 UTF-16 units run on into the next. */
const tooLong = /^(.{15000}).+/su;

/** Of an erased entry only what can still be proven is written. */
export function entryLines(entry: Entry): { readonly json: string; readonly csv: string } {
  const { sequence, lamport, id, key, payload } = entry;
  const hash = hex(entry.contentHash);
  if (entry.erased !== undefined)
    return {
      json: `{"sequence":${sequence},"erased":true,"hash":"${hash}"}\n`,
      csv: `${sequence},,,,,erased,,,${cell(hash)}\r\n`,
    };
  const [field, form, content] =
    isUtf8(payload) && !payload.includes(0)
      ? ["text", "text", decodeUtf8(payload)]
      : ["payload", "base64", payload.toBase64()];
  const pairs = sortMetadata(Object.entries(entry.metadata));
  const metadata = `{${pairs.map(([name, value]) => `${safeJson(name)}:${safeJson(value)}`).join(",")}}`;
  const time = timeText(entry.appendedAtNs);
  return {
    json: `{"sequence":${sequence},"time":"${time}","lamport":"${lamport}","id":${safeJson(id)},"key":${safeJson(key)},"${field}":${safeJson(content)},"metadata":${metadata},"hash":"${hash}"}\n`,
    csv: `${sequence},${time},${cell(String(lamport))},${cell(id)},${cell(key)},${form},${cell(content)},${cell(metadata)},${cell(hash)}\r\n`,
  };
}

export function headLine({ contextId, generation, size, root }: HeadRecord): string {
  return `{"context":${safeJson(contextId)},"generation":${generation},"size":${size},"root":"${hex(root)}"}\n`;
}

export function parseHeadLine(line: string): HeadRecord {
  const { context, generation, size, root } = JSON.parse(line) as Record<"context" | "root", string> &
    Record<"generation" | "size", number>;
  return { contextId: context, generation, size, root: Uint8Array.fromHex(root) };
}

/** An apostrophe keeps text from being a formula, a number or a date; also where a spreadsheet splits at semicolons. */
function cell(text: string): string {
  const shown = withoutControls(text)
    .replaceAll("\n", "\\n")
    .replaceAll(/;(?=[ "]*[-=+@])/g, ";'");
  return `"'${shown.replace(tooLong, "$1…").replaceAll('"', '""')}"`;
}
