import { refused } from "../../../../core/reasons.ts";
import { encodeResumeToken, formatEventId, parseEventId, uint64Max } from "../../../../core/cursor.ts";
import { LedgerError, quote } from "../../../../core/errors.ts";
import { hex } from "../../../../core/hex.ts";
import { limits } from "../../../../core/limits.ts";
import { contentType } from "../../../../core/readable-payload.ts";
import { formatPageToken, parsePageToken } from "../../../../core/recent-position.ts";
import { sequenceBefore } from "../../../../core/sequence-before.ts";
import { decodeStored, decodeUnerased } from "../../../../record/ledger/data-loss.ts";
import { type ContextInfo, getDefaults, type GetRequest } from "../../../../record/ledger/ledger-api.ts";
import type { GetResult } from "../../../../record/ledger/reader.ts";
import type { StoredEntry } from "../../../../record/ledger/store-port.ts";
import { listedPrefix, refusePattern } from "../context-pattern.ts";
import { timeText } from "../../../../core/json-lines/readable-line.ts";
import { entryJson, isKnown, jsonAnswer, jsonHeaders } from "./answers.ts";
import { acceptsLines, prefixParameter, type QueryParameter, upTo } from "./parameters.ts";
import { OutgoingAnswer, streamOf, TakenBody } from "../../large/in-pieces.ts";
import { checkReadable, encoded, joined, used } from "../../large/large-message.ts";
import type { Asked } from "./route.ts";
import { timeOf } from "./selection-parameters.ts";

const pageEntries = 100;
const pageEntriesMax = 1000;
/** Entries of one page are cut here, so that an answer is made quickly. */
const pageBytes = 2 * 1024 * 1024;

/** What `GET /v1/contexts/{context}/entries` can be asked. */
export const entriesParameters: readonly QueryParameter[] = [
  {
    name: "last",
    schema: upTo(pageEntriesMax),
    guesses: ["tail", "newest"],
    description: "the last N entries, in order",
  },
  {
    name: "after",
    guesses: ["from", "from_sequence", "after_sequence", "start", "offset", "cursor"],
    description: "only entries after this sequence, or after the id of an event",
  },
  {
    name: "before",
    schema: upTo(limits.sequenceMax),
    guesses: ["before_sequence", "until", "to", "end"],
    description: "only entries before this sequence",
  },
  {
    name: "since",
    guesses: ["time", "from_time", "start_time"],
    description:
      "only entries appended since a time: 30m, 1h or 2d ago, or a time like 2026-12-24T18:30, in UTC unless it names an offset",
  },
  { name: "key", description: "only entries with this key" },
  {
    name: "limit",
    schema: upTo(pageEntriesMax, pageEntries),
    guesses: ["n", "count", "size", "per_page", "max"],
    description: "at most this many entries on a page",
  },
  {
    name: "order",
    schema: { type: "string", enum: ["asc", "desc"] },
    guesses: ["sort", "newest_first", "reverse"],
    description: "desc: the newest first",
  },
];

type Range = Required<
  Omit<GetRequest, "maxBytes" | "hold" | "anyCopy" | "knownSequence" | "isCheck" | "holder">
>;

/** Answers a page of entries, or, to clients that accept them, a line for each entry that was asked for. */
export async function readEntries(read: Asked): Promise<Response> {
  const { query, request } = read;
  await refusePattern(read.ledger, read.contextId);
  const last = query.number("last");
  const limit = last ?? query.number("limit");
  const range: Range = {
    contextId: read.contextId,
    key: query.text("key") ?? "",
    minSequence: 0n,
    ...(await startOf(read)),
    beforeSequence: BigInt(query.text("before") ?? 0),
    newestFirst: last !== undefined || query.text("order") === "desc",
    limit: limit ?? pageEntries,
  };
  const isTurned = last !== undefined && query.text("order") !== "desc";
  if (!acceptsLines(request)) return await answerPage(read, range, isTurned);
  return await answerLines(read, { ...range, limit: limit ?? 0 }, isTurned);
}

