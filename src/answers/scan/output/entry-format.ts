/**
 * The text of scanned entries, for plain HTTP and the command line alike.
 *
 * @module
 */

import { causesMetadataName, withoutSalt } from "../../../core/entry.ts";
import { hex } from "../../../core/hex.ts";
import { limits } from "../../../core/limits.ts";
import { readPayload, typeOf } from "../../../core/readable-payload.ts";
import { splitCauses } from "../../../core/json-lines/line-causes.ts";
import { readableLine, timeText } from "../../../core/json-lines/readable-line.ts";
import { fieldValues } from "../../../indexes/search/documents/fields.ts";
import { isStepField } from "../../../indexes/search/documents/step-fields.ts";
import type { StepFields } from "../../../readers/rows/step-field-names.ts";
import { checkIsField, checkNames } from "../check-names.ts";
import type { ScannedEntry } from "../scan.ts";
import { byteOrderMark, csvRecord, type DelimiterName } from "./csv.ts";

export interface EntryFormat {
  readonly header: string;
  /** With its line break. */
  line(scanned: ScannedEntry & Printing): string;
}

interface Printing {
  readonly hasPayload?: boolean | undefined;
  /** The lines of a dump have the exact time, for its import. Those of `latest` do not. */
  readonly isLatest?: boolean | undefined;
}

type Column = (scanned: ScannedEntry, step: StepFields) => string | null;

export const jsonLinesFormat: EntryFormat = {
  header: "",
  line: ({ contextId, entry, contentHash, hasPayload, isLatest }) =>
    `${readableLine(entry, contentHash, contextId, hasPayload, isLatest !== true)}\n`,
};

const defaultColumns = ["context", "sequence", "time", "key", "by", "payload", "metadata"];

const entryColumns: ReadonlyMap<string, Column> = new Map<string, Column>([
  ["context", ({ contextId }) => contextId],
  ["sequence", ({ entry }) => String(entry.sequence)],
  ["time", ({ entry }) => timeText(entry.appendedAtNs)],
  ["payload", payloadCell],
  ["metadata", metadataCell],
  ["id", ({ entry }) => entry.id],
  ["hash", ({ contentHash }) => hex(contentHash)],
  ["lamport", ({ entry }) => String(entry.lamport)],
]);

/** Without `columns` it has the usual ones. With a field of steps, each step has a row. Throws INVALID_ARGUMENT. */
export function csvFormat(columns: readonly string[], delimiter?: DelimiterName): EntryFormat {
  checkNames("columns", columns, limits.scanColumnsMax);
  const names = columns.length === 0 ? defaultColumns : columns;
  const hasSteps = names.some(isStepField);
  const cells = names.map(columnOf);
  return {
    header: `${byteOrderMark}${csvRecord(names, delimiter)}`,
    line: (scanned) =>
      (hasSteps ? (scanned.steps ?? []) : [{}])
        .map((step) =>
          csvRecord(
            cells.map((cell) => cell(scanned, step)),
            delimiter,
          ),
        )
        .join(""),
  };
}

function columnOf(name: string): Column {
  const column = entryColumns.get(name);
  if (column !== undefined) return column;
  checkIsField(name, "columns", "there is no column", [...entryColumns.keys()].join(", "));
  if (isStepField(name)) return (_, step) => step[name] ?? null;
  return ({ entry }) => {
    const values = fieldValues(entry, name);
    return values.length > 1 ? JSON.stringify(values) : (values[0] ?? null);
  };
}

function payloadCell({ entry }: ScannedEntry): string {
  const readable = readPayload(entry.payload, typeOf(entry.metadata));
  return readable.kind === "bytes" ? `base64:${entry.payload.toBase64()}` : readable.text;
}

function metadataCell({ entry }: ScannedEntry): string | null {
  const { causes, metadata } = splitCauses(withoutSalt(entry.metadata));
  const pairs =
    causes.length === 0 ? metadata : [[causesMetadataName, causes.join("\n")] as const, ...metadata];
  return pairs.length === 0 ? null : JSON.stringify(Object.fromEntries(pairs));
}
