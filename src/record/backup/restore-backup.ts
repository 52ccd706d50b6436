/**
 * Makes a ledger of a backup: to be served, or only to see that it can be done.
 *
 * @module
 */

import { existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Access, openTarget } from "../copy/places.ts";
import { quote } from "../../core/errors.ts";
import type { Hasher } from "../../core/hasher.ts";
import { isAdminTokenRecord, requiredKey } from "../access/requirement-record.ts";
import { withoutPassword } from "../../core/postgres-url.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { decodeUtf8 } from "../../core/utf8.ts";
import { nodeLogId } from "../ledger/store-port.ts";
import {
  formatKeyText,
  newSigningKey,
  type NodeKeySet,
  parseKeyText,
  publicKeysOf,
} from "../proofs/keys/ed25519.ts";
import { nodeKeyFile, readNodeKeys } from "../proofs/keys/node-keys.ts";
import { derivedNodeName } from "../proofs/keys/node-signer.ts";
import { emptyRoot } from "../../core/merkle/tree-profile.ts";
import { nodeOrigin } from "../../core/tlog/origin.ts";
import { formatVerifierKey } from "../../core/tlog/verifier-key.ts";
import { createOwnFile, dataPaths, directoryError } from "../store/data-directory.ts";
import { ignoreFile } from "../../system/git-ignore.ts";
import { makeDataDirectory } from "../../system/make-data-directory.ts";
import { replaceFile, syncDirectory } from "../../system/replace-file.ts";
import type { Progress } from "./backup-ports.ts";
import { fillStore } from "./fill-store.ts";
import type { Place, Waiting } from "./places/place.ts";
import { applyFound } from "./removals/apply-found.ts";
import { type AppliedRemovals, applyRemovals, hasAccessRecord } from "./removals/apply-removals.ts";
import { findSources, type UnreadSource } from "./removals/find-sources.ts";
import { openRemovalSource } from "./removals/open-source.ts";
import type { RemovalSource } from "./removals/removal.ts";
import { restoredGeneration } from "./restored-generation.ts";
import { type BackupSummary, openBackup, readChecked, type SavedBackup, summaryOf } from "./saved-backup.ts";
import { noBackup, trustedSigner } from "./trust.ts";
import { scratchAlsoIn } from "./values/scratch-table.ts";

export interface VerifyRequest {
  /** Verifier keys, one of which must have signed the backup; without any, those that it names are believed. */
  readonly trusted: readonly string[];
  readonly progress: Progress;
}

export interface VerifyResult extends BackupSummary {
  /** That has signed it. */
  readonly verifierKey: string;
  readonly memberIds: string[];
}

export interface RestoreRequest extends VerifyRequest {
  /** Gets the ledger, or with `store` only the key. */
  readonly data: string;
  readonly store: string | undefined;
  readonly keyFile: string | undefined;
  /** The addresses of newer sources of erasures and revocations. */
  readonly removalsFrom?: readonly string[];
  /** The data directory and the database of the settings. Further sources are looked for unless it is false. */
  readonly configured?: readonly string[] | false;
}

export interface RestoreResult extends BackupSummary {
  readonly generation: number;
  /** Of the log of logs from now on. */
  readonly verifierKey: string;
  readonly keyFile: string;
  readonly isNewKey: boolean;
  readonly hasTokens: boolean;
  readonly hasAdminToken: boolean;
  /** True if it has had an admin token and no record of its requirement, so that a server would ask for a choice. */
  readonly needsAuthFlag: boolean;
  /** One for each source. */
  readonly removals: readonly AppliedRemovals[];
  readonly unreadSources: readonly UnreadSource[];
  /** RFC 3339. Erasures and revocations after this time are not in the restored ledger. */
  readonly removalsKnownUntil: string;
  readonly logName: string;
  /** Undefined if a server has it without being told. */
  readonly nodeName: string | undefined;
}

