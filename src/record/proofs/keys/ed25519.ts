/**
 * Ed25519 with raw 32-byte keys. [RFC 8032](https://www.rfc-editor.org/rfc/rfc8032)
 *
 * @module
 */

import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  sign,
  verify,
} from "node:crypto";
import { assert } from "../../../core/assert.ts";
import type { SingleHasher } from "../../../core/hasher.ts";
import { hex } from "../../../core/hex.ts";
import { limits } from "../../../core/limits.ts";
import { asWritten } from "../../../core/text-file.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import type { CheckpointSigner } from "../integrity.ts";
import type { NodeKeys } from "./node-keys.ts";
import { checkLogName } from "../../../core/tlog/origin.ts";
import { formatNote, parseNote } from "../../../core/tlog/signed-note.ts";
import { formatVerifierKey, keyIdOf } from "../../../core/tlog/verifier-key.ts";
import { sha256Hex } from "../../../system/sha256.ts";

const keyBytes = 32;
const signatureBytes = 64;
/** What stands before the point in SPKI. [RFC 8410](https://www.rfc-editor.org/rfc/rfc8410) */
const spkiPrefix = Buffer.from("302a300506032b6570032100", "hex");

/** Returns the signature of `message`, 64 bytes. */
export function signEd25519(privateKey: KeyObject, message: Uint8Array): Uint8Array {
  return new Uint8Array(sign(undefined, message, privateKey));
}

/** Tells whether `signature` is one of `message` by the holder of a raw public key. */
export function verifyEd25519(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  if (signature.length !== signatureBytes) return false;
  // Some bytes are no point of the curve; nobody signs with them.
  return unlessThrown(() => verify(undefined, message, publicKeyObject(publicKey), signature)) ?? false;
}

/** Returns the raw public key of a private or public key. */
export function rawPublicKey(key: KeyObject): Uint8Array {
  assert(key.asymmetricKeyType === "ed25519", "the key is of Ed25519");
  const publicKey = key.type === "private" ? createPublicKey(key) : key;
  const der = publicKey.export({ format: "der", type: "spki" });
  return new Uint8Array(der.subarray(-keyBytes));
}

/** Returns a raw public key as node:crypto wants it. */
export function publicKeyObject(publicKey: Uint8Array): KeyObject {
  assert(publicKey.length === keyBytes, "an Ed25519 public key has 32 bytes");
  const key = Buffer.concat([spkiPrefix, publicKey]);
  return createPublicKey({ key, format: "der", type: "spki" });
}

export interface NodeKeySet {
  /** The keys that sign, newest first. At least one. */
  readonly active: readonly SigningKey[];
  /** Raw public keys that signed once, newest first. */
  readonly retired: readonly Uint8Array[];
}

export interface SigningKey {
  readonly privateKey: KeyObject;
  /** Raw, 32 bytes. */
  readonly publicKey: Uint8Array;
}

/** Thrown with a phrase that says what is wrong with the text. */
export class KeyTextError extends Error {
  override readonly name = "KeyTextError";
}

const checksum = /^# sha256 ([0-9a-f]{64})\n/;

export function signingKey(privateKey: KeyObject): SigningKey {
  return { privateKey, publicKey: rawPublicKey(privateKey) };
}

export function newSigningKey(): SigningKey {
  return signingKey(generateKeyPairSync("ed25519").privateKey);
}

export function formatKeyText({ active, retired }: NodeKeySet): string {
  const privates = active.map(({ privateKey }) => privateKey.export({ format: "pem", type: "pkcs8" }));
  const publics = retired.map((key) => publicKeyObject(key).export({ format: "pem", type: "spki" }));
  const blocks = [...privates, ...publics].join("");
  return `# sha256 ${sha256Hex(blocks)}\n${blocks}`;
}