/** Returns where to begin: after a sequence, after an entry that is named with its hash, as `next` does, or at a time; the later counts. */
async function startOf(read: Asked): Promise<Pick<Range, "afterSequence" | "resumeToken">> {
  const after = read.query.text("after");
  const noToken = new Uint8Array(0);
  const { sequence, beyond, hashPrefix } = parseEventId(after ?? "0", "after");
  const sinceNs = timeOf(read.query, "since");
  const beforeTime = sinceNs === undefined ? 0n : await sequenceAt(read, sinceNs);
  if (beyond === undefined && sequence !== "latest" && beforeTime > sequence)
    return { afterSequence: beforeTime, resumeToken: noToken };
  if (typeof sequence === "number" && hashPrefix !== undefined)
    return { afterSequence: 0n, resumeToken: encodeResumeToken(sequence, hashPrefix) };
  const afterSequence = beyond ?? (sequence === "latest" ? uint64Max : BigInt(sequence));
  return { afterSequence, resumeToken: noToken };
}

/** Returns the newest sequence before a time. */
async function sequenceAt({ ledger, contextId, request }: Asked, timeNs: bigint): Promise<bigint> {
  const search = sequenceBefore(timeNs);
  let step = search.next();
  while (step.done !== true) {
    const newest = { contextId, beforeSequence: step.value, newestFirst: true, limit: 1, maxBytes: 1 };
    const [entry] = (await ledger.get({ ...getDefaults, ...newest }, request.signal)).entries;
    const appendedAtNs = entry === undefined ? 0n : decodeStored(entry).appendedAtNs;
    step = search.next(entry && { sequence: BigInt(entry.sequence), appendedAtNs });
  }
  return step.value;
}

async function answerPage(read: Asked, range: Range, isTurned: boolean): Promise<Response> {
  using outgoing = new OutgoingAnswer(read.answers);
  const page = await readPage(read, range, outgoing);
  const next = nextPath(read, range, page);
  const entries = isTurned ? page.entries.toReversed() : page.entries;
  const end = `],"latest":${page.latestSequence}${next === undefined ? "" : `,"next":${JSON.stringify(next)}`}}\n`;
  const headers = jsonHeaders(next);
  const texts = pageTexts(entries, end);
  if (outgoing.isLarge)
    return new Response(streamOf(new TakenBody(encoded(joined(texts)), outgoing)), { headers });
  return new Response([...texts].join(""), { headers });
}

function* pageTexts(entries: readonly StoredEntry[], end: string): Generator<string, void> {
  yield '{"entries":[';
  for (const [index, entry] of entries.entries()) yield `${index === 0 ? "\n" : ",\n"}${entryJson(entry)}`;
  yield `${entries.length === 0 ? "" : "\n"}${end}`;
}

async function readPage(read: Asked, range: Range, outgoing: OutgoingAnswer): Promise<GetResult> {
  const hold = (bytes: number): void => outgoing.add(bytes);
  const page = await read.ledger.get({ ...range, maxBytes: pageBytes, hold }, read.request.signal);
  outgoing.take(page.entries);
  await checkReadable(page.entries);
  return page;
}

/** Returns the path of the next page in the direction of reading; undefined if there is none. */
function nextPath(
  { path, query }: Asked,
  { limit, afterSequence, newestFirst, resumeToken }: Range,
  { entries, more, latestSequence }: GetResult,
): string | undefined {
  const last = entries.at(-1);
  if (last === undefined || (!more && entries.length < limit)) return undefined;
  if (newestFirst ? last.sequence <= Number(afterSequence) + 1 : last.sequence >= latestSequence)
    return undefined;
  const from = newestFirst
    ? `before=${last.sequence}`
    : `after=${formatEventId(last.sequence, last.contentHash)}`;
  // What is "1h ago" moves on while pages are read: they begin where the first one did.
  const isTimed = query.text("since") !== undefined && resumeToken.length === 0;
  const kept = entriesParameters.flatMap(({ name }) => {
    if (name === "since" || name === (newestFirst ? "before" : "after")) return [];
    const value = name === "after" && isTimed ? String(afterSequence) : query.text(name);
    return value === undefined ? [] : [`${name}=${encodeURIComponent(value)}`];
  });
  return `${path}?${[...kept, from].join("&")}`;
}

