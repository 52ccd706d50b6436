/**
 * The file of gossip keys: one key in base64 a line, the first of which seals; blank lines, and lines that begin with `#`,
 * do not count. It is what `serf keygen` and `consul keygen` print, too.
 *
 * @module
 */

import { createCipheriv, createDecipheriv, createHash } from "node:crypto";
import { constants, fstatSync, lstatSync, readFileSync, type Stats } from "node:fs";
import type { KeyState } from "./key-rounds.ts";
import type { KeyRequest } from "./member.ts";
import {
  keyLengths,
  addKey,
  type Cipher,
  emptyKeyring,
  type Keyring,
  keyringOf,
  removeKey,
  useKey,
} from "../swim/wire/keyring.ts";
import { assert } from "../../core/assert.ts";
import { base64, unbase64 } from "../../core/base64.ts";
import { type ErrorFacts, LedgerError, quote, systemErrorText } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { asWritten } from "../../core/text-file.ts";
import { readingFailure } from "../../system/file-access.ts";
import { checkKeyFileMode, type KeyFileLog } from "../../system/key-file-mode.ts";
import { keyFileText, removeLeftovers, replaceFile, withFile } from "../../system/replace-file.ts";

/** The gossip keys of this node: in use, and in their file. */
export class KeyHolder {
  #ring: Keyring;
  readonly #file: string | undefined;
  readonly #log: KeyFileLog | undefined;

  /** Reads the keys of `file`; without one there are none, and none can be added. Throws LedgerError. */
  static open(file: string | undefined, log?: KeyFileLog): KeyHolder {
    return new KeyHolder(file === undefined ? emptyKeyring : keyringOf(readGossipKeys(file, log)), file, log);
  }

  private constructor(ring: Keyring, file: string | undefined, log: KeyFileLog | undefined) {
    this.#ring = ring;
    this.#file = file;
    this.#log = log;
  }

  get isEmpty(): boolean {
    return this.#ring.keys.length === 0;
  }

  get ring(): Keyring {
    return this.#ring;
  }

  get state(): KeyState {
    const ids = this.#ring.keys.map(gossipKeyId);
    return { ids, primary: ids[0] ?? "" };
  }

