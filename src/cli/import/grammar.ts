/**
 * The arguments and options of `import`.
 *
 * @module
 */

import { quote } from "../../core/errors.ts";
import { delimiters } from "../../answers/scan/output/csv.ts";
import type { Grammar, OptionsOf } from "../command.ts";
import { UsageError } from "../errors.ts";
import { count } from "../options.ts";

export const grammar = {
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
      help: "the column of a chat table that tells its conversations apart, or several with commas",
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
    "--ignore-field <FIELDS>": {
      help: "columns that are stored, but not read as a time, tokens or the like; separated by commas",
      parse: namesOf,
    },
    "--merge": "take chats with one id for one chat, and records that equal stored ones for those",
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
    "--keep-secrets":
      "also store the passwords, keys and tokens in transcripts and telemetry of coding agents",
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
Chat tables, the exports of ChatGPT and Claude (also as zip files), those of Open WebUI and Langfuse, OTLP JSON files, ShareGPT files, and transcripts of Claude Code, Codex and Gemini CLI get contexts and keys of their own.
The output of dump is copied with its sequences, times and causes, which needs the scopes read and load.

All files are checked first. At a fault or a doubt nothing is stored, and the message names the remedy.

Run the same command again after a failure, when the file has grown, or on the next export: it adds only the missing records.`,
} as const satisfies Grammar;

export type ImportOptions = OptionsOf<typeof grammar>;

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