/** Answers one line for each entry up to the newest there is now, however many: page by page, as the client takes them. */
async function answerLines(read: Asked, range: Range, isTurned: boolean): Promise<Response> {
  using outgoing = new OutgoingAnswer(read.answers);
  const inOrder = isTurned ? { ...range, ...(await startOfLast(read, range)), newestFirst: false } : range;
  const first = await readPage(read, pageRange(inOrder), outgoing);
  const through = BigInt(first.latestSequence) + 1n;
  const bounded = inOrder.beforeSequence === 0n ? { ...inOrder, beforeSequence: through } : inOrder;
  const pieces = linePieces(read, bounded, first, outgoing);
  return new Response(streamOf(new TakenBody(pieces, outgoing)), {
    headers: {
      "content-type": "application/x-ndjson",
      "cache-control": "no-store",
      "x-accel-buffering": "no",
    },
  });
}

async function* linePieces(
  read: Asked,
  range: Range,
  first: GetResult,
  outgoing: OutgoingAnswer,
): AsyncGenerator<Uint8Array, void> {
  let left = range.limit || Number.POSITIVE_INFINITY;
  for (let page = first; ;) {
    const last = page.entries.at(-1);
    if (last === undefined) return;
    yield* encoded(joined(page.entries.values().map((entry) => `${entryJson(entry)}\n`)));
    left -= page.entries.length;
    if (left <= 0) return;
    outgoing.clear();
    const resumeToken = encodeResumeToken(last.sequence, last.contentHash);
    const next = range.newestFirst ? { beforeSequence: BigInt(last.sequence) } : { resumeToken };
    page = await readPage(read, pageRange({ ...range, ...next, limit: left }), outgoing);
    // Throws if the page is of another history than the entries before it.
    if (range.newestFirst)
      await read.ledger.get({ ...range, resumeToken, beforeSequence: 1n, limit: 1, maxBytes: 1 });
  }
}

function pageRange(range: Range): Range {
  return { ...range, limit: range.limit === 0 ? pageEntriesMax : Math.min(range.limit, pageEntriesMax) };
}

/** Finds where the last entries begin. */
async function startOfLast(read: Asked, range: Range): Promise<Pick<Range, "afterSequence" | "resumeToken">> {
  let { beforeSequence } = range;
  for (let left = range.limit; left > 0;) {
    const { entries, more } = await read.ledger.get({
      ...range,
      beforeSequence,
      limit: left,
      maxBytes: pageBytes,
    });
    const last = entries.at(-1);
    if (last !== undefined) beforeSequence = BigInt(last.sequence);
    if (last === undefined || !more) break;
    left -= entries.length;
  }
  if (beforeSequence === range.beforeSequence) return range;
  return { afterSequence: beforeSequence - 1n, resumeToken: new Uint8Array(0) };
}

/**
 * Answers the payload of one entry as it was stored. It may be a page or a script that somebody else wrote: browsers show it in an
 * origin of its own, where it runs nothing.
 */
export async function readPayloadOf({
  ledger,
  answers,
  request,
  contextId,
  sequence,
}: Asked): Promise<Response> {
  await refusePattern(ledger, contextId);
  using outgoing = new OutgoingAnswer(answers);
  const hold = (bytes: number): void => outgoing.add(bytes);
  const asked = {
    ...getDefaults,
    contextId,
    afterSequence: BigInt(sequence) - 1n,
    limit: 1,
    maxBytes: 1,
    hold,
  };
  const { entries, latestSequence } = await ledger.get(asked, request.signal);
  outgoing.take(entries);
  const [stored] = entries;
  if (stored?.sequence !== sequence)
    throw refused("ENTRY_UNKNOWN", `the context has no entry ${sequence}: its newest is ${latestSequence}`, {
      field: "sequence",
      value: sequence,
      limit: latestSequence,
    });
  const { payload, metadata } = decodeUnerased(stored);
  const etag = `"${hex(stored.contentHash)}"`;
  // A context that is deleted with its data directory, or restored, can have another entry here.
  const caching = { etag, "cache-control": "no-cache" };
  if (isKnown(request, etag)) return new Response(null, { status: 304, headers: caching });
  const headers = {
    ...caching,
    "content-type": contentType(payload, metadata),
    "content-security-policy": "sandbox; default-src 'none'; style-src 'unsafe-inline'; img-src data:",
    "x-content-type-options": "nosniff",
  };
  if (outgoing.isLarge) return new Response(streamOf(new TakenBody(used(payload), outgoing)), { headers });
  return new Response(payload as Uint8Array<ArrayBuffer>, { headers });
}

