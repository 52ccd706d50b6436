/**
 * Brings the backup in a place up to date. New files come first, then the manifest that names them, and only then is anything deleted.
 *
 * @module
 */

import { create, toJsonString } from "@bufbuild/protobuf";
import { statSync } from "node:fs";
import { dirname } from "node:path";
import { errorCode, quote } from "../../core/errors.ts";
import type { Hasher } from "../../core/hasher.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import {
  type File,
  type Manifest,
  ManifestSchema,
  type SavedLog,
} from "../../gen/converge/backup/v1/files_pb.ts";
import type { BackupSource } from "../../gen/converge/ledger/v1/backup_pb.ts";
import { nodeLogId } from "../ledger/store-port.ts";
import { formatKeyText, type NodeKeySet } from "../proofs/keys/ed25519.ts";
import { readNodeKeys } from "../proofs/keys/node-keys.ts";
import { parseVerifierKey } from "../../core/tlog/verifier-key.ts";
import type { BackupServer, Progress } from "./backup-ports.ts";
import { leftoverPieces, numberOf, ofKind } from "./file-names.ts";
import { FileWriter } from "./file-writer.ts";
import { reuseLeftovers } from "./leftover-pieces.ts";
import { LogFetcher, otherHistory, type WantedLog } from "./log-fetcher.ts";
import { LoggedHeads } from "./logged-heads.ts";
import { checkpointOf, filesOf, formatManifest, hasSigned, parseManifest } from "./manifest.ts";
import { withoutErased } from "./piece-eraser.ts";
import { withSmallMerged } from "./piece-merger.ts";
import { lockPlace, type PlaceLock } from "./place-lock.ts";
import { type ListedFile, type Place, tidy } from "./places/place.ts";
import { type BackupSummary, openBackup, type SavedBackup, summaryOf } from "./saved-backup.ts";
import { sealText } from "./seal.ts";
import { ValueSharer } from "./values/value-sharer.ts";
import { parseNote } from "../../core/tlog/signed-note.ts";
import { sha256Hex } from "../../system/sha256.ts";

export interface BackupRequest {
  readonly server: BackupServer;
  /** The private key to put in the backup; false for none. Unless given, the server's own if it can be read here and kept private there. */
  readonly keyFile: string | false | undefined;
  readonly progress: Progress;
}

export interface BackupResult extends BackupSummary {
  /** Entries that the earlier backup did not have. */
  readonly added: number;
  readonly writtenBytes: number;
  /** On the server's machine. */
  readonly serverKeyFile: string;
}

/** Rejects with an Error that says why; the earlier backup is then as it was. */
export async function takeBackup(
  place: Place,
  request: BackupRequest,
  hasher: Hasher,
): Promise<BackupResult> {
  await refuseForeignFiles(place);
  await using lock = await lockPlace(place);
  const files = await place.list();
  const before = await openBackup(place, files, hasher);
  const { source, keyFile: serverKeyFile, database } = await request.server.beginBackup({});
  if (source === undefined) throw new Error("the server does not say which ledger it has");
  if (before?.manifest.source.memberIds.some((id) => source.memberIds.includes(id)) === false)
    throw new Error(
      `${place.name} holds a backup of another ledger, ${before.manifest.checkpoint.origin}; name an empty place`,
    );
  using sharer = new ValueSharer(place, before?.manifest.pieces ?? []);
  const writer = new FileWriter(place, lock.run, sharer);
  const logs = before?.logs ?? new Map<string, SavedLog>();
  const update = { ...request, place, writer, sharer, hasher, source, before, logs };
  // Tells the pieces of a first backup that was cut off from those that have lost their manifest.
  const first = `${lock.run}.first`;
  let bytes: Uint8Array;
  let fetched: Fetched;
  try {
    if (before === undefined) await place.write(first, encodeUtf8("unfinished\n"));
    const key = await savedKey(
      update,
      (await place.isPrivate(`${lock.run}.lock`)) ? serverKeyFile : undefined,
    );
    fetched = await fetchPieces(update, leftoverPieces(files));
    bytes = await sealedManifest(update, fetched, key, {
      serverDirectory: dirname(serverKeyFile),
      serverDatabase: database,
    });
    await lock.requireHeld();
  } catch (error) {
    // The next backup reuses or deletes the files that stay.
    if (await writer.discard((await mustFreeDisk(error, lock)) ? "all" : "unusable"))
      await tidy(place, [first]);
    throw error;
  }
  const manifest = parseManifest(bytes, hasher);
  await place.write(`${lock.run}.manifest`, bytes);
  // A run that takes over after this begins with the new manifest, and has a greater number.
  await lock.requireHeld();
  const own = ["manifest", "lock", "alive"].map((kind) => `${lock.run}.${kind}`);
  const needed = new Set([...own, ...filesOf(manifest).map(({ name }) => name)]);
  const names = (await place.list()).map(({ name }) => name);
  await place.remove(
    names.filter((name) => !needed.has(name) && (numberOf(name) ?? Infinity) <= lock.number),
  );
  const summary = summaryOf({ place, manifest, logs });
  return { ...summary, added: fetched.added, writtenBytes: writer.bytes + bytes.length, serverKeyFile };
}

