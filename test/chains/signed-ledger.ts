/** A ledger that signs whatever it is given, with fixed keys, as a dishonest operator would. */

import { createPublicKey, type KeyObject, sign } from "node:crypto";
import { ByteWriter } from "../../src/core/byte-writer.ts";
import { type Cause, causesText } from "../../src/core/causes.ts";
import { causesMetadataName, type Entry, writeRecord } from "../../src/core/entry.ts";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import type { EntryLine } from "../../src/core/tlog/chain-file.ts";
import { checkpointBody } from "../../src/core/tlog/checkpoint.ts";
import { cosignedMessage } from "../../src/core/tlog/cosignature.ts";
import { formatEvidence, leafHash } from "../../src/core/tlog/evidence.ts";
import { hashedOrigin } from "../../src/core/tlog/hashed-origin.ts";
import { headRecord } from "../../src/core/tlog/records.ts";
import { formatNote } from "../../src/core/tlog/signed-note.ts";
import { formatTwoSteps } from "../../src/core/tlog/two-steps.ts";
import { formatVerifierKey, keyIdOf, keyTypes } from "../../src/core/tlog/verifier-key.ts";
import { referenceHasher as hasher } from "../hash/reference-hasher.ts";
import { expectedRoot } from "../support/expected-tree.ts";
import { privateKeyOfSeed } from "../support/private-key-of-seed.ts";

interface Signer {
  readonly name: string;
  readonly privateKey: KeyObject;
  readonly publicKey: Uint8Array;
}

function signer(name: string): Signer {
  const privateKey = privateKeyOfSeed(hasher.sha256(encodeUtf8(name)));
  const publicKey = createPublicKey(privateKey).export({ format: "der", type: "spki" }).subarray(-32);
  return { name, privateKey, publicKey };
}

const nodes = [signer("ledger.example/n1"), signer("ledger.example/n2")] as const;
const restored = signer("ledger.example/n1@5");
export const restoredKey = formatVerifierKey(restored.name, restored.publicKey, hasher);
const witness = signer("witness.example");
export const nodeKeys = nodes.map(({ name, publicKey }) => formatVerifierKey(name, publicKey, hasher));
const witnessKey = formatVerifierKey(witness.name, witness.publicKey, hasher, keyTypes.witness);
export const policy = `${nodeKeys.map((key) => `log ${key}\n`).join("")}witness w ${witnessKey}\nquorum w\n`;

export interface SignedEntry extends Cause {
  readonly record: Uint8Array;
  readonly payload: Uint8Array;
}

export interface Signing {
  readonly node?: 0 | 1;
  readonly generation?: number;
  readonly isCosigned?: boolean;
}

export class SignedLedger {
  readonly #contexts = new Map<string, Uint8Array[]>();
  #lamport = 0n;

  add(
    contextId: string,
    text: string,
    causes: readonly Cause[] = [],
    fields: Partial<Entry> = {},
  ): SignedEntry {
    this.#lamport += 1n;
    const sequence = this.#leaves(contextId).length + 1;
    const entry: Entry = {
      id: `id-${sequence}`,
      key: "facts",
      payload: encodeUtf8(text),
      sequence,
      appendedAtNs: 1_700_000_000_000_000_000n,
      lamport: this.#lamport,
      metadata: causes.length === 0 ? [] : [[causesMetadataName, causesText(causes)]],
      ...fields,
    };
    const writer = new ByteWriter();
    writeRecord(writer, contextId, entry, hasher.sha256(entry.payload));
    const record = writer.copy();
    const signed = {
      contextId,
      sequence,
      contentHash: leafHash(record, hasher),
      record,
      payload: entry.payload,
    };
    this.#contexts.set(contextId, [...this.#leaves(contextId), signed.contentHash]);
    return signed;
  }

  line({ contextId, sequence, record, payload }: SignedEntry): EntryLine {
    return { record, payload, hashes: pathIn(this.#leaves(contextId), sequence - 1) };
  }

  /** Returns evidence in two steps, below a log of logs with one leaf. */
  evidence(entry: SignedEntry, { node = 0, generation = 1, isCosigned = true }: Signing = {}): string {
    const leaves = this.#leaves(entry.contextId);
    const head = headRecord({
      contextId: entry.contextId,
      generation,
      size: leaves.length,
      root: expectedRoot(leaves),
    });
    const body = checkpointBody({ origin: nodes[node].name, size: 1, root: leafHash(head, hasher) });
    const steps = {
      headRecord: head,
      entryRecord: entry.record,
      hashes: this.line(entry).hashes,
      stamp: undefined,
    };
    const checkpoint = signedNote(body, nodes[node], isCosigned);
    return formatEvidence({ record: formatTwoSteps(steps), index: 0, hashes: [], checkpoint });
  }

  /** Returns evidence under the context's first origin at the witness, signed after a restore. */
  restoredEvidence(entry: SignedEntry): string {
    const leaves = this.#leaves(entry.contextId);
    const origin = hashedOrigin("ledger.example", entry.contextId, 1, hasher);
    const body = checkpointBody({ origin, size: leaves.length, root: expectedRoot(leaves) });
    return formatEvidence({
      ...this.line(entry),
      index: entry.sequence - 1,
      checkpoint: signedNote(body, restored, true),
    });
  }

  #leaves(contextId: string): Uint8Array[] {
    return this.#contexts.get(contextId) ?? [];
  }
}

function signedNote(body: string, { name, privateKey, publicKey }: Signer, isCosigned: boolean): string {
  const own = {
    name,
    keyId: keyIdOf(name, publicKey, hasher),
    signature: sign(null, encodeUtf8(body), privateKey),
  };
  const cosignature = {
    name: witness.name,
    keyId: keyIdOf(witness.name, witness.publicKey, hasher, keyTypes.witness),
    signature: Buffer.concat([new Uint8Array(8), sign(null, cosignedMessage(body, 0n), witness.privateKey)]),
  };
  return formatNote(body, isCosigned ? [own, cosignature] : [own]);
}

/** RFC 6962, section 2.1.1. */
export function pathIn(leaves: readonly Uint8Array[], index: number): Uint8Array[] {
  if (leaves.length === 1) return [];
  const split = 2 ** Math.ceil(Math.log2(leaves.length) - 1);
  const [left, right] = [leaves.slice(0, split), leaves.slice(split)];
  return index < split
    ? [...pathIn(left, index), expectedRoot(right)]
    : [...pathIn(right, index - split), expectedRoot(left)];
}