export async function verifyBackup(
  place: Place,
  { trusted, progress }: VerifyRequest,
  access: Access,
  hasher: Hasher,
): Promise<VerifyResult> {
  const { backup, signer } = await openTrusted(place, trusted, hasher);
  await keysIn(backup);
  const directory = mkdtempSync(join(tmpdir(), "converge-ledger-verify-"));
  try {
    markUnfinished(directory);
    await using target = await openTarget(directory, access);
    await fillStore({ backup, store: target.store, hasher, progress });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
  const { checkpoint, source } = backup.manifest;
  return {
    ...summaryOf(backup),
    verifierKey: formatVerifierKey(checkpoint.origin, signer, hasher),
    memberIds: source.memberIds,
  };
}

/** No server starts on the target until this has succeeded; after a failure it can be called again. */
export async function restoreBackup(
  place: Place,
  request: RestoreRequest,
  access: Access,
  hasher: Hasher,
  waiting?: Waiting,
): Promise<RestoreResult> {
  const beganMs = Date.now();
  const { data, store: url, progress, removalsFrom: named = [], configured = [] } = request;
  if (url === undefined) requireEmpty(data);
  const { backup } = await openTrusted(place, request.trusted, hasher);
  await using opened = new AsyncDisposableStack();
  const sources: RemovalSource[] = [];
  const parts = { access, trusted: request.trusted, waiting, hasher };
  for (const address of named) {
    const source = opened.use(await openRemovalSource(address, parts));
    requireSameLedger(source, backup);
    sources.push(source);
  }
  const { nodeId, logName, nodeName, takenAtMs } = backup.manifest.source;
  const ledgerId = Uint8Array.fromHex(nodeId);
  const keyFile = (url === undefined ? undefined : request.keyFile) ?? join(data, nodeKeyFile);
  const present = existsSync(keyFile) ? fittingKeys(keyFile, backup) : undefined;
  const known =
    request.keyFile === undefined
      ? (present ?? (await keysIn(backup)))
      : fittingKeys(request.keyFile, backup);
  const keys = present ?? known ?? { active: [newSigningKey()], retired: [] };
  if (url === undefined) markUnfinished(data);
  await using target = await openTarget(url ?? data, access);
  const { store } = target;
  const isOwn = (await target.isUnfinished()) && sameBytes(await store.nodeId(), ledgerId);
  if (!isOwn && (await store.list({ prefix: "", startAfter: "", limit: 1 })).length > 0)
    throw new Error(`${withoutPassword(url ?? data)} holds a ledger; restore into an empty target`);
  if (present === undefined) makeDataDirectory(data);
  await target.begin(ledgerId, publicKeysOf(keys));
  using _ = scratchAlsoIn(data);
  const signedIn = await fillStore({ backup, store, hasher, progress });
  const removals: AppliedRemovals[] = [];
  for (const source of sources) removals.push(await applyRemovals(source, store, hasher, progress));
  const { found, unread } =
    configured === false
      ? { found: [], unread: [] }
      : await findSources({ backup, target: url ?? data, configured, named }, parts);
  removals.push(...(await applyFound(found, { store, hasher, progress, waiting })));
  const whole = removals.filter(({ unreadable }) => unreadable.length === 0);
  const knownUntilMs = Math.max(Number(takenAtMs), ...whole.map(({ knownUntil }) => Date.parse(knownUntil)));
  const current = Math.max(signedIn, (await store.signedHead(nodeLogId))?.generation ?? 0);
  const generation = await restoredGeneration(current, beganMs, Number(takenAtMs));
  // Every context is in the generation of the log of logs at least.
  await store.commit({
    rows: [],
    heads: [],
    signed: [{ contextId: nodeLogId, generation, size: 0, root: emptyRoot(hasher) }],
  });
  if (present === undefined) replaceFile(keyFile, formatKeyText(keys));
  await target.finish();
  const origin = nodeOrigin(`${logName}/${nodeName}`, generation);
  const [verifierKey = ""] = publicKeysOf(keys).map((key) => formatVerifierKey(origin, key, hasher));
  const hasAdminToken = await hasAccessRecord(store, "issued", isAdminTokenRecord);
  return {
    ...summaryOf(backup),
    generation,
    verifierKey,
    keyFile,
    isNewKey: known === undefined,
    logName,
    removals,
    unreadSources: unread,
    removalsKnownUntil: new Date(knownUntilMs).toISOString(),
    hasTokens: await hasAccessRecord(store, "issued"),
    hasAdminToken,
    needsAuthFlag: hasAdminToken && !(await hasAccessRecord(store, requiredKey)),
    nodeName: nodeName === derivedNodeName(ledgerId) ? undefined : nodeName,
  };
}

async function openTrusted(
  place: Place,
  trusted: readonly string[],
  hasher: Hasher,
): Promise<{ backup: SavedBackup; signer: Uint8Array }> {
  const backup = await openBackup(place, await place.list(), hasher);
  if (backup === undefined) throw noBackup(place);
  return { backup, signer: trustedSigner(place, backup.manifest, trusted, hasher) };
}

/** The removals of another ledger would match nothing, and the restore would seem complete. */
function requireSameLedger({ name, memberIds }: RemovalSource, { place, manifest }: SavedBackup): void {
  if (memberIds.length === 0 || memberIds.some((id) => manifest.source.memberIds.includes(id))) return;
  throw new Error(
    `${name} is of another ledger than the backup in ${place.name}; give --removals-from a source of the same ledger`,
  );
}

async function keysIn({ place, manifest: { key } }: SavedBackup): Promise<NodeKeySet | undefined> {
  return key && parseKeyText(decodeUtf8(await readChecked(place, key)));
}

function fittingKeys(path: string, { manifest }: SavedBackup): NodeKeySet {
  const keys = readNodeKeys(path);
  if (publicKeysOf(keys).some((key) => manifest.signers.some((signer) => sameBytes(key, signer))))
    return keys;
  throw new Error(
    `${path} is not the key that signed the backup; name that one with --key-file, or restore without this file`,
  );
}

function requireEmpty(data: string): void {
  if (!existsSync(data) || existsSync(dataPaths(data).unfinishedCopy)) return;
  const other = inDirectory(data, () => readdirSync(data)).find(
    (name) => ![nodeKeyFile, ignoreFile, "lost+found"].includes(name),
  );
  if (other !== undefined)
    throw new Error(`${data} is not empty: it has ${quote(other)}; name a new directory with --data`);
}

/** Before the ledger is made, so that not even an empty one starts. */
function markUnfinished(data: string): void {
  inDirectory(data, () => {
    makeDataDirectory(data);
    createOwnFile(dataPaths(data).unfinishedCopy);
    syncDirectory(data);
  });
}

function inDirectory<T>(data: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw directoryError(data, error);
  }
}