/** The server may need the space of a full disk. A run that has taken over may need the pieces. */
async function mustFreeDisk(error: unknown, lock: PlaceLock): Promise<boolean> {
  const isFull =
    error instanceof Error && ["ENOSPC", "EDQUOT"].some((code) => errorCode(error.cause) === code);
  return isFull && (await Promise.allSettled([lock.requireHeld()]))[0].status === "fulfilled";
}

async function refuseForeignFiles(place: Place): Promise<void> {
  const files = await place.list();
  const foreign = files.find(
    ({ name }) => numberOf(name) === undefined && name !== "lost+found" && !name.startsWith("."),
  );
  if (foreign !== undefined && ofKind(files, "manifest").length === 0)
    throw new Error(
      `${place.name} holds no backup but other files, such as ${quote(foreign.name)}; name an empty place`,
    );
}

/** What the steps of one run work with. */
export interface Update extends BackupRequest {
  readonly place: Place;
  readonly writer: FileWriter;
  readonly sharer: ValueSharer;
  readonly hasher: Hasher;
  readonly source: BackupSource;
  readonly before: SavedBackup | undefined;
  /** What the backup has; moved along. */
  readonly logs: Map<string, SavedLog>;
}

interface Fetched extends Pick<Manifest, "pieces" | "lostContexts"> {
  readonly added: number;
}

/** Returns the file with the private key, if the backup is to have one. `suggested` is the path that the server names. */
async function savedKey(update: Update, suggested: string | undefined): Promise<File | undefined> {
  const { keyFile, writer, source, before, hasher } = update;
  if (keyFile === false) return undefined;
  const newestOf = ({ verifierKeys }: BackupSource): Uint8Array =>
    parseVerifierKey(verifierKeys[0] ?? "", hasher).publicKey;
  const keys = keyFile === undefined ? keysIfReadable(suggested) : readNodeKeys(keyFile);
  const publicKey = keys?.active[0]?.publicKey;
  if (keys !== undefined && publicKey !== undefined && (await signsWith(update, publicKey)))
    return await writer.file("key", encodeUtf8(formatKeyText(keys)));
  if (keyFile !== undefined)
    throw new Error(`${keyFile} is not the key that the server signs with; name its key file`);
  return before !== undefined && sameBytes(newestOf(before.manifest.source), newestOf(source))
    ? before.manifest.key
    : undefined;
}

