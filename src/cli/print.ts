import type { Message } from "@bufbuild/protobuf";
import type { ConsumeNotice } from "../client/consume.ts";
import type { PageRange } from "../client/read-pages.ts";
import { withoutSalt } from "../core/entry.ts";
import { encodeUtf8, withoutControls } from "../core/utf8.ts";
import type { Entry } from "../gen/converge/context/v1/context_pb.ts";
import type { WriteCopies } from "../gen/converge/ledger/v1/membership_pb.ts";
import type { Values } from "./grammar.ts";
import { notify, sayWhyEmpty } from "./notices.ts";
import type { jsonOption } from "./options.ts";
import type { Schemas, Session } from "./session.ts";
import { erasedText, escapeText, metadataText, payloadText, timeText, valueName } from "./text.ts";

/** How entries are written: for people, as ProtoJSON lines, or as nothing but their payloads. */
const entryFormats = ["text", "json", "raw"] as const;
type EntryFormat = (typeof entryFormats)[number];

export type EntryOptions = Values<typeof entryOptions & typeof jsonOption>;

/** The options of commands that print entries. */
export const entryOptions = {
  "--key <KEY>": "only entries with this key",
  "--format <FORMAT>": { help: "how to print entries", choices: entryFormats, default: "text" },
} as const;

/** Returns the bytes that stand for an entry on standard output, with the name of its context if that is given. */
export function formatEntry(
  { jsonOf }: Pick<Schemas, "jsonOf">,
  entry: Entry,
  format: EntryFormat,
  contextId?: string,
): Uint8Array {
  switch (format) {
    case "text":
      return encodeUtf8(
        `${contextId === undefined ? "" : `${escapeText(contextId)}\t`}${entryLine(entry)}\n`,
      );
    case "json":
      return encodeUtf8(`${withoutControls(JSON.stringify({ contextId, ...jsonOf(entry) }))}\n`);
    case "raw":
      return entry.payload;
  }
}

/** Returns sequence, time, key, payload and, if there is any, metadata, separated by tabs. */
function entryLine(entry: Entry): string {
  const columns = [
    `${entry.sequence}`,
    timeText(entry.appendedAtNs),
    escapeText(entry.key),
    entry.erased === undefined
      ? payloadText(entry.payload)
      : erasedText({ ...entry.erased, time: timeText(entry.erased.erasedAtNs) }),
  ];
  const metadata = withoutSalt(Object.entries(entry.metadata));
  if (metadata.length > 0) columns.push(metadataText(metadata));
  return columns.join("\t");
}

/** Prints an answer: as JSON if that is wanted, else as the text that `textOf` makes of it. */
export async function printAnswer<Answer extends Message>(
  { io, json, schemas }: Session,
  answer: Answer,
  textOf: (answer: Answer, schemas: Schemas) => string,
): Promise<void> {
  await io.stdout.write(json ? schemas.jsonLine(answer) : textOf(answer, schemas));
}

const bufferBytes = 64 * 1024;

/** Writes entries to a sink, many at a time. */
export class EntryPrinter {
  readonly #session: Session;
  readonly #format: EntryFormat;
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;

  constructor(session: Session, { json, format }: EntryOptions) {
    this.#session = session;
    this.#format = json ? "json" : format;
  }

  /** `contextId` is printed with the entry, for entries of several contexts. */
  async print(entry: Entry, contextId?: string): Promise<void> {
    const bytes = formatEntry(this.#session.schemas, entry, this.#format, contextId);
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
    if (this.#waitingBytes >= bufferBytes) await this.flush();
  }

  /** Writes what waits. */
  async flush(): Promise<void> {
    if (this.#waiting.length === 0) return;
    const bytes = Buffer.concat(this.#waiting);
    this.#waiting = [];
    this.#waitingBytes = 0;
    await this.#session.io.stdout.write(bytes);
  }

  /** Says on standard error, between the entries of before and after, that the history behind `sequence` is another one. */
  async tellReset(sequence: bigint, contextId?: string): Promise<void> {
    await this.flush();
    const whose = contextId === undefined ? "the history" : `the history of context ${escapeText(contextId)}`;
    const what = sequence === 0n ? whose : `${whose} after ${sequence}`;
    const message = `${what} was replaced, as by a restore from an older copy; all of the new one follows`;
    await notify(this.#session, "reset", message, { contextId });
  }

  /** Says on standard error what a watch of many contexts has delivered beside entries. */
  async tellOfWatch(item: ConsumeNotice): Promise<void> {
    if (item.kind === "reset") return await this.tellReset(item.sequence, item.contextId);
    if (item.kind === "replay") await notify(this.#session, "replay", item.message, { reason: item.reason });
    if (item.kind !== "failure") return;
    const { contextId, failure, skipped } = item;
    const gap =
      skipped === undefined ? "" : `; entries ${skipped.after + 1n} to ${skipped.through} are left out`;
    const message = `context ${escapeText(contextId)} cannot be read now: ${failure.message}${gap}`;
    await notify(this.#session, "failure", message, { contextId });
  }
}

/** Entries of a context, as a command was asked for them. */
interface Range
  extends Pick<PageRange, "before" | "newestFirst">, Required<Pick<PageRange, "key" | "after" | "limit">> {
  readonly contextId: string;
}

/** Prints entries in order, and says on standard error what somebody who sees none, or other ones than before, should know. */
export async function printRange(session: Session, range: Range, options: EntryOptions): Promise<void> {
  const { client, signal } = session;
  const { contextId, ...rest } = range;
  const printer = new EntryPrinter(session, options);
  const resets: bigint[] = [];
  const onReset = (sequence: bigint): void => {
    resets.push(sequence);
  };
  let isEmpty = true;
  for await (const entry of client.get(contextId, { ...rest, signal, onReset })) {
    for (const sequence of resets.splice(0)) await printer.tellReset(sequence);
    await printer.print(entry);
    isEmpty = false;
  }
  await printer.flush();
  if (isEmpty && range.limit > 0) await sayWhyEmpty(session, range);
}

/** Returns how many nodes must have an entry, as --write-copies takes it. */
export function writeCopiesText(writeCopies: WriteCopies, { WriteCopies }: Schemas): string {
  return writeCopies === WriteCopies.ONE ? "1" : valueName(WriteCopies[writeCopies]);
}