/** What `GET /v1/contexts` can be asked. */
export const contextsParameters: readonly QueryParameter[] = [
  prefixParameter,
  {
    name: "after",
    guesses: ["start_after", "from", "cursor"],
    description: "only contexts after this id, in byte order; with order=recent, the value that `next` has",
  },
  {
    name: "order",
    schema: { type: "string", enum: ["id", "recent"] },
    guesses: ["sort", "sort_by", "order_by", "recent"],
    description: "by id, which is the default, or by last change with the newest first",
  },
  {
    name: "limit",
    schema: upTo(limits.listContextsMax, limits.listContextsDefault),
    guesses: ["n", "count", "size", "per_page", "max"],
    description: "at most this many contexts on a page",
  },
];

export async function listContexts(asked: Asked): Promise<Response> {
  const { ledger, query } = asked;
  const prefix = await listedPrefix(ledger, query.text("prefix") ?? "");
  const limit = query.number("limit") ?? limits.listContextsDefault;
  const page = await listPage(asked, prefix, limit);
  const values = { prefix, order: query.text("order") ?? "", limit: String(limit), after: page.after };
  const next = Object.entries(values).flatMap(([name, value]) =>
    value === "" ? [] : [`${name}=${encodeURIComponent(value)}`],
  );
  const body = {
    contexts: page.contexts.map(describe),
    ...(page.after === "" ? {} : { next: `/v1/contexts?${next.join("&")}` }),
    ...(page.unanswered === undefined || page.unanswered.length === 0 ? {} : { unanswered: page.unanswered }),
  };
  return jsonAnswer(body);
}

interface ListedPage {
  readonly contexts: readonly ContextInfo[];
  readonly unanswered?: readonly string[];
  /** The parameter `after` of the next page; empty on the last page. */
  readonly after: string;
}

async function listPage({ ledger, query }: Asked, prefix: string, limit: number): Promise<ListedPage> {
  const after = query.text("after") ?? "";
  if (query.text("order") === "recent") {
    const page = await ledger.listRecent({ prefix, before: parsePageToken(after, "after"), limit });
    return { ...page, after: formatPageToken(page.next) };
  }
  const page = await ledger.list({ prefix, startAfter: after, limit });
  return { ...page, after: (page.more ? page.contexts.at(-1)?.contextId : undefined) ?? "" };
}

export async function describeContext({ ledger, contextId }: Asked): Promise<Response> {
  try {
    return jsonAnswer(describe(await ledger.describe(contextId)));
  } catch (error) {
    const [, entries] = /^(.+\/entries)\/[^/]*$/.exec(contextId) ?? [];
    if (entries === undefined || !(error instanceof LedgerError)) throw error;
    // Ids may have slashes, so this may be a context too; most likely an entry was meant.
    const remedy = `an entry has its sequence there, such as ${entries}/1; the newest is at ${entries}?last=1`;
    throw new LedgerError(error.code, `nothing is at ${quote(contextId)}`, { ...error.facts, remedy });
  }
}

function describe({ contextId, head }: ContextInfo): Readonly<Record<string, string | number>> {
  return {
    context: contextId,
    latest: head.latest,
    bytes: head.bytes,
    created: timeText(head.createdAtNs),
    changed: timeText(head.appendedAtNs),
  };
}
