import { existsSync } from "node:fs";
import type { EntryReference } from "../../core/causes.ts";
import { asError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Receipt } from "../../gen/converge/ledger/v1/ledger_pb.ts";
import { readAll } from "../../system/tasks/read-all.ts";
import { argumentBytes, type CliIo } from "../cli-io.ts";
import { defineCommand, type Grammar, type OptionsOf } from "../command.ts";
import { InputError, UsageError } from "../errors.ts";
import { readInput } from "../input.ts";
import { LineQueue, type ReadLine } from "../line-queue.ts";
import { notify, unlinkedText } from "../notices.ts";
import { collect, count, entryReference, metadataPair, serverOptions, wholeNumber } from "../options.ts";
import { printAnswer } from "../print.ts";
import { isCallError, type Session, withSession } from "../session.ts";
import { countText, escapePaths, escapeText } from "../text.ts";

const importHint = 'for JSON Lines of any shape, a JSON array or CSV, use "converge-ledger import"';

const grammar = {
  description: "add an entry to a context, and print its sequence and id",
  arguments: [
    ["<CTX>", "the context; it begins with its first entry"],
    ["[KEY]", "what kind of entry this is; with --json-lines, for lines that have no key"],
    ["[PAYLOAD]", "the content as text, or - to read it from standard input"],
  ],
  options: {
    "-i, --input <FILE>": "read the payload, or the lines, from a file, byte for byte; - is standard input",
    "--json-lines": "append one entry for each line of JSON; see docs/reference/cli.md",
    "--meta, --metadata <NAME=VALUE>": {
      help: "metadata; may be repeated",
      parse: metadataPair,
      default: {},
    },
    "--idempotency-key <ID>": "a second append with the same ID adds nothing, and prints the first entry",
    "--cause <CTX@SEQ>": { help: "an entry that led to this one; may be repeated", parse: collect },
    "--received-lamport <N>": {
      help: "the Lamport time of the event that caused this entry",
      parse: wholeNumber(limits.lamportMax),
    },
    "--min-copies <N>": { help: "fail unless at least N nodes have stored it", parse: count },
    ...serverOptions,
  },
  examples: `
Examples:
  converge-ledger append demo facts "hello"
  echo '{"a":1}' | converge-ledger append demo facts -
  converge-ledger append demo traces -i trace.bin --meta agent=planner --meta run=7
  converge-ledger append actions refund "order 7" --cause demo@1 --cause demo@2
  converge-ledger get demo --json | converge-ledger append copy --json-lines`,
} as const satisfies Grammar;

type AppendOptions = OptionsOf<typeof grammar>;

/** `append CTX KEY PAYLOAD`: adds one entry, or one for each line of JSON. */
export const appendCommand = defineCommand(grammar, async ({ io }, context, key, payload, options) => {
  if (options.jsonLines) {
    checkLinesFlags(payload, options);
    return await withSession(io, options, (session) => appendLines(session, context, key, options));
  }
  if (key === undefined) throw new UsageError("missing KEY: converge-ledger append CTX KEY PAYLOAD");
  const causes = (options.cause ?? []).map(entryReference);
  const bytes = await readPayload(io, payload, options.input);
  await withSession(io, options, async (session) => {
    const { client, signal } = session;
    const entry = {
      key,
      payload: bytes,
      metadata: options.metadata,
      idempotencyKey: options.idempotencyKey ?? "",
      receivedLamport: options.receivedLamport ?? 0n,
      causes,
    };
    const answer = await client.append(context, entry, { signal, minCopies: options.minCopies ?? 0 });
    await printAnswer(session, answer, ({ entry, duplicate }) => receiptText({ ...entry, duplicate }));
    // Whoever wants an empty payload says so with ""; a program that has failed leaves one by mistake.
    if (payload !== undefined) await tellOfFileName(session, payload);
    if (bytes.length === 0 && payload !== "") {
      const { input = "-" } = options;
      const source = input === "-" ? "standard input" : escapePaths(input);
      await notify(session, "empty", `${source} was empty, and so is the payload of this entry`);
    }
  });
});

/** Other programs take @FILE for the content of a file; here it is text. */
async function tellOfFileName(session: Session, payload: string): Promise<void> {
  if (!/^@./.test(payload) || !existsSync(payload.slice(1))) return;
  const said = `the text ${escapeText(payload)} was stored`;
  const remedy = `to store the content of the file, use --input ${escapePaths(payload.slice(1))}`;
  await notify(session, "file-name", `${said}; ${remedy}`);
}

/** Returns the payload's bytes as they are: nothing is stripped or converted. */
async function readPayload(
  io: CliIo,
  payload: string | undefined,
  input: string | undefined,
): Promise<Uint8Array> {
  if (payload !== undefined && input !== undefined)
    throw new UsageError("PAYLOAD and --input exclude each other");
  if (payload !== undefined && payload !== "-") return argumentBytes(payload, io.rawArguments);
  const path = input ?? payload;
  if (path === undefined)
    throw new UsageError('missing PAYLOAD: give it as text, as - or with --input FILE ("" is empty)');
  const bytes = await readAll(readInput(io, path), limits.payloadBytesMax);
  // The input may have no end, so its size is not known.
  if (bytes === undefined)
    throw (await import("../../core/validate.ts")).payloadTooLarge(`at least ${limits.payloadBytesMax + 1}`);
  return bytes;
}

