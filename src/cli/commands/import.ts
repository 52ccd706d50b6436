import { quote } from "../../core/errors.ts";
import { delimiters } from "../../answers/scan/output/csv.ts";
import { type Grammar, type OptionsOf, serverCommand } from "../command.ts";
import { UsageError } from "../errors.ts";
import type { CheckedSources } from "../import/check/check-sources.ts";
import type { Totals } from "../import/import-source.ts";
import { describeSource, type Source } from "../import/source.ts";
import { readInput } from "../input.ts";
import { notify } from "../notices.ts";
import { count } from "../options.ts";
import { Progress } from "../progress.ts";
import type { Session } from "../session.ts";
import { countText, escapeText } from "../text.ts";

const grammar = {
  description: "append the records of JSON Lines, a JSON array or CSV; safe to run again",
  arguments: [["[FILE...]", "files or folders, in order; - or none is standard input"]],
  options: {
    "--context <CTX>": { help: "the context of all entries", conflicts: ["contextField"] },
    "--context-field <FIELD>": "take the context from a field or column; a.b is b within a",
    "--prefix <PREFIX>": "put this before every context",
    "--key <KEY>": { help: "the key of all entries", conflicts: ["keyField"] },
    "--key-field <FIELD>": "take the key from a field",
    "--key-prefix <PREFIX>": "put this before every key",
    "--id-field <FIELD>": "the field for the metadata id, if it is not id, uuid or the like",
    "--time-field <FIELD>": "the field for the metadata time, if it is not time, timestamp or the like",
    "--conversation-field <FIELD>": {
      help: "the column of a chat table that tells its conversations apart",
      conflicts: ["context", "contextField"],
    },
    "--user-field <FIELD>": "the column with the user of a conversation",
    "--role-field <FIELD>": "the column that says who speaks",
    "--content-field <FIELD>": "the column with the text of a message",
    "--question-field <FIELD>": {
      help: "the column with the user's text, if a row has the answer too",
      conflicts: ["roleField", "contentField"],
    },
    "--answer-field <FIELD>": {
      help: "the column with that answer",
      conflicts: ["roleField", "contentField"],
    },
    "--user-role <NAMES>": { help: "the speakers that are the user, separated by commas", parse: namesOf },
    "--assistant-role <NAMES>": { help: "the speakers that answer, separated by commas", parse: namesOf },
    "--dry-run": "say what the input would become, and check it if a server answers; stores nothing",
    "--format <FORMAT>": { help: "recognised unless given", choices: ["jsonl", "json", "csv"] },
    "--shape <SHAPE>": {
      help: "the meaning of a record; recognised unless given",
      choices: ["records", "messages", "conversations", "claude", "agent", "otlp", "langfuse", "entries"],
    },
    "--delimiter <NAME>": {
      help: "between the cells of CSV: comma, semicolon, tab or a character",
      parse: delimiterOf,
    },
    "--header-line <N>": { help: "the line of CSV that names the columns; 0 if none does", parse: count },
    "--header-rows <N>": {
      help: "how many rows of CSV name the columns together; 1 unless given",
      parse: headerRowsOf,
    },
    "--decimal <MARK>": {
      help: "comma stores 1.250,5 of CSV as 1250.5; point keeps cells as they are",
      choices: ["comma", "point"],
    },
    "--date-order <ORDER>": {
      help: "whether the day or the month is first in 04/03/2026",
      choices: ["dmy", "mdy"],
    },
    "--keep-secrets": "also store the passwords, keys and tokens in transcripts of coding agents",
    "--encoding <NAME>": {
      help: "such as windows-1252; else that of a byte-order mark, or UTF-8",
      parse: encodingOf,
    },
    "--source <NAME>": "the name by which a later run knows this input; the file's full path unless given",
  },
  examples: `
Examples:
  converge-ledger import events.jsonl --context-field agent --prefix agents/ --key-field type
  converge-ledger import orders.csv --context orders --time-field "Order date"
  converge-ledger import tickets.csv --conversation-field Ref --user-role Buyer --dry-run
  converge-ledger import ~/.claude/projects
  gunzip -c entries.jsonl.gz | converge-ledger import --prefix copy/

Each record becomes an entry with a JSON payload. Without flags the context is the name of the file, and the key is "record".
Chat tables, the exports of ChatGPT and Claude (also as zip files), those of Open WebUI and Langfuse, OTLP JSON files, ShareGPT files, transcripts of Claude Code, Codex and Gemini CLI, and the output of dump get contexts and keys of their own.

If chats would land in the conversation of another user, nothing is stored: give each source of chats its own --prefix.

Run the same command again after a failure, when the file has grown, or on the next export: it adds only the missing records.`,
} as const satisfies Grammar;

export type ImportOptions = OptionsOf<typeof grammar>;

