/**
 * Logs as static files, for caches and for auditors that have nothing but HTTP: checkpoint, keys, tiles and entry
 * bundles of every context and of the log of logs.
 * [C2SP tlog-tiles](https://c2sp.org/tlog-tiles)
 *
 * @module
 */

import { refused } from "../../../core/reasons.ts";
import { LedgerError, quote } from "../../../core/errors.ts";
import { parseContextOrigin, parseLogSegment, parseNodeOrigin } from "../../../core/tlog/origin.ts";
import { parseTilePath } from "../../../core/tlog/tile-path.ts";
import { checkContextId } from "../../../core/validate.ts";
import type { Integrity, LogName } from "../../../record/proofs/integrity.ts";
import { toConnectError } from "../connect-error.ts";
import { errorResponse } from "./fast-fetch.ts";
import { isKnown } from "./rest/answers.ts";

/** What is served at one path. */
interface Resource {
  readonly body: string | Uint8Array<ArrayBuffer>;
  readonly type: string;
  readonly caching: string;
  /** Of the log it is of, if it says so. */
  readonly origin?: string;
}

/** One generation of a log. */
interface AskedLog {
  readonly log: LogName;
  readonly generation: number;
}

const logPath = /^\/tlog\/(node(?:@[^/]*)?|contexts\/[^/]+)\/(checkpoint|vkey|tile\/.*)$/;
const text = "text/plain; charset=utf-8";
const binary = "application/octet-stream";
/** Of what changes: long enough to take the load of many readers, too short to be taken for a log that stands still. */
const changing = "max-age=2";
const immutable = "max-age=31536000, immutable";

/** Answers a GET of something below `/tlog/` by its raw path; undefined if there can be no such thing. Never rejects. */
export async function serveTlog(
  integrity: Integrity,
  request: Request,
  path: string,
): Promise<Response | undefined> {
  const [, named = "", name] = logPath.exec(path) ?? [];
  if (name === undefined) return undefined;
  try {
    return answer(request, await ofGeneration(integrity, logOf(named), name));
  } catch (error) {
    const told = errorResponse(toConnectError(error));
    const isGone =
      error instanceof LedgerError && ["GENERATION_GONE", "ENTRY_ERASED"].includes(error.facts.reason);
    const response = isGone ? new Response(told.body, { status: 410, headers: told.headers }) : told;
    // Without a word about it a 404 may be cached, and the next checkpoint may need what is at that path.
    response.headers.set("cache-control", "no-store");
    return response;
  }
}

/** Returns what a log has in one generation. Throws NOT_FOUND unless it is in that one. */
async function ofGeneration(integrity: Integrity, asked: AskedLog, name: string): Promise<Resource> {
  const { log } = asked;
  const [read] = await Promise.allSettled([resourceOf(integrity, log, name)]);
  if (read.status === "rejected" && isInvalid(read.reason)) throw read.reason;
  // Looked at afterwards: what was read before a new generation began is of the old one.
  const told = read.status === "fulfilled" ? read.value.origin : undefined;
  checkGeneration(asked, told ?? (await integrity.verifierKeys(log)).origin);
  if (read.status === "rejected") throw read.reason;
  return read.value;
}

async function resourceOf(integrity: Integrity, log: LogName, name: string): Promise<Resource> {
  if (name === "checkpoint") {
    const { note, origin } = await integrity.checkpoint(log);
    return { body: note, type: text, caching: changing, origin };
  }
  if (name === "vkey") {
    const { keys, origin } = await integrity.verifierKeys(log);
    return { body: keys.map((key) => `${key}\n`).join(""), type: text, caching: changing, origin };
  }
  const tile = parseTilePath(name);
  if (tile === undefined)
    throw refused("TILE_PATH_INVALID", `${quote(name)} is not the path of a tile`, {
      field: "tile",
      value: name.slice(0, 64),
    });
  const { bytes } = await (tile.kind === "entries"
    ? integrity.entryBundle(log, tile)
    : integrity.tile(log, tile));
  return { body: Uint8Array.from(bytes), type: binary, caching: immutable };
}

function isInvalid(error: unknown): boolean {
  return error instanceof LedgerError && error.code === "INVALID_ARGUMENT";
}

/** Throws NOT_FOUND unless a log, whose origin is this, is in the generation that was asked for. */
function checkGeneration({ log, generation }: AskedLog, origin: string): void {
  const parsed = log.kind === "node" ? parseNodeOrigin(origin) : parseContextOrigin(origin);
  const now = parsed?.generation ?? 1;
  const name = log.kind === "node" ? "the log of logs" : `context ${quote(log.contextId)}`;
  if (generation > now)
    throw refused("GENERATION_NOT_FOUND", `${name} has no generation ${generation}`, {
      field: "generation",
      value: generation,
      limit: now,
    });
  if (generation < now) throw generationGone(name, generation, now);
}

/** Returns the log that the part of a path names behind `/tlog/`. Throws LedgerError. */
function logOf(named: string): AskedLog {
  const [folder = "", segment] = named.split("/");
  if (segment === undefined) {
    const node = parseNodeOrigin(folder);
    if (node === undefined) throw segmentInvalid(folder);
    return { log: { kind: "node" }, generation: node.generation };
  }
  const parsed = parseLogSegment(segment);
  if (parsed === undefined) throw segmentInvalid(segment);
  const { contextId, generation } = parsed;
  checkContextId(contextId);
  return { log: { kind: "context", contextId }, generation };
}

/** Answers with a resource, or with 304 if the client has it. */
function answer(request: Request, { body, type, caching }: Resource): Response {
  const etag = `"${Bun.hash(body).toString(16)}"`;
  const headers = { etag, "cache-control": caching };
  if (isKnown(request, etag)) return new Response(null, { status: 304, headers });
  // Said here, because otherwise the answer to HEAD would be given the length of its own, empty body.
  const length = String(Buffer.byteLength(body));
  return new Response(body, { headers: { ...headers, "content-type": type, "content-length": length } });
}

function segmentInvalid(segment: string): LedgerError {
  return refused("LOG_SEGMENT_INVALID", `${quote(segment)} does not name a log`, {
    field: "context_id",
    value: segment.slice(0, 64),
  });
}

/** What was signed in an earlier generation stays valid, and is not kept here any more. */
function generationGone(log: string, generation: number, now: number): LedgerError {
  const text = `entries of generation ${generation} of ${log} were superseded`;
  return refused("GENERATION_GONE", text, {
    field: "generation",
    value: generation,
    limit: now,
    remedy: `follow generation ${now}`,
  });
}
