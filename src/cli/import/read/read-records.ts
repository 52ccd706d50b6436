/**
 * Recognises the format of an input, and reads its records.
 *
 * @module
 */

import { limits } from "../../../core/limits.ts";
import { quoteNonFinite } from "../../../core/python-json.ts";
import { isJsonText } from "../../../core/readable-payload.ts";
import { decodeText } from "../../../system/decode-text.ts";
import type { ImportOptions } from "../grammar.ts";
import { readCsvRecords } from "./csv-records.ts";
import { readJsonRecords } from "./json-records.ts";
import { peek } from "./peek.ts";
import { LineError, parquetRemedy, type SourceRecord } from "./record.ts";

export type Format = "jsonl" | "json" | "csv";

const headLengthMax = 4 * 1024 * 1024;
const signatureBytesMax = 5;
const notText = "the input is not text; save a workbook as CSV, and unpack an archive";

interface InputText {
  readonly layout: "rows" | "array" | "values";
  readonly text: AsyncIterable<string>;
}

/** `path` gives the extension. Throws {@link LineError} and EncodingError. */
export async function* readRecords(
  source: AsyncIterable<Uint8Array>,
  path: string,
  options: ImportOptions,
): AsyncGenerator<SourceRecord, void> {
  const { layout, text } = await openText(source, path, options);
  if (layout === "rows") yield* readCsvRecords(text, options);
  else yield* readJsonRecords(text, layout === "array");
}

/** Reads as much of an input as tells its format. Throws like {@link readRecords}. */
export async function openText(
  source: AsyncIterable<Uint8Array>,
  path: string,
  options: ImportOptions,
): Promise<InputText> {
  let head = "";
  const { all: text } = await peek(decodeText(await unlessBinary(source), options.encoding), (piece) => {
    head = (head + piece).trimStart();
    return head.length > headLengthMax || /^[^[].{7}|[\r\n]\s*\S/s.test(head);
  });
  if (/^[^\n]{0,7}[\0-\x08]/.test(head))
    throw new LineError(1, `${notText}, or name its encoding with --encoding`);
  const format = options.format ?? formatOf(head, path, options);
  if (format === "csv") return { layout: "rows", text };
  return { layout: format === "json" && head.startsWith("[") ? "array" : "values", text };
}

/** Returns the same bytes. Throws {@link LineError} if they begin like a file that no encoding makes text of. */
async function unlessBinary(source: AsyncIterable<Uint8Array>): Promise<AsyncIterable<Uint8Array>> {
  let start = "";
  const { all } = await peek(source, (bytes) => {
    start += String.fromCharCode(...bytes.subarray(0, signatureBytesMax));
    return start.length >= signatureBytesMax;
  });
  if (start.startsWith("\x1f\x8b"))
    throw new LineError(1, "the input is compressed; unpack it, or pipe it through gunzip");
  if (start.startsWith("PAR1\x15")) throw new LineError(1, parquetRemedy);
  if (/^(?:PK\x03\x04|\xd0\xcf\x11\xe0|%PDF-)/.test(start)) throw new LineError(1, notText);
  return all;
}

function formatOf(head: string, path: string, { delimiter, headerLine, headerRows }: ImportOptions): Format {
  if ((delimiter ?? headerLine ?? headerRows) !== undefined) return "csv";
  if (/\.[ct]sv$/i.test(path) && !/^(?:\[\s*)?\{\s*"/.test(head)) return "csv";
  if (head.startsWith("[")) return hasArrayLines(head) ? "jsonl" : "json";
  return head.startsWith("{") || /\.(?:jsonl?|ndjson)$/i.test(path) ? "jsonl" : "csv";
}

/** Tells whether the first line is a whole array, and another line follows. */
function hasArrayLines(head: string): boolean {
  const end = head.search(/[\r\n]/);
  if (end === -1 || head.slice(end).trim() === "") return false;
  return isJsonText(quoteNonFinite(head.slice(0, end)), limits.jsonDepthMax);
}
