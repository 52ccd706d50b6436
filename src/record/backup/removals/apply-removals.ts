/**
 * Repeats the removals of a newer source in a restored store, with records like those of a server.
 *
 * @module
 */

import { readIssued } from "../../access/records.ts";
import { authorMetadataName, type Entry, sortMetadata } from "../../../core/entry.ts";
import { entryOf } from "../../../core/erasure.ts";
import type { Hasher } from "../../../core/hasher.ts";
import { accessContextId, isNeverErased } from "../../../core/own-contexts.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { pagesOf } from "../../damage/stored-rows.ts";
import { carryOutOffline } from "../../erasure/carry-out-offline.ts";
import type { Head, Store } from "../../ledger/store-port.ts";
import type { Progress } from "../backup-ports.ts";
import { ContextErasures } from "./context-erasures.ts";
import { RecordAppender, type RecordContents } from "./record-appender.ts";
import { revocationIn, revokedKey } from "./removal-finder.ts";
import type { RemovalSource, RevokedToken } from "./removal.ts";

export interface AppliedRemovals {
  readonly source: string;
  /** RFC 3339. */
  readonly knownUntil: string;
  readonly erasedEntries: number;
  readonly revocations: number;
  /** The first damaged parts of the source. */
  readonly unreadable: readonly string[];
}

const unreadableMax = 20;

/** Adds nothing that the store has already, so it can be repeated. Writes only after the whole source was read. */
export async function applyRemovals(
  source: Pick<RemovalSource, "name" | "knownUntilMs" | "removals">,
  store: Store,
  hasher: Hasher,
  progress: Progress,
): Promise<AppliedRemovals> {
  const contexts = new Map<string, ContextErasures>();
  const revoked: RevokedToken[] = [];
  const unreadable: string[] = [];
  let compared = 0;
  for await (const removal of source.removals) {
    if (removal.kind === "revoked") revoked.push(removal);
    else if (removal.kind === "unreadable") {
      if (unreadable.length < unreadableMax) unreadable.push(removal.problem);
    } else if (!isNeverErased(removal.contextId)) {
      const head = contexts.has(removal.contextId) ? undefined : await store.head(removal.contextId);
      if (head !== undefined) contexts.set(removal.contextId, new ContextErasures(store, head));
      await contexts.get(removal.contextId)?.add(removal);
    }
    await progress("comparing", (compared += removal.kind === "erased" ? removal.hashes.length : 1), 0);
  }
  const appender = new RecordAppender(store, hasher);
  const revocations = await revoke(revoked, store, appender);
  let erasedEntries = 0;
  for (const [contextId, erasures] of contexts) erasedEntries += await erasures.record(contextId, appender);
  await appender.flush();
  await progress("erasing", erasedEntries, 0);
  await carryOutOffline(store, hasher);
  const knownUntil = new Date(source.knownUntilMs).toISOString();
  return { source: source.name, knownUntil, erasedEntries, revocations, unreadable };
}

/** Appends the revocations that the store lacks of tokens that it has, and returns their number. */
async function revoke(
  revoked: readonly RevokedToken[],
  store: Store,
  appender: RecordAppender,
): Promise<number> {
  const before = revoked.length === 0 ? undefined : await store.head(accessContextId);
  if (before === undefined) return 0;
  const ids = new Set<string | undefined>();
  for await (const entry of recordsOf(store, before, "issued")) ids.add(readIssued(entry)?.id);
  const known = new Set<string>();
  for await (const entry of recordsOf(store, before, revokedKey)) {
    const revocation = revocationIn(entry);
    if (revocation !== undefined) known.add(payloadOf(revocation));
  }
  let head = before;
  for (const revocation of revoked) {
    if (!ids.has(revocation.id) || known.has(payloadOf(revocation))) continue;
    known.add(payloadOf(revocation));
    head = await appender.append(accessContextId, head, contentsOf(revocation));
  }
  return head.latest - before.latest;
}

async function* recordsOf(store: Store, { log, latest }: Head, key: string): AsyncGenerator<Entry, void> {
  for await (const rows of pagesOf(store, { log, after: 0, through: latest, key }))
    yield* rows.flatMap((row) => entryOf(row) ?? []);
}

function payloadOf({ id, atMs, descendants }: RevokedToken): string {
  const at = atMs === undefined ? undefined : new Date(atMs).toISOString();
  return JSON.stringify({ id, at, descendants: descendants || undefined });
}

function contentsOf(revocation: RevokedToken): RecordContents {
  const metadata = sortMetadata([
    ["content-type", "application/json"],
    [authorMetadataName, revocation.by],
  ]);
  return { key: revokedKey, payload: encodeUtf8(payloadOf(revocation)), metadata };
}