/** Throws KeyTextError unless a text holds keys, each once, and nothing else. Blanks and line ends may have been changed. */
export function parseKeyText(received: string): NodeKeySet {
  const text = asWritten(received)
    .replaceAll(/[ \t]+$/gm, "")
    .replace(/\n*$/, "\n");
  if (text.trim() === "") throw new KeyTextError("it is empty");
  const line = checksum.exec(text);
  const blocks = text.slice(line?.[0].length ?? 0);
  if (line !== null && sha256Hex(blocks) !== line[1])
    throw new KeyTextError("its first line is not the checksum of the rest");
  const keys = parseBlocks(blocks);
  const active = keys.filter(({ type }) => type === "private").map(signingKey);
  const retired = keys.filter(({ type }) => type === "public").map(rawPublicKey);
  if (active.length === 0) throw new KeyTextError("it has no private key");
  if (active.length > limits.signingKeysMax)
    throw new KeyTextError(`it has ${active.length} private keys, more than ${limits.signingKeysMax}`);
  if (keys.slice(0, active.length).some(({ type }) => type !== "private"))
    throw new KeyTextError("a public key stands before a private one");
  const publicKeys = new Set([...active.map(({ publicKey }) => publicKey), ...retired].map(hex));
  if (publicKeys.size !== keys.length) throw new KeyTextError("it has a key twice");
  return { active, retired };
}

function parseBlocks(text: string): KeyObject[] {
  const block = /\s*(-----BEGIN (PRIVATE|PUBLIC) KEY-----\r?\n[A-Za-z0-9+/=\r\n]+-----END \2 KEY-----)\s*/y;
  const keys: KeyObject[] = [];
  while (block.lastIndex < text.length) {
    const at = block.lastIndex;
    const [, pem, kind] = block.exec(text) ?? [];
    if (pem === undefined)
      throw new KeyTextError(
        `line ${text.slice(0, at).split("\n").length} does not begin a whole key in PEM`,
      );
    keys.push(parseBlock(pem, kind === "PRIVATE", keys.length + 1));
  }
  return keys;
}

function parseBlock(pem: string, isPrivate: boolean, ordinal: number): KeyObject {
  let key: KeyObject;
  try {
    key = isPrivate ? createPrivateKey(pem) : createPublicKey(pem);
  } catch (error) {
    throw new KeyTextError(`key ${ordinal} cannot be read`, { cause: error });
  }
  if (key.asymmetricKeyType === "ed25519") return key;
  throw new KeyTextError(`key ${ordinal} is of type ${key.asymmetricKeyType}, not Ed25519`);
}

export type KeySigner = Omit<CheckpointSigner, "contradicted">;

export interface CheckpointSignerOptions {
  readonly logName: string;
  readonly keys: Pick<NodeKeys, "current">;
  readonly hasher: SingleHasher;
}

/** Returns a signer with the keys of this node. Throws INVALID_ARGUMENT if `logName` cannot be a log name. */
export function createCheckpointSigner({ logName, keys, hasher }: CheckpointSignerOptions): KeySigner {
  checkLogName(logName);
  return { logName, sign, verifierKeys, hasSigned };

  async function sign(origin: string, body: string): Promise<string> {
    const message = encodeUtf8(body);
    const signatures = keys.current().active.map(({ privateKey, publicKey }) => ({
      name: origin,
      keyId: keyIdOf(origin, publicKey, hasher),
      signature: signEd25519(privateKey, message),
    }));
    return formatNote(body, signatures);
  }

  async function verifierKeys(origin: string): Promise<readonly string[]> {
    return publicKeysOf(keys.current()).map((publicKey) => formatVerifierKey(origin, publicKey, hasher));
  }

  function hasSigned(origin: string, note: string): boolean {
    const { text, signatures } = parseNote(note);
    const message = encodeUtf8(text);
    return publicKeysOf(keys.current()).some((publicKey) => {
      const keyId = keyIdOf(origin, publicKey, hasher);
      const own = signatures.filter((one) => one.name === origin && one.keyId === keyId);
      return own.some(({ signature }) => verifyEd25519(publicKey, message, signature));
    });
  }
}

/** Returns all that ever signed, newest first. */
export function publicKeysOf({ active, retired }: NodeKeySet): readonly Uint8Array[] {
  return [...active.map(({ publicKey }) => publicKey), ...retired];
}
