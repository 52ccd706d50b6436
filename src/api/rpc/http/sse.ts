/**
 * A watch as server-sent events, for browsers and curl.
 * [Server-sent events](https://html.spec.whatwg.org/multipage/server-sent-events.html)
 *
 * @module
 */

import { refused } from "../../../core/reasons.ts";
import { Code, type ConnectError } from "@connectrpc/connect";
import { type Cursor, parseEventId, formatEventId } from "../../../core/cursor.ts";
import { LedgerError } from "../../../core/errors.ts";
import type { Metrics } from "../../../core/metrics.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { RetryInfoSchema } from "../../../gen/google/rpc/error_details_pb.ts";
import { getDefaults, type LedgerApi, type WatchRequest } from "../../../record/ledger/ledger-api.ts";
import type { WatchSink } from "../../../record/ledger/watcher.ts";
import { toConnectError } from "../connect-error.ts";
import { OpenWatch } from "../fast/direct-calls.ts";
import { patternAdvice } from "./context-pattern.ts";
import { EventStream } from "./event-stream.ts";
import { errorResponse } from "./fast-fetch.ts";
import { type Parameter, readQuery, unescaped, type SlipReports } from "./query.ts";
import { cursorEvent, entryEvents, proofEvents, readableEvents, resetEvent } from "./sse-events.ts";
import type { Pass } from "../../../record/access/pass.ts";

/** Headers of every event stream. */
export const eventStreamHeaders = {
  "content-type": "text/event-stream",
  "cache-control": "no-store",
  // Proxies such as nginx would collect the events otherwise.
  "x-accel-buffering": "no",
};
/** How long a client waits before it connects again. */
export const retryField = "retry: 1000\n\n";

export interface SseParts {
  readonly pass: Pass;
  readonly metrics: Metrics;
  readonly heartbeatMs: number;
  readonly slips: SlipReports;
}

/** Answers `GET /v1/contexts/{id}/watch`; `id` is as it stands in the path. Never rejects. */
export async function watchOverSse(parts: SseParts, request: Request, escapedId: string): Promise<Response> {
  const { pass, metrics } = parts;
  const { ledger } = pass;
  const watch = new OpenWatch({ pass, metrics, protocol: "sse", tell: (error) => endStream(stream, error) });
  const gone = (): void => watch.count("CANCELLED");
  const stream = new EventStream({ onRoom: () => watch.resume(), onGone: gone });
  request.signal.addEventListener("abort", gone);
  let onlyNew = false;
  let isReadable = false;
  let begun = Promise.resolve();
  // A client that asked for new entries only gets an id to come back with before there is one. Otherwise it would miss those
  // that are appended before its next connection.
  let hasId = false;
  let caughtUpAt: number | undefined;
  const sendFirstId = async (sequence: number): Promise<void> => {
    if (hasId) return;
    caughtUpAt = sequence;
    const id = await eventIdAt(ledger, unescaped("context_id", escapedId), sequence);
    if (hasId || caughtUpAt !== sequence) return;
    hasId = true;
    stream.write(cursorEvent(id, sequence));
  };
  const sink: Omit<WatchSink, "ended"> = {
    entries(span) {
      hasId = true;
      return stream.write(
        isReadable ? span.encoded("readable sse", readableEvents) : span.encoded("sse", entryEvents),
      );
    },
    proofItems(items) {
      if (items.some(({ kind }) => kind === "entry")) hasId = true;
      return stream.write(proofEvents(items));
    },
    heartbeat: (sequence) => stream.write(encodeUtf8(`: heartbeat ${sequence}\n\n`)),
    caughtUp(sequence) {
      stream.write(encodeUtf8(`: caught up ${sequence}\n\n`));
      // Everybody else asks again for what follows the same entry.
      if (onlyNew) begun = sendFirstId(sequence);
    },
    reset(sequence) {
      stream.write(resetEvent(sequence));
      if (caughtUpAt !== undefined) sendFirstId(sequence).catch(reportError);
    },
  };
  const { slips, values } = readQuery(request.url, parameters);
  const comments = slips.map(({ text }) => `: ${text}\n\n`);
  stream.write(encodeUtf8(retryField + comments.join("")));
  try {
    const asked = watchRequest(request, escapedId, parts.heartbeatMs);
    onlyNew = asked.from.sequence === "latest";
    isReadable = isSet("readable", values.get("readable") ?? "");
    if (isReadable && asked.proofs)
      throw refused("FLAG_INVALID", "readable=true and proofs=true exclude each other", {
        field: "readable",
        remedy: "leave one of them out",
      });
    if (await beginOrReset(watch, ledger, asked, sink)) watch.wake();
    // Not refused: the context may begin later, and an EventSource would not come back.
    const advice = await patternAdvice(ledger, asked.contextId);
    if (advice !== undefined) stream.write(encodeUtf8(`: * is not a wildcard here; ${advice}\n\n`));
  } catch (error) {
    const told = toConnectError(error);
    watch.end(told);
    return retryStream(request, told) ?? errorResponse(told);
  }
  // Who sees the connection open has an id, if there is nothing else to send.
  await begun;
  const headers = { ...eventStreamHeaders, ...parts.slips.headers("/v1/contexts/{id}/watch", slips) };
  return new Response(stream.body, { headers });
}

