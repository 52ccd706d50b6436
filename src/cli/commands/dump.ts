import { storedFields } from "../../client/entry.ts";
import type { ScannedEntry, ScanOptions } from "../../client/scan.ts";
import { LedgerError } from "../../core/errors.ts";
import { typeName } from "../../core/readable-payload.ts";
import { encodeUtf8, withoutControls } from "../../core/utf8.ts";
import { filtersForColumns } from "../../indexes/search/documents/step-fields.ts";
import { delimiterNames } from "../../answers/scan/output/csv.ts";
import type { EntryFormat } from "../../answers/scan/output/entry-format.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { UsageError } from "../errors.ts";
import type { Values } from "../grammar.ts";
import { notify } from "../notices.ts";
import { outputOptions } from "../options.ts";
import {
  nameList,
  sayWhyNone,
  scanArgument,
  type ScanFlags,
  scanOptions,
  scanSelection,
} from "../scan-options.ts";
import type { Session } from "../session.ts";
import { countText, escapeText } from "../text.ts";

/** Each of `dump` and `latest` has one of the options that are added here. */
type DumpOptions = ScanFlags &
  Values<typeof formatOptions> & { keepParts?: boolean; payloads?: boolean; isLatest?: boolean };

export const formatOptions = {
  "--format <FORMAT>": {
    help: "jsonl, unless there are --columns or the file's name ends with .csv",
    choices: ["jsonl", "csv"],
  },
  "--columns <NAMES>": {
    help: "of CSV: context, sequence, time, payload, metadata, id, hash, lamport, key, by, cause, meta.NAME, json.PATH, span.NAME, step.NAME (a row for each step)",
    parse: nameList,
  },
  "--delimiter <NAME>": { help: "between the cells of CSV", choices: delimiterNames },
  ...outputOptions,
} as const;

const writeLength = 64 * 1024;

const grammar = {
  description: "print all entries of a context or of many, oldest first, as JSON Lines or CSV",
  arguments: [scanArgument],
  options: {
    ...scanOptions,
    "--keep-parts": "print split values as they are stored, part by part",
    ...formatOptions,
  },
  examples: `
Examples:
  converge-ledger dump 'agents/*' -o entries.jsonl
  converge-ledger dump agents/7 --since 2026-12-24T14:00 --until 2026-12-24T15:00
  converge-ledger dump --key tool --where json.status=failed --columns time,context,json.name -o failed.csv

It prints the entries that exist when it begins, oldest first, and continues after a lost connection. If it cannot finish, it exits with 1
and writes no file. Erased entries are left out.

For a folder with evidence for an auditor, see "converge-ledger help export".`,
} as const satisfies Grammar;

/** `dump [CTX]`: prints the selected entries of many contexts. */
export const dumpCommand = serverCommand(grammar, async (session, contexts, options) => {
  await printEntries(session, contexts, options, (selection) =>
    session.client.scan({ ...selection, keepParts: options.keepParts }),
  );
});

/** Prints the entries that `read` yields for the selection of the options. */
export async function printEntries(
  session: Session,
  contexts: string | undefined,
  options: DumpOptions,
  read: (selection: Omit<ScanOptions, "keepParts">) => AsyncIterable<ScannedEntry>,
): Promise<void> {
  const { io, signal } = session;
  const { output = "-", force = false, keepParts = false } = options;
  const format = await formatOf(options);
  const selected = await scanSelection(session, contexts, options);
  const allSteps = filtersForColumns(options.columns ?? []).map(
    ({ field, values }) => [field, values] as const,
  );
  const selection = { ...selected, where: { ...Object.fromEntries(allSteps), ...selected.where } };
  const { openOutput, standardOutput } = await import("../output.ts");
  const { partListType } = await import("../../client/split-value.ts");
  await using file = standardOutput.has(output)
    ? undefined
    : await openOutput(output, { replace: force, binary: false, signal });
  const isShown = file === undefined && io.stdout.isTerminal;
  let [text, entries] = [format.header, 0];
  const flush = async (): Promise<void> => {
    const bytes = encodeUtf8(
      isShown ? withoutControls(text.replace(/^\u{feff}/u, "").replaceAll("\r\n", "\n")) : text,
    );
    text = "";
    await (file ?? io.stdout).write(bytes);
  };
  const { jsonLinesFormat } = await import("../../answers/scan/output/entry-format.ts");
  const isCopy = format === jsonLinesFormat && options.isLatest !== true && !hasFilters(options);
  const gaps = isCopy ? new (await import("../dumped-erasures.ts")).GapFinder(session) : undefined;
  for await (const scanned of read({ ...selection, signal })) {
    const { entry } = scanned;
    if (!keepParts && entry.metadata[typeName] === partListType) await tellUnjoined(session, scanned);
    const gap = gaps?.gapBefore(scanned.contextId, Number(entry.sequence));
    const erasures = gap === undefined ? undefined : await gaps?.erasuresAfter(scanned.contextId, gap);
    const line = format.line({
      ...scanned,
      entry: storedFields(entry),
      contentHash: entry.contentHash,
      hasPayload: options.payloads,
      isLatest: options.isLatest,
    });
    text +=
      erasures === undefined
        ? line
        : `${line.slice(0, -"}\n".length)},"erasures":${withoutControls(erasures)}}\n`;
    entries += 1;
    if (text.length >= writeLength) await flush();
  }
  await flush();
  await file?.publish();
  if (entries === 0) await sayWhyNone(session, selection);
  if (file === undefined) return;
  await io.stdout.write(
    `${session.json ? JSON.stringify({ file: output, entries }) : `wrote ${countText(entries)} to ${output}`}\n`,
  );
}

function hasFilters({ text, key, by, where, label, since, until, during }: DumpOptions): boolean {
  return [text, key, by, where, label, since, until, during].flat().some((filter) => filter !== undefined);
}

async function formatOf({ format, columns = [], delimiter, output = "" }: DumpOptions): Promise<EntryFormat> {
  const { csvFormat, jsonLinesFormat } = await import("../../answers/scan/output/entry-format.ts");
  const hasCsvOptions = columns.length > 0 || delimiter !== undefined;
  if (format === "jsonl" && hasCsvOptions)
    throw new UsageError("--columns and --delimiter need --format csv");
  if ((format ?? (hasCsvOptions || /\.csv$/i.test(output) ? "csv" : "jsonl")) === "jsonl")
    return jsonLinesFormat;
  try {
    return csvFormat(columns, delimiter);
  } catch (error) {
    throw error instanceof LedgerError ? new UsageError(error.message) : error;
  }
}

async function tellUnjoined(session: Session, { contextId, entry }: ScannedEntry): Promise<void> {
  const message = `the value of ${escapeText(contextId)}@${entry.sequence} is too large to join, or partly erased, so its list of parts is printed; --keep-parts prints the parts`;
  await notify(session, "split-value", message, { contextId });
}
