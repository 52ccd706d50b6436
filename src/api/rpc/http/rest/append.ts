import { refused } from "../../../../core/reasons.ts";
import { asError, LedgerError, quote } from "../../../../core/errors.ts";
import { hex } from "../../../../core/hex.ts";
import { limits } from "../../../../core/limits.ts";
import { isJsonText, isJsonType, typeName, utf8Of } from "../../../../core/readable-payload.ts";
import { textIfUtf8 } from "../../../../core/utf8.ts";
import {
  type AppendInput,
  checkAppend,
  type CheckedInput,
  payloadTooLarge,
} from "../../../../core/validate.ts";
import { type EntryLine, parseEntryLine } from "../../../../core/json-lines/entry-line.ts";
import { namesRefusedCause } from "../../../../core/json-lines/line-causes.ts";
import { readLines } from "../../../../system/lines.ts";
import type { Receipt } from "../../../../record/ledger/append-unit.ts";
import type { ByteAccount } from "../../byte-budget.ts";
import { nextTurn } from "../../../../system/tasks/next-turn.ts";
import { allOf, announcedLength } from "../received-body.ts";
import { readableLamport, timeText } from "../../../../core/json-lines/readable-line.ts";
import { jsonAnswer, PartlyDone } from "./answers.ts";
import { afterBoth, type AppendOrder, orderParameters, requestOrder } from "./append-order.ts";
import { metadataPrefix, type QueryParameter, wrongParameter } from "./parameters.ts";
import type { Asked } from "./route.ts";

export const appendParameters: readonly QueryParameter[] = [
  {
    name: "key",
    schema: { type: "string", maxLength: limits.keyBytesMax },
    guesses: ["kind", "type", "topic", "name"],
    description: "what kind of entry this is, such as facts; needed unless the body has lines with keys",
  },
  ...orderParameters,
];

const idempotencyHeader = "idempotency-key";
export const metadataHeader = "ledger-meta-";

/** Appends the body of a request as one entry, as it is. */
export async function appendEntry(append: Asked): Promise<Response> {
  const { ledger, bodies, budget, request, contextId, path, query } = append;
  const key = query.text("key");
  if (key === undefined || key === "") throw refused("KEY_MISSING", "key is missing", { field: "key" });
  const order = requestOrder(append);
  const { bytes, rest } = await bodies.read(
    request,
    announcedLength(request),
    limits.payloadBytesMax,
    append.holder,
  );
  rest?.releaseLock();
  if (rest !== undefined && bytes.length <= limits.payloadBytesMax) throw budget.exceeded();
  if (bytes.length > limits.payloadBytesMax)
    throw payloadTooLarge(announcedLength(request) ?? `at least ${bytes.length}`);
  const type = storedType(request.headers.get("content-type"), bytes);
  const input = {
    key,
    payload: bytes,
    metadata: [...(type === undefined ? [] : [[typeName, type] as const]), ...requestMetadata(append)],
    ...order,
    idempotencyKey: textOf(request.headers.get(idempotencyHeader) ?? ""),
  };
  const appended = await ledger.append(contextId, input, { minCopies: 0, salt: true });
  return new Response(`${receiptJson(appended)}\n`, {
    status: appended.duplicate ? 200 : 201,
    headers: { "content-type": "application/json", location: `${path}/${appended.sequence}` },
  });
}

/** Returns what is told of an entry that was appended. */
function receiptJson({ sequence, appendedAtNs, id, contentHash, lamport, duplicate }: Receipt): string {
  const repeated = duplicate ? ',"duplicate":true' : "";
  return `{"sequence":${sequence},"time":"${timeText(appendedAtNs)}","id":${JSON.stringify(id)},"hash":"${hex(contentHash)}","lamport":${JSON.stringify(readableLamport(lamport))}${repeated}}`;
}

/** Returns the metadata of the query and the headers, whose names are in lower case. Throws if the two contradict each other. */
function requestMetadata({ request, query }: Asked): ReadonlyMap<string, string> {
  const metadata = new Map(query.metadata);
  request.headers.forEach((headerValue, header) => {
    if (!header.startsWith(metadataHeader)) return;
    const [name, value] = [header.slice(metadataHeader.length), textOf(headerValue)];
    const inQuery = metadata.get(name) ?? value;
    if (inQuery !== value)
      throw wrongParameter(
        metadataPrefix + name,
        inQuery,
        `differs from the header ${header}`,
        "give it once",
      );
    metadata.set(name, value);
  });
  return metadata;
}

/** Returns the text of a header, whose characters are bytes: mostly of UTF-8. */
export function textOf(header: string): string {
  if (/^[\x20-\x7e]*$/.test(header)) return header;
  return textIfUtf8(Buffer.from(header, "latin1")) ?? header;
}

