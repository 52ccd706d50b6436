/**
 * The keys of a ledger without a server, or beside one that runs.
 *
 * @module
 */

import { existsSync } from "node:fs";
import type { ServerConfig } from "../system/config.ts";
import type { Hasher } from "../core/hasher.ts";
import { nodeLogId, type Store } from "../record/ledger/store-port.ts";
import { signedHeadOf } from "../record/proofs/checkpoints.ts";
import type { ChangedKeys, KeyChange, LogKeys } from "../record/proofs/integrity.ts";
import { createCheckpointSigner, publicKeysOf } from "../record/proofs/keys/ed25519.ts";
import { askedGeneration, askForGeneration } from "../record/proofs/keys/new-generation.ts";
import { keyPath, type NodeKeys, openNodeKeys } from "../record/proofs/keys/node-keys.ts";
import { derivedNodeName } from "../record/proofs/keys/node-signer.ts";
import { contextOrigin, firstGeneration, nodeOrigin } from "../core/tlog/origin.ts";
import { prepareForService } from "./prepare-for-service.ts";
import { movedTo, removeMarks } from "../record/store/copy-marks.ts";
import { dataPaths, fileBytes } from "../record/store/data-directory.ts";
import { type OfflineStore, openOfflineStore } from "../record/store/offline-store.ts";
import type { Postgres } from "../record/store/postgres/postgres-store.ts";
import { StoreOpenError } from "../record/store/sqlite-failure.ts";
import { SqliteReader } from "../record/store/sqlite-reader.ts";
import { createSystemClock } from "../system/system-clock.ts";
import { keyFile as witnessKeyFile, WitnessFiles } from "../record/witness/files.ts";

export interface KeyConfig extends Pick<ServerConfig, "data" | "logName" | "nodeName"> {
  readonly keyFile?: string | undefined;
  /** Set if the ledger is there, and not in the data directory. */
  readonly postgres?: Postgres | undefined;
}

/** Returns the keys of a context's log, or of the log of logs. Rejects with LedgerError, StoreOpenError or StoreError. */
export async function storedKeys(
  config: KeyConfig,
  contextId: string | undefined,
  hasher: Hasher,
): Promise<LogKeys> {
  const keys = await openKeys(config, false);
  const log = await logKeys(config, keys, contextId, hasher);
  if (log !== undefined) return log;
  throw new Error(
    `${config.data} has no ledger yet, and its node no name: start a server on it, or give --node-name`,
  );
}

/**
 * Makes, rotates or retires keys; or, while no server runs, lets them sign in a new generation. Rejects with
 * LedgerError, StoreOpenError or StoreError.
 */
export async function changeKeys(config: KeyConfig, change: KeyChange, hasher: Hasher): Promise<ChangedKeys> {
  const paths = dataPaths(config.data);
  if (change === "make" && config.keyFile === undefined) prepareForService(paths);
  const hadKeys = existsSync(keyPath({ ...config, ...paths }));
  const keys = await openKeys(config, change === "make");
  const outcome = change === "restored" ? await restored(config, keys) : await apply(keys, change, hadKeys);
  return { outcome, log: await logKeys(config, keys, undefined, hasher) };
}

async function restored(config: KeyConfig, keys: NodeKeys): Promise<"restored"> {
  const { data, postgres } = config;
  if (postgres !== undefined) {
    await using _ = await postgres.openUnused();
    await postgres.beginGeneration(publicKeysOf(keys.current()));
    return "restored";
  }
  const paths = dataPaths(data);
  // Its lock keeps servers out.
  using store = (fileBytes(paths.ledger) ?? 0) === 0 ? undefined : openUnused(data);
  const signed = await store?.signedHead(nodeLogId);
  const hasMoved = movedTo(paths) !== undefined;
  if (signed === undefined && !hasMoved)
    throw new Error(`${data} has no ledger with signed checkpoints, so --restored is not needed`);
  await new WitnessFiles(data).remove(witnessKeyFile);
  askForGeneration(paths.directory, signed?.generation ?? firstGeneration, createSystemClock().nowNs());
  if (hasMoved) removeMarks(paths);
  return "restored";
}

function openUnused(data: string): OfflineStore {
  try {
    return openOfflineStore(data);
  } catch (error) {
    if (!(error instanceof StoreOpenError) || error.kind !== "locked") throw error;
    const why = `a server has the data directory ${data} open; stop it, and try again`;
    throw new StoreOpenError("locked", why, { cause: error });
  }
}

async function apply(
  keys: NodeKeys,
  change: Exclude<KeyChange, "restored">,
  hadKeys: boolean,
): Promise<ChangedKeys["outcome"]> {
  switch (change) {
    case "make":
      return hadKeys ? "unchanged" : "made";
    case "rotate":
      await keys.rotate();
      return "rotated";
    case "retire":
      if (keys.current().active.length === 1) return "unchanged";
      await keys.retire();
      return "retired";
  }
}

function openKeys({ data, keyFile }: KeyConfig, mayCreate: boolean): Promise<NodeKeys> {
  return openNodeKeys({
    directory: dataPaths(data).directory,
    keyFile,
    mayCreate,
    clock: createSystemClock(),
  });
}

async function logKeys(
  config: KeyConfig,
  keys: NodeKeys,
  contextId: string | undefined,
  hasher: Hasher,
): Promise<LogKeys | undefined> {
  const { data, logName, nodeName, postgres } = config;
  const name = nodeName ?? (await storedNodeName(config));
  if (name === undefined) return undefined;
  const signer = createCheckpointSigner({ logName: `${logName}/${name}`, keys, hasher });
  const signed = await readStored(config, (store) => signedHeadOf(store, contextId ?? nodeLogId, hasher));
  const asked = postgres === undefined ? askedGeneration(dataPaths(data).directory) : undefined;
  const generation = Math.max(signed?.generation ?? firstGeneration, asked ?? firstGeneration);
  const origin =
    contextId === undefined
      ? nodeOrigin(signer.logName, generation)
      : contextOrigin(signer.logName, contextId, generation);
  return { origin, keys: await signer.verifierKeys(origin) };
}

/** Returns the name that is derived from a directory; undefined if it has no ledger yet. */
async function storedNodeName(config: KeyConfig): Promise<string | undefined> {
  const nodeId = await readStored(config, (store) => store.nodeId());
  // A file of an older version gets its id from the first server of this version.
  return nodeId === undefined || nodeId.length === 0 ? undefined : derivedNodeName(nodeId);
}

/** Returns what `read` finds in a ledger, also beside a server that runs; undefined if there is none yet. */
async function readStored<T>(
  { data, postgres }: KeyConfig,
  read: (store: Pick<Store, "nodeId" | "signedHead">) => Promise<T>,
): Promise<T | undefined> {
  if (postgres !== undefined) {
    await using store = await postgres.open();
    return await read(store);
  }
  const paths = dataPaths(data);
  if ((fileBytes(paths.ledger) ?? 0) === 0) return undefined;
  try {
    using store = openOfflineStore(data);
    return await read(store);
  } catch (error) {
    if (!(error instanceof StoreOpenError) || error.kind !== "locked") throw error;
  }
  // A server has it open, so that another reader changes nothing.
  const reader = new SqliteReader(paths.ledger);
  try {
    return await read({
      nodeId: async () => reader.nodeId(),
      signedHead: async (contextId) => reader.signedHead(contextId),
    });
  } finally {
    reader.close();
  }
}
