/**
 * The manifest of a derived index: its definition, its position in the commit order, and its segments. It is stored as JSON behind
 * a checksum. Servers of other versions read it too, so fields are only ever added.
 *
 * @module
 */

import type { Hasher } from "../../core/hasher.ts";
import type { Random } from "../../core/ports.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { decodeUtf8, encodeUtf8 } from "../../core/utf8.ts";
import type { SegmentInfo } from "./segments.ts";

/** An index is built again when one of these changes. */
export interface IndexDefinition {
  /** The version of the segments' layout. A server with another one cannot read or rewrite them. */
  readonly format: number;
  /** Names the function from entries to terms, such as the version of a tokenizer. */
  readonly derivation: string;
  /** The result of `normalPatterns`; empty if the index is turned off. */
  readonly patterns: readonly string[];
  /** The operator changes it to have the index built again. */
  readonly generation?: number;
}

export interface StoredSegment extends SegmentInfo {
  /** Earlier segments have all entries up to this position, and this segment none of them. */
  readonly after: number;
}

export interface Manifest {
  readonly definition: IndexDefinition;
  /** Random for each build. */
  readonly seed: number;
  /** `CommitOrder.id` in hexadecimal. */
  readonly orderId: string;
  /** The segments have the entries up to this position. */
  readonly position: number;
  /** Identifies the entry at `position`; undefined if that is not known. */
  readonly mark?: PositionMark | undefined;
  /** Grows with each erasure. Entries that were read under a lower count may have been erased since. */
  readonly erasures: number;
  /** Set while a server asks the others not to write. */
  readonly turn?: number | undefined;
  /** The time since 1970 until which the indexing server waits for another service. No server stands in for it meanwhile. */
  readonly waitsUntilMs?: number | undefined;
  /** Identifies the service whose answers the segments have, such as an embedding model; undefined if that is not known. */
  readonly fingerprint?: string | undefined;
  /** True once a damaged entry was met. Its true terms are lacking even after its repair, until the index is built again. */
  readonly lacksDamaged?: boolean | undefined;
  /** In the order of their positions. */
  readonly segments: readonly StoredSegment[];
}

export interface PositionMark {
  readonly contextId: string;
  readonly sequence: number;
  /** The first bytes of the content hash, in hexadecimal; empty if the entry was gone or damaged. */
  readonly hashPrefix: string;
}

const checksumBytes = 8;

export function newManifest(definition: IndexDefinition, orderId: string, random: Random): Manifest {
  return { definition, seed: randomId(random) % 2 ** 32, orderId, position: 0, erasures: 0, segments: [] };
}

export function encodeManifest(manifest: Manifest | undefined, hasher: Hasher): Uint8Array {
  if (manifest === undefined) return new Uint8Array(0);
  const json = encodeUtf8(JSON.stringify(manifest));
  const bytes = new Uint8Array(checksumBytes + json.length);
  bytes.set(hasher.sha256(json).subarray(0, checksumBytes));
  bytes.set(json, checksumBytes);
  return bytes;
}

/** Returns undefined for an empty or damaged manifest. */
export function decodeManifest(bytes: Uint8Array, hasher: Hasher): Manifest | undefined {
  const json = bytes.subarray(checksumBytes);
  const checksum = hasher.sha256(json).subarray(0, checksumBytes);
  const isIntact = json.length > 0 && sameBytes(checksum, bytes.subarray(0, checksumBytes));
  return isIntact ? (JSON.parse(decodeUtf8(json)) as Manifest) : undefined;
}

/** Tells if a server with the definition `own` can search and extend an index. */
export function isCompatible(own: IndexDefinition, stored: IndexDefinition): boolean {
  return own.format === stored.format && own.derivation === stored.derivation;
}

export function sameDefinition(a: IndexDefinition, b: IndexDefinition): boolean {
  return (
    isCompatible(a, b) &&
    (a.generation ?? 0) === (b.generation ?? 0) &&
    a.patterns.join("\n") === b.patterns.join("\n")
  );
}

/** Returns a random safe integer above 0. */
export function randomId(random: Random): number {
  const bytes = new Uint8Array(6);
  random.fill(bytes);
  return bytes.reduce((id, byte) => id * 256 + byte, 0) + 1;
}