/** Fetches what is new, and returns all pieces. */
async function fetchPieces(update: Update, leftovers: readonly ListedFile[]): Promise<Fetched> {
  const { server, source, before, logs, writer, progress } = update;
  let kept = before?.manifest.pieces ?? [];
  // Each node of a cluster has a log of logs of its own.
  if (before?.manifest.source.nodeId !== source.nodeId) {
    logs.delete(nodeLogId);
    kept = kept.filter(({ first }) => first?.contextId !== nodeLogId);
  }
  const contexts = await contextsOf(server);
  const size = BigInt(checkpointOf(source).size);
  const nodeLog = {
    contextId: nodeLogId,
    size,
    bytes: 0n,
    lamport: 0n,
    createdAtNs: source.takenAtMs * 1_000_000n,
  };
  const sizes = new Map([...contexts, nodeLog].map((log) => [log.contextId, log.size]));
  for (const { contextId, size: saved } of logs.values()) {
    const has = sizes.get(contextId) ?? 0n;
    if (has < saved) throw otherHistory(contextId, `it has ${has} of ${saved} entries`);
  }
  const total = contexts.reduce(
    (sum, log) => sum + Number(log.size - (logs.get(log.contextId)?.size ?? 0n)),
    0,
  );
  const heads = new LoggedHeads(update);
  const fetcher = new LogFetcher(update, heads);
  let added = 0;
  const tell = (): Promise<void> => progress("copying", added, Math.max(total, added));
  const { same = [], grown = [] } = Object.groupBy(contexts, (log) =>
    log.size === logs.get(log.contextId)?.size ? "same" : "grown",
  );
  const unchanged = same.reduce((sum, log) => sum + Number(log.size), 0);
  for await (const _ of fetcher.fetch([nodeLog])) await progress("comparing", 0, unchanged);
  const nodePieces = await writer.flush();
  let compared = 0;
  for await (const { covered } of fetcher.fetch(same))
    await progress("comparing", (compared += covered), unchanged);
  const reused: File[] = [];
  for await (const piece of reuseLeftovers(leftovers, grown, fetcher, update)) {
    reused.push(piece);
    added += piece.entries;
    await tell();
  }
  for await (const call of fetcher.fetch(grown)) {
    added += call.added;
    await tell();
  }
  const lost = new Set([...(before?.manifest.lostContexts ?? []), ...(await heads.check())]);
  const lostContexts = [...lost].filter((contextId) => !logs.has(contextId));
  const all = [...kept, ...reused, ...(await writer.flush())];
  const pieces = await withoutErased(all, fetcher.erasures, update);
  return { pieces: await withSmallMerged([...pieces, ...nodePieces], update), lostContexts, added };
}

/** Writes the index, and returns the manifest as the server has signed it. */
async function sealedManifest(
  update: Update,
  fetched: Fetched,
  key: File | undefined,
  places: { readonly serverDirectory: string; readonly serverDatabase: string },
): Promise<Uint8Array> {
  const { source, before, logs, writer } = update;
  const indexes = await writer.indexes([...logs.values()], before?.manifest.indexes ?? []);
  const manifest = create(ManifestSchema, { ...fetched, ...places, source, indexes, key });
  const json = toJsonString(ManifestSchema, manifest);
  return formatManifest(json, await seal(update, sha256Hex(json)), manifest.pieces);
}

async function contextsOf(server: BackupServer): Promise<WantedLog[]> {
  const all: WantedLog[] = [];
  for (;;) {
    const { logs, more } = await server.listBackupLogs({ startAfter: all.at(-1)?.contextId ?? "" });
    all.push(...logs);
    if (!more) return all;
  }
}

/** The server shows that it has the key, so that naming a path does not get it the key of another ledger on this machine. */
async function signsWith(update: Update, publicKey: Uint8Array): Promise<boolean> {
  const challenge = sha256Hex(crypto.randomUUID());
  const note = await seal(update, challenge);
  return parseNote(note).text === sealText(challenge) && hasSigned(publicKey, note);
}

async function seal({ server, source }: Update, sha256: string): Promise<string> {
  const request = { nodeId: source.nodeId, manifestSha256: Uint8Array.fromHex(sha256) };
  return (await server.signBackup(request)).note;
}

function keysIfReadable(path: string | undefined): NodeKeySet | undefined {
  return unlessThrown(() => (path !== undefined && statSync(path).isFile() ? readNodeKeys(path) : undefined));
}
