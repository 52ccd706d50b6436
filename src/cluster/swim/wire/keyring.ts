import { joinBytes } from "../../../core/join-bytes.ts";
import { refused } from "../../../core/reasons.ts";
import { limits } from "../../../core/limits.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import type { SwimRandom } from "../swim-options.ts";

/** The keys of a cluster. All of them open, the first one, the primary, seals. Without any, gossip is plain text. */
export interface Keyring {
  /** Of 16, 24 or 32 bytes each; none twice. */
  readonly keys: readonly Uint8Array[];
}

export const emptyKeyring: Keyring = { keys: [] };
export const keyLengths: readonly number[] = [16, 24, 32];

/** Returns a keyring of copies of `keys`, the first of which is the primary. Throws LedgerError if one is no key. */
export function keyringOf(keys: readonly Uint8Array[]): Keyring {
  return keys.reduce(addKey, emptyKeyring);
}

/** Returns `ring` with a copy of `key` at its end; `ring` itself if it has the key. */
export function addKey(ring: Keyring, key: Uint8Array): Keyring {
  if (!keyLengths.includes(key.length))
    throw refused("GOSSIP_KEY_LENGTH", `Cannot add a gossip key: it has ${key.length} bytes`, {
      value: key.length,
      remedy: "use a key of 16, 24 or 32 bytes",
    });
  if (indexOf(ring, key) >= 0) return ring;
  if (ring.keys.length >= limits.gossipKeysMax)
    throw refused(
      "GOSSIP_KEYS_TOO_MANY",
      `Cannot add a gossip key: there are ${ring.keys.length}, as many as gossipKeysMax allows`,
      { value: ring.keys.length, limit: limits.gossipKeysMax },
    );
  return { keys: [...ring.keys, Uint8Array.from(key)] };
}

/** Returns `ring` with `key`, which it has, as its primary. */
export function useKey(ring: Keyring, key: Uint8Array): Keyring {
  const index = mustFind(ring, key, "use");
  return { keys: [...ring.keys.slice(index, index + 1), ...without(ring, index)] };
}

/** Returns `ring` without `key`, which it has and which is not its primary. */
export function removeKey(ring: Keyring, key: Uint8Array): Keyring {
  const index = mustFind(ring, key, "remove");
  if (index === 0) throw refused("GOSSIP_KEY_PRIMARY", "Cannot remove the gossip key: it is the primary");
  return { keys: without(ring, index) };
}

function mustFind(ring: Keyring, key: Uint8Array, action: "use" | "remove"): number {
  const index = indexOf(ring, key);
  if (index >= 0) return index;
  throw refused("GOSSIP_KEY_UNKNOWN", `Cannot ${action} the gossip key: it is not in the keyring`, {
    remedy: "add it first",
  });
}

function indexOf(ring: Keyring, key: Uint8Array): number {
  return ring.keys.findIndex((one) => sameBytes(one, key));
}

function without(ring: Keyring, index: number): Uint8Array[] {
  return ring.keys.filter((_, other) => other !== index);
}

const versionBytes = 1;
const nonceBytes = 12;
const tagBytes = 16;
const blockBytes = 16;

/** Bytes that sealing adds: version, nonce and tag. */
export const sealOverhead = versionBytes + nonceBytes + tagBytes;

/** Returns `plain`, sealed with `key` in the form of version 1, without padding. `additional` is what the opener must know too. */
export function seal(
  plain: Uint8Array,
  additional: Uint8Array,
  key: Uint8Array,
  { cipher, random }: { readonly cipher: Cipher; readonly random: SwimRandom },
): Uint8Array {
  const nonce = new Uint8Array(nonceBytes);
  random.fill(nonce);
  return joinBytes([Uint8Array.of(1), nonce, cipher.seal(key, nonce, plain, additional)]);
}

/** Returns what is in `sealed`, of version 0 or 1; undefined if no key of `keyring` opens it. */
export function open(
  sealed: Uint8Array,
  additional: Uint8Array,
  { keys }: Keyring,
  cipher: Cipher,
): Uint8Array | undefined {
  const version = sealed[0];
  if (sealed.length < sealOverhead || (version !== 0 && version !== 1)) return undefined;
  const nonce = sealed.subarray(versionBytes, versionBytes + nonceBytes);
  const body = sealed.subarray(versionBytes + nonceBytes);
  for (const key of keys) {
    const plain = cipher.open(key, nonce, body, additional);
    if (plain !== undefined) return version === 1 ? plain : unpadded(plain);
  }
  return undefined;
}

/** Returns `plain` without its padding, [PKCS #7](https://www.rfc-editor.org/rfc/rfc5652#section-6.3); undefined if that is none. */
function unpadded(plain: Uint8Array): Uint8Array | undefined {
  const padding = plain[plain.length - 1] ?? 0;
  if (plain.length % blockBytes !== 0 || padding < 1 || padding > blockBytes) return undefined;
  const length = plain.length - padding;
  return plain.subarray(length).every((byte) => byte === padding) ? plain.subarray(0, length) : undefined;
}

/** AES-GCM with a 16-byte tag. Implementations are synchronous and keep nothing of their arguments. */
export interface Cipher {
  /** `key` is 16, 24 or 32 bytes, `nonce` 12. Returns the ciphertext and its tag. */
  seal(key: Uint8Array, nonce: Uint8Array, plain: Uint8Array, additional: Uint8Array): Uint8Array;
  /** Returns the plain bytes; undefined if `sealed` was not sealed with this key, nonce and additional data. */
  open(
    key: Uint8Array,
    nonce: Uint8Array,
    sealed: Uint8Array,
    additional: Uint8Array,
  ): Uint8Array | undefined;
}