/** `import [FILE...]`: appends the records of JSON Lines, JSON arrays and CSV. */
export const importCommand = serverCommand(grammar, async (session, paths, options) => {
  const { io, json } = session;
  const files = await (await import("../import/folders.ts")).withFolderContents(session, paths, options);
  if (files.length === 0 && io.stdin.isTerminal)
    throw new UsageError("missing FILE: name the files, or pipe the records to standard input");
  if (files.length > 1 && options.source !== undefined)
    throw new UsageError("--source names one input; import the files one by one");
  const { unzipped } = await import("../import/read/zip-export.ts");
  const { gunzipped } = await import("../import/read/gzip-file.ts");
  const sources: Source[] = [];
  const { Spool } = await import("../import/check/spool.ts");
  using spools = new DisposableStack();
  for (const path of files.length === 0 ? ["-"] : files) {
    const source = await describeSource(path, options.source);
    if (source.realPath !== "") sources.push(...(await unzipped(await gunzipped(source, session.signal))));
    else sources.push({ ...source, spool: spools.use(new Spool(readInput(io, path))) });
  }
  const checked = await checkFirst(session, options, sources);
  for (const { spool } of sources) spool?.stopKeeping();
  const { importSource } = await import("../import/import-source.ts");
  const { ContextIndexes } = await import("../import/context-index.ts");
  const { ErasureFinder } = await import("../import/erased/erasure-finder.ts");
  const { ImportReport } = await import("../import/report.ts");
  const { hasRecordFlags } = await import("../import/tables/recognize-table.ts");
  const report = new ImportReport(options.dryRun);
  const { dryRun = false } = options;
  const { RedactingAppender } = await import("../import/secrets/redacting-appender.ts");
  const appender = new RedactingAppender(session.client, options.keepSecrets === true);
  const erasures = new ErasureFinder(session.client, session.signal);
  const indexes = new ContextIndexes(session.client);
  const totals: Totals = { added: 0, present: 0, contexts: new Set() };
  try {
    await using progress = new Progress(io.stderr, totalBytes(sources));
    const run = { session, options, progress, totals, report, indexes, erasures, appender, ...checked };
    for (const source of sources) await importSource(run, source);
  } catch (error) {
    const { added, present } = totals;
    const { CollisionError } = await import("../import/check/target-check.ts");
    const advice = error instanceof CollisionError ? "" : "; run the command again to continue";
    const message = `stopped with ${countsText(totals)}${advice}`;
    const warning = report.notices.get("several-users");
    if (warning !== undefined) await notify(session, "several-users", escapeText(warning));
    if (added + present > 0 && !dryRun) await notify(session, "stopped", message, { added, present });
    throw error;
  } finally {
    await appender.printNotices(session);
    const { uncheckedText } = checked.check;
    if (uncheckedText !== undefined) await notify(session, "unchecked", escapeText(uncheckedText));
  }
  const { added, present, contexts } = totals;
  if (io.memory !== undefined && !dryRun)
    await (await import("../until-searchable.ts")).untilSearchable(session, added > 0);
  const wantsRecords = hasRecordFlags(options) || options.shape === "records";
  const isReported = dryRun || report.made.conversations > 0 || (report.mayHaveChats && !wantsRecords);
  for (const [notice, message] of isReported ? report.notices : [])
    if (!json || notice !== "made") await notify(session, notice, escapeText(message));
  const counts = dryRun ? { dryRun, entries: added } : { added, present };
  const summary = json
    ? JSON.stringify({ ...counts, contexts: contexts.size, ...(isReported && report.made) })
    : (dryRun ? `dry run, nothing stored: ${countText(added)}` : countsText(totals)) + contextsText(contexts);
  await io.stdout.write(`${summary}\n`);
});

async function checkFirst(
  session: Session,
  options: ImportOptions,
  sources: Source[],
): Promise<CheckedSources> {
  const { checkSources } = await import("../import/check/check-sources.ts");
  const { checkEncodings } = await import("../import/check/check-encodings.ts");
  {
    await using progress = new Progress(session.io.stderr, totalBytes(sources));
    await checkEncodings({ session, options, progress }, sources);
  }
  await using progress = new Progress(session.io.stderr, totalBytes(sources));
  return await checkSources({ session, options, progress }, sources);
}

function namesOf(text: string, before: string[] = []): string[] {
  return [...before, ...text.split(",")];
}

function delimiterOf(text: string): string {
  const delimiter = new Map(Object.entries(delimiters)).get(text) ?? text;
  if (!/^[^"\r\n]$/u.test(delimiter))
    throw new UsageError(`--delimiter ${quote(text)}: use comma, semicolon, tab or one character`);
  return delimiter;
}

function headerRowsOf(text: string): number {
  if (!/^[1-9]$/.test(text))
    throw new UsageError(
      `--header-rows ${quote(text)}: use 1 to 9, or --header-line 0 if there is no header`,
    );
  return Number(text);
}

function encodingOf(text: string): string {
  try {
    return new TextDecoder(text as Bun.Encoding).encoding;
  } catch {
    throw new UsageError(`--encoding ${quote(text)}: use a name such as utf-8, windows-1252 or shift_jis`);
  }
}

function totalBytes(sources: readonly Source[]): number | undefined {
  const total = sources.reduce((sum, { bytes = Number.NaN }) => sum + bytes, 0);
  return Number.isNaN(total) ? undefined : total;
}

function countsText({ added, present }: Totals): string {
  return `${countText(added)} added, ${present} already present`;
}

function contextsText(contexts: ReadonlySet<string>): string {
  const [first] = contexts;
  if (first === undefined) return "";
  const { size } = contexts;
  return `, in ${size === 1 ? "" : `${size} contexts such as `}${escapeText(first)}`;
}