/**
 * For an EventSource whose request may be answered later, returns a stream that has ended and tells why in a comment. It connects
 * again after that, with the cursor that it has; after an answer with another status it never does.
 */
export function retryStream({ headers }: Request, error: ConnectError): Response | undefined {
  const mayPass = error.code === Code.Unavailable || error.findDetails(RetryInfoSchema).length > 0;
  if (!mayPass || headers.get("accept")?.includes("text/event-stream") !== true) return undefined;
  return new Response(retryField + commentText(error.rawMessage), { headers: eventStreamHeaders });
}

/** Ends an open stream, after a comment with the message of the error if there is one. */
export function endStream(stream: EventStream, error: ConnectError | undefined): void {
  if (error !== undefined) stream.write(encodeUtf8(commentText(error.rawMessage)));
  stream.end();
}

function commentText(text: string): string {
  return `: ${text.replace(/[\r\n]+/g, " ")}\n\n`;
}

/** Begins the watch; a cursor above the head is answered with a reset to the beginning, never with silence. */
async function beginOrReset(
  watch: OpenWatch,
  ledger: LedgerApi,
  asked: WatchRequest,
  sink: Omit<WatchSink, "ended">,
): Promise<boolean> {
  try {
    return await watch.begin(ledger, asked, sink);
  } catch (error) {
    if (!(error instanceof LedgerError) || error.facts.reason !== "SEQUENCE_ABOVE_HEAD") throw error;
    sink.reset(0);
    return await watch.begin(ledger, { ...asked, from: { sequence: 0 } }, sink);
  }
}

const parameters: readonly Parameter[] = [
  { name: "key" },
  {
    name: "from_sequence",
    aliases: ["after", "after_sequence", "resume_token"],
    guesses: [
      "from",
      "since",
      "sequence",
      "seq",
      "from_seq",
      "cursor",
      "offset",
      "position",
      "revision",
      "start",
    ],
  },
  // Where a page cannot set headers, its EventSource sends the id in the query.
  { name: "lastEventId", guesses: ["event_id"] },
  { name: "proofs" },
  { name: "readable" },
  { name: "ticket" },
];

/** Returns what an SSE request asks for. Throws INVALID_ARGUMENT. */
export function watchRequest(request: Request, escapedId: string, heartbeatMs: number): WatchRequest {
  const { values } = readQuery(request.url, parameters);
  const plain = (name: string): string => unescaped(name, values.get(name) ?? "");
  const value = (name: string): string => unescaped(name, (values.get(name) ?? "").replaceAll("+", " "));
  return {
    contextId: unescaped("context_id", escapedId),
    key: value("key"),
    from: cursorOf(request.headers.get("last-event-id") ?? "", plain),
    heartbeatMs,
    resets: true,
    proofs: isSet("proofs", value("proofs")),
  };
}

/** Returns where to begin: what the client has seen last counts before what it asked for at first. A `+` in it is of base64. */
function cursorOf(lastEventId: string, value: (name: string) => string): Cursor {
  if (lastEventId !== "") return parseEventId(lastEventId, "Last-Event-ID");
  const inQuery = value("lastEventId");
  if (inQuery !== "") return parseEventId(inQuery, "lastEventId");
  return parseEventId(value("from_sequence") || "0", "from_sequence");
}

/** Returns what a parameter that is `true` or `false` says; without a value it is not set. Throws INVALID_ARGUMENT. */
export function isSet(field: string, value: string): boolean {
  if (value === "true") return true;
  if (value === "false" || value === "") return false;
  throw refused("FLAG_INVALID", `${field} is neither true nor false`, {
    field,
    value: value.slice(0, 64),
    remedy: `set ${field}=true, or leave it out`,
  });
}

/** Returns the id of the event of an entry; the bare sequence, which is one too, if the entry cannot be read. */
async function eventIdAt(ledger: LedgerApi, contextId: string, sequence: number): Promise<string> {
  if (sequence === 0) return formatEventId(0, new Uint8Array(32));
  const asked = { ...getDefaults, contextId, afterSequence: BigInt(sequence - 1), limit: 1, anyCopy: true };
  const { entries } = await ledger.get(asked).catch(() => ({ entries: [] }));
  const [entry] = entries;
  return entry?.sequence === sequence ? formatEventId(sequence, entry.contentHash) : String(sequence);
}