  /**
   * Carries out a request, in the file first, and returns the keyring that counts from now on. Throws LedgerError with
   * nothing changed.
   */
  apply(request: KeyRequest): Keyring {
    const next = this.#after(request);
    if (next === this.#ring) return next;
    if (this.#file !== undefined) writeGossipKeys(this.#file, next.keys);
    this.#ring = next;
    return next;
  }

  /** Reads the file again; returns whether it has other keys. Throws LedgerError with nothing changed. */
  renew(): boolean {
    const { ring, state } = KeyHolder.open(this.#file, this.#log);
    if (state.ids.join() === this.state.ids.join()) return false;
    this.#ring = ring;
    return true;
  }

  #after(request: KeyRequest): Keyring {
    switch (request.operation) {
      case "list":
        return this.#ring;
      case "add":
        return addKey(this.#ring, request.key);
      case "use":
        return useKey(this.#ring, this.#find(request.id));
      case "remove":
        return removeKey(this.#ring, this.#find(request.id));
    }
  }

  #find(id: string): Uint8Array {
    const key = this.#ring.keys.find((one) => gossipKeyId(one) === id);
    if (key !== undefined) return key;
    throw refused("GOSSIP_KEY_UNKNOWN", `there is no gossip key ${quote(id)}`, {
      field: "id",
      value: id.slice(0, 64),
      remedy: "list the keys, or add it first",
    });
  }
}

/** Returns the name of a key that tells nothing about it: the first 8 bytes of its SHA-256, in hex. */
export function gossipKeyId(key: Uint8Array): string {
  return createHash("sha256").update(key).digest("hex").slice(0, 16);
}

const heading = "# Gossip keys: one in base64 a line. The first seals, all open.";

/** Returns the keys of a file, each once, the one that seals first. Throws LedgerError naming the file, never a key. */
export function readGossipKeys(path: string, serverLog?: KeyFileLog): readonly Uint8Array[] {
  const keys = new Map<string, Uint8Array>();
  for (const [index, line] of readText(path, serverLog).split("\n").entries()) {
    const text = line.trim();
    if (text === "" || text.startsWith("#")) continue;
    const key = unbase64(text);
    if (key === undefined) throw invalid(path, `line ${index + 1} is not base64`);
    if (!keyLengths.includes(key.length))
      throw invalid(path, `line ${index + 1} has ${key.length} bytes, not ${keyLengths.join(", ")}`);
    keys.set(text, key);
  }
  if (keys.size === 0) throw invalid(path, "it has no key");
  if (keys.size > limits.gossipKeysMax)
    throw invalid(path, `it has ${keys.size} keys, more than ${limits.gossipKeysMax}`);
  return [...keys.values()];
}

/**
 * Replaces the keys of a file so that after a crash it has all of the old or all of the new. Throws LedgerError if the
 * file cannot be written, or is given to this node by something that would not know: a link, or a file that is read-only.
 */
export function writeGossipKeys(path: string, keys: readonly Uint8Array[]): void {
  assert(keys.length > 0 && keys.length <= limits.gossipKeysMax, "a keyring has keys, not too many");
  assert(
    keys.every(({ length }) => keyLengths.includes(length)),
    "keys have 16, 24 or 32 bytes",
  );
  try {
    const before = lstatSync(path, { throwIfNoEntry: false });
    if (before !== undefined) requireOwn(path, before);
    removeLeftovers(path);
    replaceFile(path, [heading, ...keys.map(base64), ""].join("\n"));
  } catch (error) {
    if (error instanceof LedgerError) throw error;
    throw unwritable(path, systemErrorText(error), "make its directory writable for this user", error);
  }
}

function readText(path: string, serverLog: KeyFileLog | undefined): string {
  try {
    // Without waiting for somebody to write, if it is a pipe.
    return withFile(path, constants.O_RDONLY | (constants.O_NONBLOCK ?? 0), (descriptor) => {
      const stat = fstatSync(descriptor);
      if (!stat.isFile()) throw invalid(path, "it is no file");
      checkKeyFileMode({ path, descriptor, serverLog, exposed: (mode) => refuseMode(path, mode) });
      if (stat.size > limits.gossipKeyFileBytesMax)
        throw invalid(path, `it has ${stat.size} bytes, more than ${limits.gossipKeyFileBytesMax}`);
      return asWritten(keyFileText(readFileSync(descriptor)));
    });
  } catch (error) {
    if (error instanceof LedgerError) throw error;
    const make = "name a file that is there, or make one with `converge-ledger keygen --gossip -o FILE`";
    const { why, remedy = make } = readingFailure(path, error);
    const text = `${path} cannot be read: ${why}`;
    throw keysError(text, { reason: "GOSSIP_KEYS_UNREADABLE", value: path, remedy }, error);
  }
}

function refuseMode(path: string, mode: string): never {
  const text = `${path} has mode ${mode}: its keys can be used by others than their owner, so they are not used`;
  const remedy = `run chmod 600 ${path}, and replace the keys if anybody may have read them`;
  throw keysError(text, { reason: "GOSSIP_KEYS_EXPOSED", value: path, remedy });
}

/** Throws if a file seems to be somebody else's to change. */
function requireOwn(path: string, stat: Stats): void {
  const remedy = "change the keys where they come from, or give each node a file of its own";
  if (stat.isSymbolicLink()) throw unwritable(path, "it is a link", remedy);
  if (!stat.isFile()) throw unwritable(path, "it is no file", remedy);
  if ((stat.mode & 0o200) === 0) throw unwritable(path, "it is read-only", remedy);
}

function invalid(path: string, why: string): LedgerError {
  const remedy =
    "write one base64 key of 16, 24 or 32 bytes a line, as `converge-ledger keygen --gossip` does";
  return keysError(`${path} cannot be used: ${why}`, { reason: "GOSSIP_KEYS_INVALID", value: path, remedy });
}

function unwritable(path: string, why: string, remedy: string, cause?: unknown): LedgerError {
  const facts = { reason: "GOSSIP_KEYS_UNWRITABLE", value: path, remedy };
  return keysError(`The gossip keys in ${path} cannot be changed: ${why}`, facts, cause);
}

function keysError(text: string, facts: ErrorFacts, cause?: unknown): LedgerError {
  return new LedgerError("FAILED_PRECONDITION", text, facts, { cause });
}

/** AES-GCM of the runtime. */
export const nodeCipher: Cipher = {
  seal(key, nonce, plain, additional) {
    const cipher = createCipheriv(algorithmOf(key), key, nonce);
    if (additional.length > 0) cipher.setAAD(additional);
    const sealed = new Uint8Array(plain.length + tagBytes);
    sealed.set(cipher.update(plain));
    const rest = cipher.final();
    assert(rest.length === 0, "GCM gives out every byte at once");
    sealed.set(cipher.getAuthTag(), plain.length);
    return sealed;
  },

  open(key, nonce, sealed, additional) {
    const plainBytes = sealed.length - tagBytes;
    if (plainBytes < 0) return undefined;
    const decipher = createDecipheriv(algorithmOf(key), key, nonce, { authTagLength: tagBytes });
    if (additional.length > 0) decipher.setAAD(additional);
    decipher.setAuthTag(sealed.subarray(plainBytes));
    const plain = decipher.update(sealed.subarray(0, plainBytes));
    try {
      decipher.final();
    } catch {
      return undefined;
    }
    return plain;
  },
};

const tagBytes = 16;

function algorithmOf(key: Uint8Array): "aes-128-gcm" | "aes-192-gcm" | "aes-256-gcm" {
  assert(key.length === 16 || key.length === 24 || key.length === 32, "a key is 16, 24 or 32 bytes");
  return key.length === 16 ? "aes-128-gcm" : key.length === 24 ? "aes-192-gcm" : "aes-256-gcm";
}