/** Returns the type to keep with a payload; undefined where none was meant. Throws if the payload is not what it says. */
function storedType(type: string | null, payload: Uint8Array): string | undefined {
  // What curl sends unless it is told another one.
  if (type === null || /^application\/x-www-form-urlencoded$/i.test(type)) return undefined;
  if (/^multipart\//i.test(type))
    throw refused("CONTENT_TYPE_WRONG", `an entry is not a form: ${quote(type)}`, {
      field: "content-type",
      value: type.slice(0, 64),
      remedy: "send the file itself as the body, as curl does with --data-binary @FILE",
    });
  if (isJsonType(type) && !isJsonText(utf8Of(payload) ?? ""))
    throw refused("PAYLOAD_MALFORMED", `the body is not JSON in UTF-8, as its content-type says`, {
      field: "payload",
      value: type.slice(0, 64),
    });
  return type;
}

/**
 * Appends an entry for each line of a request, in batches of as many as one may have: each batch as a whole or not at all. So
 * a request that fits in one is appended as a whole or not at all.
 */
export async function appendLines(append: Asked): Promise<Response> {
  const { ledger, budget, request, contextId, query } = append;
  const key = query.text("key");
  const idempotencyKey = textOf(request.headers.get(idempotencyHeader) ?? "");
  const metadata = requestMetadata(append);
  const order = requestOrder(append);
  let skipped = 0;
  let unlinked = 0;
  using account = budget.open();
  using unfinished = budget.open();
  const reader = request.body?.getReader();
  const sent = { appended: 0, duplicates: 0, first: 0, last: 0 };
  let batch: CheckedInput[] = [];
  let numbers: number[] = [];
  let bytes = 0;
  let causes = 0;
  /** The line that is read, or with which the batch that is sent begins. */
  let line = 1;
  let batchLine = 1;
  const send = async (): Promise<void> => {
    const following = line;
    line = batchLine;
    const receipts = await ledger
      .appendBatch(contextId, batch, { minCopies: 0, salt: true })
      .catch((error: unknown) => {
        if (error instanceof LedgerError)
          line = numbers[batch.findIndex((input) => namesRefusedCause(input.causes, error.facts))] ?? line;
        throw error;
      });
    sent.appended += receipts.length;
    sent.duplicates += receipts.filter(({ duplicate }) => duplicate).length;
    sent.first ||= receipts[0]?.sequence ?? 0;
    sent.last = receipts.at(-1)?.sequence ?? sent.last;
    batch = [];
    numbers = [];
    bytes = causes = 0;
    batchLine = line = following;
  };
  const add = async (input: CheckedInput, number: number): Promise<void> => {
    const named = input.causes?.length ?? 0;
    const isFull = bytes + input.bytes > limits.batchBytesMax || causes + named > limits.batchCausesMax;
    if (isFull || batch.length >= limits.batchEntriesMax) await send();
    batch.push(input);
    numbers.push(number);
    causes += named;
    bytes += input.bytes;
    account.set(bytes);
  };
  try {
    const body = allOf({ bytes: new Uint8Array(0), rest: reader });
    for await (const { number, text } of linesOf(body, unfinished)) {
      if (text.trim() !== "") {
        const input = parsed(text, key, metadata, order, idempotencyKey && `${idempotencyKey}/${number}`);
        if (input?.isUnlinked === true) unlinked += 1;
        if (input === undefined) skipped += 1;
        else await add(checkAppend(input), number);
      }
      line = number + 1;
    }
    if (batch.length > 0) await send();
  } catch (error) {
    throw new PartlyDone(error, { line, appended: sent.appended });
  } finally {
    reader?.releaseLock();
  }
  const counts = { ...sent, ...(skipped > 0 && { skipped }), ...(unlinked > 0 && { unlinked }) };
  return jsonAnswer(counts, sent.appended > sent.duplicates ? 201 : 200);
}

/**
 * Yields the lines of a body, and counts what has come of the next one. Throws INVALID_ARGUMENT if it has none, in whatever
 * encoding.
 */
async function* linesOf(
  body: AsyncIterable<Uint8Array>,
  unfinished: ByteAccount,
): ReturnType<typeof readLines> {
  try {
    for await (const line of readLines(counted(body, unfinished), limits.requestBytesMax)) {
      unfinished.set(0);
      // Lines without entries never wait for anything else.
      if (line.number % limits.batchEntriesMax === 0) await nextTurn();
      yield line;
    }
  } catch (error) {
    throw error instanceof LedgerError ? error : malformed(error);
  }
}

async function* counted(pieces: AsyncIterable<Uint8Array>, account: ByteAccount): AsyncGenerator<Uint8Array> {
  for await (const piece of pieces) {
    account.add(piece.length);
    yield piece;
  }
}

/** Returns the entry of a line; its own key, metadata and idempotency key count before those of the request. */
function parsed(
  text: string,
  key: string | undefined,
  metadata: ReadonlyMap<string, string>,
  order: AppendOrder,
  idempotencyKey: string,
): (AppendInput & Pick<EntryLine, "isUnlinked">) | undefined {
  try {
    const entry = parseEntryLine(text, key);
    if (entry === undefined) return undefined;
    return {
      ...entry,
      ...afterBoth(entry, order),
      metadata: [...metadata, ...Object.entries(entry.metadata)],
      idempotencyKey: entry.idempotencyKey || idempotencyKey,
    };
  } catch (error) {
    throw error instanceof LedgerError ? error : malformed(error);
  }
}

function malformed(cause: unknown): LedgerError {
  const remedy =
    'write each entry as one JSON object on a line of its own, such as {"key":"facts","text":"hello"}';
  return refused("LINE_MALFORMED", asError(cause).message, { field: "entries", remedy }, { cause });
}

/**
 * Refuses to write for web pages of other origins. Browsers send a request with a plain body for any page without asking the
 * server first, and tell where it comes from: in Sec-Fetch-Site, or older ones in Origin alone.
 */
export function refuseForeignPage({ headers }: Request, allowed: readonly string[]): void {
  const site = headers.get("sec-fetch-site");
  const origin = headers.get("origin");
  if (site === "same-origin" || site === "none" || (site === null && origin === null)) return;
  if (origin !== null && (allowed.includes("*") || allowed.includes(origin))) return;
  if (site === null && origin !== null && URL.parse(origin)?.host === headers.get("host")) return;
  throw refused("ORIGIN_NOT_ALLOWED", `pages of ${quote(origin ?? "another site")} may not write here`, {
    field: "origin",
    ...(origin === null ? {} : { value: origin.slice(0, 64) }),
  });
}
