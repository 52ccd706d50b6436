/**
 * Reads the backup in a place. Nothing is unpacked before its hash was compared with the manifest.
 *
 * @module
 */

import { type DescMessage, fromBinary, type MessageShape } from "@bufbuild/protobuf";
import { zstdDecompressSync } from "node:zlib";
import { asError, type LedgerError } from "../../core/errors.ts";
import type { Hash, Hasher } from "../../core/hasher.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { type File, IndexSchema, type SavedLog } from "../../gen/converge/backup/v1/files_pb.ts";
import { frontierRoot } from "../../core/merkle/frontier.ts";
import { ofKind } from "./file-names.ts";
import { filesOf, parseManifest, type SealedManifest } from "./manifest.ts";
import type { ListedFile, Place } from "./places/place.ts";
import { sha256Hex } from "../../system/sha256.ts";

export interface SavedBackup {
  readonly place: Place;
  readonly manifest: SealedManifest;
  /** By context id, the log of logs included. */
  readonly logs: Map<string, SavedLog>;
}

const namedMax = 20;

/** `what` is the name of a file, or of a log. */
export function damaged(place: Place, what: string, problem: string): LedgerError {
  return refused("BACKUP_DAMAGED", `the backup in ${place.name} is damaged: ${what}: ${problem}`, {
    value: what,
  });
}

/** Returns undefined if no backup was ever finished there. Rejects with BACKUP_DAMAGED. */
export async function newestManifest(
  place: Place,
  files: readonly ListedFile[],
  hasher: Hasher,
): Promise<SealedManifest | undefined> {
  const newest = ofKind(files, "manifest").at(-1);
  if (newest === undefined) {
    const hasData = ["index", "piece", "key"].some((kind) => ofKind(files, kind).length > 0);
    if (hasData && ofKind(files, "first").length === 0) throw damaged(place, "*.manifest", "it is missing");
    return undefined;
  }
  const bytes =
    newest.bytes > limits.backupFileBytesMax ? new Uint8Array() : await present(place, newest.name);
  return parsed(place, newest.name, () => parseManifest(bytes, hasher));
}

/** Returns undefined if no backup was ever finished there. Rejects with BACKUP_DAMAGED if a file is missing or has another size. */
export async function openBackup(
  place: Place,
  files: readonly ListedFile[],
  hasher: Hasher,
): Promise<SavedBackup | undefined> {
  const manifest = await newestManifest(place, files, hasher);
  if (manifest === undefined) return undefined;
  const sizes = new Map(files.map(({ name, bytes: size }) => [name, size]));
  const [wrong, ...others] = filesOf(manifest).filter((file) => sizes.get(file.name) !== file.bytes);
  if (wrong !== undefined) {
    const size = sizes.get(wrong.name);
    const problem = size === undefined ? "it is missing" : `it has ${size} bytes instead of ${wrong.bytes}`;
    const names = others.slice(0, namedMax).map(({ name }) => name);
    const more = others.length === 0 ? "" : ` (${others.length} more missing or cut: ${names.join(", ")})`;
    throw damaged(place, wrong.name, problem + more);
  }
  const logs = new Map<string, SavedLog>();
  for (const file of manifest.indexes)
    for (const log of (await readPacked(place, file, IndexSchema)).logs) logs.set(log.contextId, log);
  return { place, manifest, logs };
}

export async function readChecked(place: Place, { name, sha256 }: File): Promise<Uint8Array> {
  const bytes = await present(place, name);
  if (sha256Hex(bytes) === sha256) return bytes;
  throw damaged(place, name, "its bytes do not have the SHA-256 that the manifest names");
}

/** `known` is the result of an earlier {@link readChecked} of the file. */
export async function readPacked<Schema extends DescMessage>(
  place: Place,
  file: File,
  schema: Schema,
  known?: Uint8Array,
): Promise<MessageShape<Schema>> {
  const packed = known ?? (await readChecked(place, file));
  return parsed(place, file.name, () => unpack(packed, schema));
}

export function unpack<Schema extends DescMessage>(packed: Uint8Array, schema: Schema): MessageShape<Schema> {
  const { buffer, byteOffset, length } = zstdDecompressSync(packed, {
    maxOutputLength: limits.backupFileBytesMax,
  });
  return fromBinary(schema, new Uint8Array(buffer, byteOffset, length));
}

export function rootOf({ size, frontier }: SavedLog, hasher: Hasher): Hash {
  return frontierRoot({ size: Number(size), subtrees: frontier }, "rfc6962", hasher);
}

/** What a backup holds. */
export interface BackupSummary {
  /** RFC 3339. Everything that was acknowledged before is in the backup. */
  readonly takenAt: string;
  readonly contexts: number;
  readonly entries: number;
  /** Of its files. */
  readonly bytes: number;
  readonly hasKey: boolean;
  /** The log of logs names them, and the ledger did not have them any more. */
  readonly lostContexts: readonly string[];
}

export function summaryOf({ manifest, logs }: SavedBackup): BackupSummary {
  const contexts = [...logs.values()].filter(({ contextId }) => contextId !== "");
  return {
    takenAt: new Date(Number(manifest.source.takenAtMs)).toISOString(),
    contexts: contexts.length,
    entries: contexts.reduce((sum, { size }) => sum + Number(size), 0),
    bytes: filesOf(manifest).reduce((sum, { bytes }) => sum + bytes, 0),
    hasKey: manifest.key !== undefined,
    lostContexts: manifest.lostContexts,
  };
}

async function present(place: Place, name: string): Promise<Uint8Array> {
  const bytes = await place.read(name);
  if (bytes !== undefined) return bytes;
  // It was in the list.
  throw new Error(
    `${name} was deleted from ${place.name} meanwhile, as a newer backup does; run the command again`,
  );
}

function parsed<T>(place: Place, name: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw damaged(place, name, asError(error).message);
  }
}
