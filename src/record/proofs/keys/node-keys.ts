/**
 * The keys that a node signs its checkpoints with: one file, usually in its data directory, whose text is that of
 * `ed25519.ts`. It is replaced as a whole, so that whoever reads it, or is killed while changing it, finds all
 * keys of before or all of after.
 *
 * @module
 */

import { refused } from "../../../core/reasons.ts";
import { closeSync, constants, fstatSync, openSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { errorCode, type ErrorFacts, LedgerError, systemErrorText } from "../../../core/errors.ts";
import { limits } from "../../../core/limits.ts";
import type { Clock } from "../../../core/ports.ts";
import { formatKeyText, KeyTextError, newSigningKey, type NodeKeySet, parseKeyText } from "./ed25519.ts";
import { withLockFile } from "./node-keys-lock.ts";
import { readingFailure } from "../../../system/file-access.ts";
import { checkKeyFileMode, type KeyFileLog } from "../../../system/key-file-mode.ts";
import { keyFileText, linkTarget, removeLeftovers, replaceFile } from "../../../system/replace-file.ts";

/** Name of the key file in a data directory. */
export const nodeKeyFile = "node.key";

export interface NodeKeysOptions {
  /** The data directory. */
  readonly directory: string;
  /** Where the file is, if not in there. */
  readonly keyFile?: string | undefined;
  /** False if this node has signed before: then a missing file is a loss to be told, not a first start. */
  readonly mayCreate: boolean;
  readonly clock: Pick<Clock, "monotonicMs" | "after">;
  /** Undefined in a command. */
  readonly serverLog?: KeyFileLog | undefined;
}

/** Every method throws LedgerError naming the file. Several processes may use one file. */
export interface NodeKeys {
  readonly path: string;
  /** Returns the keys, at most a second old. */
  current(): NodeKeySet;
  /** Adds a key in front and returns all: from now on checkpoints carry one signature more. */
  rotate(): Promise<NodeKeySet>;
  /** Erases the private halves of all keys but the newest and returns all: only the newest signs from now on. */
  retire(): Promise<NodeKeySet>;
}

const checkEveryMs = 1000;

export function keyPath({ directory, keyFile }: Pick<NodeKeysOptions, "directory" | "keyFile">): string {
  return keyFile ?? join(directory, nodeKeyFile);
}

/** Returns what a key file has now. Throws LedgerError. */
export function readNodeKeys(path: string): NodeKeySet {
  return load(path).keys;
}

/** Opens a key file, and makes it with one new key if there is none. */
export async function openNodeKeys(options: NodeKeysOptions): Promise<NodeKeys> {
  const { mayCreate, clock, serverLog } = options;
  const path = keyPath(options);
  if (mayCreate && identityOf(path) === undefined) {
    await change(path, clock, () =>
      identityOf(path) === undefined ? newestAdded(undefined, path) : undefined,
    );
  }
  let loaded = load(path, serverLog);
  let checkedMs = clock.monotonicMs();
  return {
    path,
    current,
    rotate: () => update((keys) => newestAdded(keys, path)),
    retire: () => update(onlyNewestKept),
  };

  function current(): NodeKeySet {
    const nowMs = clock.monotonicMs();
    if (nowMs - checkedMs < checkEveryMs) return loaded.keys;
    if (identityOf(path) !== loaded.identity) loaded = load(path, serverLog);
    checkedMs = nowMs;
    return loaded.keys;
  }

  async function update(next: (keys: NodeKeySet) => NodeKeySet | undefined): Promise<NodeKeySet> {
    await change(path, clock, () => next(load(path).keys));
    loaded = load(path, serverLog);
    checkedMs = clock.monotonicMs();
    return loaded.keys;
  }
}

function newestAdded(keys: NodeKeySet | undefined, path: string): NodeKeySet {
  const { active = [], retired = [] } = keys ?? {};
  if (active.length >= limits.signingKeysMax) {
    throw refused("NODE_KEYS_TOO_MANY", `${path} has ${active.length} keys that sign already`, {
      value: active.length,
      limit: limits.signingKeysMax,
    });
  }
  return { active: [newSigningKey(), ...active], retired };
}

/** Returns undefined if there is nothing to erase. */
function onlyNewestKept({ active, retired }: NodeKeySet): NodeKeySet | undefined {
  if (active.length === 1) return undefined;
  const erased = active.slice(1).map(({ publicKey }) => publicKey);
  return { active: active.slice(0, 1), retired: [...erased, ...retired] };
}

interface Loaded {
  readonly keys: NodeKeySet;
  readonly identity: string;
}

function load(path: string, serverLog?: KeyFileLog): Loaded {
  const { text, identity } = readKeyFile(path, serverLog);
  try {
    return { keys: parseKeyText(text), identity };
  } catch (error) {
    if (!(error instanceof KeyTextError)) throw error;
    const remedy =
      "restore it from a backup, or delete its first line if it was edited by hand; " +
      "without a backup, move the file away and give the new key to all verifiers";
    throw keyError(`${path} is damaged: ${error.message}`, { reason: "NODE_KEY_DAMAGED", remedy }, error);
  }
}

function readKeyFile(path: string, serverLog: KeyFileLog | undefined): { text: string; identity: string } {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, constants.O_RDONLY);
    checkKeyFileMode({ path, descriptor, serverLog, exposed: (mode) => refuseMode(path, mode) });
    const stat = fstatSync(descriptor, { bigint: true });
    if (stat.size > limits.nodeKeyFileBytesMax) {
      const text = `${path} is damaged: it has ${stat.size} bytes, more than ${limits.nodeKeyFileBytesMax}`;
      throw keyError(text, { reason: "NODE_KEY_DAMAGED", remedy: "restore it from a backup" });
    }
    return { text: keyFileText(readFileSync(descriptor)), identity: identityFrom(stat) };
  } catch (error) {
    if (error instanceof LedgerError) throw error;
    if (errorCode(error) === "ENOENT") {
      const remedy =
        "name the data directory of a ledger; if this is it, restore the file from a backup, or make a new key with " +
        "`converge-ledger keygen` and give it to all who verify";
      throw keyError(`${path} does not exist`, { reason: "NODE_KEY_MISSING", remedy }, error);
    }
    throw unreadable(path, error);
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/** Returns what changes whenever the file does, undefined if there is none. */
function identityOf(path: string): string | undefined {
  try {
    const stat = statSync(path, { bigint: true, throwIfNoEntry: false });
    return stat === undefined ? undefined : identityFrom(stat);
  } catch (error) {
    throw unreadable(path, error);
  }
}

function identityFrom(stat: { ino: bigint; size: bigint; mtimeNs: bigint; mode: bigint }): string {
  return `${stat.ino}:${stat.size}:${stat.mtimeNs}:${stat.mode}`;
}

/** Replaces the file by what `next` makes of it, if that is anything, while no other process does so. */
async function change(
  path: string,
  clock: NodeKeysOptions["clock"],
  next: () => NodeKeySet | undefined,
): Promise<void> {
  try {
    const target = identityOf(path) === undefined ? path : linkTarget(path);
    await withLockFile(`${target}.lock`, clock, (isHeld) => {
      // They hold private keys.
      removeLeftovers(target);
      const before = identityOf(target);
      const keys = next();
      if (keys !== undefined)
        replaceFile(target, formatKeyText(keys), () => {
          if (!isHeld() || identityOf(target) !== before)
            throw new Error("another process changed it at the same time");
        });
    });
  } catch (error) {
    if (error instanceof LedgerError) throw error;
    const text = `${path} cannot be written: ${systemErrorText(error)}`;
    const remedy = "make its directory writable, see that its disk has space, and try again";
    throw keyError(text, { reason: "NODE_KEY_UNWRITABLE", remedy }, error);
  }
}

function refuseMode(path: string, mode: string): never {
  const text = `${path} has mode ${mode}: its private keys can be used by others than their owner, so they are not used`;
  const remedy = `run chmod 600 ${path}, and rotate the key if anybody may have read it`;
  throw keyError(text, { reason: "NODE_KEY_EXPOSED", remedy });
}

function unreadable(path: string, error: unknown): LedgerError {
  const { why, remedy = "give this user the right to read it" } = readingFailure(path, error);
  return keyError(`${path} cannot be read: ${why}`, { reason: "NODE_KEY_UNREADABLE", remedy }, error);
}

function keyError(text: string, facts: ErrorFacts, cause?: unknown): LedgerError {
  return new LedgerError("FAILED_PRECONDITION", text, facts, { cause });
}