/** Throws UsageError for what does not go with --json-lines. */
function checkLinesFlags(payload: string | undefined, options: AppendOptions): void {
  if (payload !== undefined && payload !== "-")
    throw new UsageError("--json-lines reads payloads from its lines");
  if (payload === "-" && (options.input ?? "-") !== "-")
    throw new UsageError("- and --input exclude each other");
  const { idempotencyKey, receivedLamport, metadata } = options;
  if (idempotencyKey !== undefined || receivedLamport !== undefined || Object.keys(metadata).length > 0) {
    throw new UsageError(
      "with --json-lines, metadata, idempotency keys and Lamport times belong into the lines",
    );
  }
  if (options.cause !== undefined)
    throw new UsageError('with --json-lines, causes belong into the lines, as "causes":["CTX@SEQ"]');
}

/**
 * Appends an entry for each line, in order, and prints a receipt for each. Lines that arrive while
 * a batch is on its way make the next batch: fast input travels in large ones, slow input at once.
 */
async function appendLines(
  session: Session,
  context: string,
  defaultKey: string | undefined,
  { input = "-", minCopies = 0 }: AppendOptions,
): Promise<void> {
  const queue = new LineQueue();
  const reading = readInto(queue, readInput(session.io, input), defaultKey);
  // Its failure is reported below, after the lines before it were sent.
  reading.catch(() => {});
  let appended = 0;
  let latest = 0;
  const mayBeUnsent = ({ contextId, sequence }: EntryReference): boolean =>
    contextId === context && sequence > latest;
  for (let batch = await queue.take(mayBeUnsent); batch.length > 0; batch = await queue.take(mayBeUnsent)) {
    latest = await sendBatch(session, context, minCopies, batch, appended);
    appended += batch.length;
  }
  const { skipped, unlinked } = await reading.catch((error: unknown) => {
    throw new Error(`${asError(error).message} (${entriesWere(appended)} appended before it)`, {
      cause: error,
    });
  });
  if (unlinked > 0) await notify(session, "unlinked", unlinkedText, { unlinked });
  if (skipped > 0) {
    const message = `erased entries and records of erasures are not copied: ${entriesWere(skipped)} skipped`;
    await notify(session, "skipped", message, { skipped });
  } else if (appended === 0)
    await notify(session, "empty", "the input has no lines, so nothing was appended");
}

/** Returns how many lines were skipped as erased entries or records of erasures, and how many lost their causes. */
async function readInto(
  queue: LineQueue,
  source: AsyncIterable<Uint8Array>,
  defaultKey: string | undefined,
): Promise<{ readonly skipped: number; readonly unlinked: number }> {
  const [{ parseEntryLine }, { readLines }] = await Promise.all([
    import("../../core/json-lines/entry-line.ts"),
    import("../../system/lines.ts"),
  ]);
  let skipped = 0;
  let unlinked = 0;
  let isFirst = true;
  try {
    // A line holds at most one entry in base64 with its other fields.
    for await (const { number, text } of readLines(source, limits.requestBytesMax)) {
      if (text.trim() === "") continue;
      try {
        const entry = parseEntryLine(text, defaultKey);
        if (entry?.isUnlinked === true) unlinked += 1;
        if (entry === undefined) skipped += 1;
        else await queue.push({ number, entry });
      } catch (error) {
        const remedy = error instanceof SyntaxError ? `; ${syntaxRemedy(text)}` : "";
        throw new Error(`line ${number}: ${asError(error).message}${remedy}`, { cause: error });
      }
      isFirst = false;
    }
  } catch (error) {
    if (!isFirst || error instanceof InputError) throw error;
    throw new Error(`${asError(error).message}; ${importHint}`, { cause: error });
  } finally {
    queue.end();
  }
  return { skipped, unlinked };
}

function syntaxRemedy(line: string): string {
  return line.includes("\r")
    ? "its lines end with carriage returns alone: save it with line feeds"
    : "write each entry as one JSON object on a line of its own";
}

/** Returns the sequence of the last entry. With `minCopies` 0, as many nodes must have the batch as the cluster requires. */
async function sendBatch(
  session: Session,
  contextId: string,
  minCopies: number,
  batch: readonly ReadLine[],
  appended: number,
): Promise<number> {
  const { client, io, json, schemas, signal } = session;
  const entries = batch.map(({ entry }) => entry);
  const answer = await client
    .appendBatch(contextId, entries, { signal, minCopies })
    .catch(async (error: unknown) => {
      const lines = `lines ${batch[0]?.number} to ${batch.at(-1)?.number}`;
      const { namesRefusedCause } = await import("../../core/json-lines/line-causes.ts");
      const failure = isCallError(error) ? session.readFailure(error) : {};
      const line = batch.find(({ entry }) => namesRefusedCause(entry.causes, failure))?.number;
      const notice = { notice: "batch-refused", lines, line, appendedBefore: appended };
      const because = line === undefined ? "" : `, because of a cause in line ${line}`;
      const text = `${lines} were not appended together${because}; ${entriesWere(appended)} appended before them`;
      await io.stderr.write(`${json ? JSON.stringify(notice) : text}\n`);
      throw error;
    });
  const lines = answer.receipts.map((receipt) => (json ? schemas.jsonLine(receipt) : receiptText(receipt)));
  await io.stdout.write(lines.join(""));
  return Number(answer.receipts.at(-1)?.sequence ?? 0n);
}

function receiptText({ sequence, id, duplicate }: Pick<Receipt, "sequence" | "id" | "duplicate">): string {
  return `${sequence} ${id}${duplicate ? " duplicate" : ""}\n`;
}

function entriesWere(count: number): string {
  return `${countText(count)} ${count === 1 ? "was" : "were"}`;
}
