import {
  type Frontier,
  type Hash,
  hashBytes,
  type Hasher,
  packHashes,
  type ProfileName,
  type SingleHasher,
  unpackHashes,
} from "../hasher.ts";
import { joinBytes } from "../join-bytes.ts";

/** The message of a node ends with its two children. RFC 6962 puts the byte 1 before them. */
const prefixed = new Uint8Array(1 + 2 * hashBytes).fill(1);
const nodeMessages: Readonly<Record<ProfileName, Uint8Array>> = {
  rfc6962: prefixed,
  seed: prefixed.subarray(1),
};

/** Returns a Hasher that hashes one node after the other: the definition that faster ones are compared with. */
export function batchHashing(single: SingleHasher): Hasher {
  return { ...single, sha256Many, parents, pyramid, extend };

  function node(left: Hash, right: Hash, profile: ProfileName): Hash {
    prefixed.set(left, 1);
    prefixed.set(right, 1 + hashBytes);
    return single.sha256(nodeMessages[profile]);
  }

  function sha256Many(messages: readonly Uint8Array[]): Uint8Array {
    return packHashes(messages.map((message) => single.sha256(message)));
  }

  function parents(level: Uint8Array, profile: ProfileName): Uint8Array {
    const count = Math.floor(level.length / (2 * hashBytes));
    const above = new Uint8Array(hashBytes * count);
    for (let index = 0; index < count; index += 1)
      above.set(node(hashAt(level, 2 * index), hashAt(level, 2 * index + 1), profile), hashBytes * index);
    return above;
  }

  function pyramid(leaves: Uint8Array, profile: ProfileName): Uint8Array {
    const levels: Uint8Array[] = [];
    for (let level = parents(leaves, profile); level.length > 0; level = parents(level, profile))
      levels.push(level);
    return joinBytes(levels);
  }

  function extend(frontier: Frontier, leaves: Uint8Array, profile: ProfileName): Frontier {
    const subtrees = unpackHashes(frontier.subtrees);
    let { size } = frontier;
    for (let at = 0; at < leaves.length; at += hashBytes) {
      let hash: Hash = leaves.slice(at, at + hashBytes);
      // Every trailing 1-bit of the old size is a subtree that this leaf doubles.
      for (let rest = size; rest % 2 === 1; rest = (rest - 1) / 2) {
        const left = subtrees.pop();
        if (left !== undefined) hash = node(left, hash, profile);
      }
      subtrees.push(hash);
      size += 1;
    }
    return { size, subtrees: packHashes(subtrees) };
  }
}

function hashAt(packed: Uint8Array, index: number): Hash {
  return packed.subarray(hashBytes * index, hashBytes * (index + 1));
}
