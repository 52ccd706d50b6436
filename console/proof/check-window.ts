/**
 * Checks entries against one signed checkpoint of their context.
 *
 * @module
 */

import { verifyEd25519 } from "../../src/client/ed25519.ts";
import { contentHash, sortMetadata } from "../../src/core/entry.ts";
import { accountsFor, recordedErasure } from "../../src/core/erasure.ts";
import type { Hasher } from "../../src/core/hasher.ts";
import { hex } from "../../src/core/hex.ts";
import { sameBytes } from "../../src/core/same-bytes.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { type Checkpoint, parseCheckpoint } from "../../src/core/tlog/checkpoint.ts";
import { parseContextOrigin } from "../../src/core/tlog/origin.ts";
import { matchKeys, parseNote } from "../../src/core/tlog/signed-note.ts";
import type { VerifierKey } from "../../src/core/tlog/verifier-key.ts";
import { count } from "../shell/format.ts";
import { keysFor, signerOf } from "../../src/core/tlog/node-key.ts";
import { openTree, type SignedTree } from "./signed-tree.ts";
import { Mismatch, type ProofState } from "./state.ts";

export interface CheckpointMemory {
  /** Roots are hexadecimal. */
  all(): readonly { readonly origin: string; readonly size: number; readonly root: string }[];
  keep(checkpoint: Checkpoint): void;
}

/** What the server says about one context. None of it is believed. */
export interface LogSource {
  checkpoint(): Promise<string>;
  /** `path` is below `/tlog/contexts/`. */
  tile(path: string): Promise<Uint8Array>;
  erasures(after: bigint, limit: number): AsyncIterable<Entry>;
}

export interface WindowParts {
  readonly contextId: string;
  readonly keys: readonly VerifierKey[];
  readonly source: LogSource;
  readonly memory: CheckpointMemory;
  readonly hasher: Hasher;
  /** Takes the final state of an entry. */
  readonly settle: (entry: Entry, state: ProofState) => void;
}

const recordsMax = 1000;

/** Tells if an entry has the hash that it came with or, if it came as erased, no contents. */
export function isIntact(contextId: string, entry: Entry, hasher: Hasher): boolean {
  if (entry.sequence < 1n || entry.sequence > Number.MAX_SAFE_INTEGER) return false;
  const fields = fieldsOf(entry);
  if (entry.erased === undefined) return sameBytes(contentHash(contextId, fields, hasher), entry.contentHash);
  return entry.id.length + entry.key.length + entry.payload.length + fields.metadata.length === 0;
}

function fieldsOf(entry: Entry): Parameters<typeof contentHash>[1] {
  return {
    ...entry,
    sequence: Number(entry.sequence),
    metadata: sortMetadata(Object.entries(entry.metadata)),
  };
}

/** Settles intact entries, except those that the checkpoint does not cover yet. Rejects with Mismatch, or with why it cannot check. */
export async function checkWindow(entries: readonly Entry[], parts: WindowParts): Promise<void> {
  const { tree, signer } = await trustedTree(parts);
  const where = `a checkpoint of this context up to entry ${count(tree.size)}, signed by ${signer} with a key that you trust.`;
  const signed: ProofState = { kind: "signed", reason: `Hashed in this page, and included in ${where}` };
  const erased = new Set<Entry>();
  const check = async (entry: Entry): Promise<void> => {
    if (!(await isIn(tree, entry)))
      parts.settle(entry, {
        kind: "does not match",
        reason: "The signed history has another entry in this place.",
      });
    else if (entry.erased === undefined) parts.settle(entry, signed);
    else erased.add(entry);
  };
  await Promise.all(entries.filter(({ sequence }) => sequence <= tree.size).map(check));
  await checkErasures(erased, tree, where, parts);
}

async function isIn(tree: SignedTree, entry: Entry): Promise<boolean> {
  return sameBytes(await tree.leaf(Number(entry.sequence)), entry.contentHash);
}

async function trustedTree({
  contextId,
  keys,
  source,
  memory,
  hasher,
}: WindowParts): Promise<{ tree: SignedTree; signer: string }> {
  // Read first: what another tab remembers during the call may be newer than the answer.
  const known = memory.all();
  const note = parseNote(await source.checkpoint());
  const checkpoint = parseCheckpoint(note.text);
  const { origin } = checkpoint;
  const signer = signerOf(origin);
  if (signer === undefined || parseContextOrigin(origin)?.contextId !== contextId)
    throw new Mismatch("The server sent a checkpoint of another context.");
  const matched = matchKeys(note, origin, keysFor(origin, keys, hasher));
  if (typeof matched === "string") throw new Error(`${signer} signs with a key that you do not trust yet`);
  for (const signature of matched.signatures)
    if (!(await verifyEd25519(signature))) throw new Mismatch("The signature of the checkpoint is wrong.");
  const log = origin.slice(origin.lastIndexOf("/") + 1);
  const tree = await openTree(checkpoint, (path) => source.tile(`${log}/${path}`), hasher);
  const earlier = known.find((other) => other.origin === origin);
  if (earlier && (earlier.size > tree.size || hex(await tree.rootAt(earlier.size)) !== earlier.root))
    throw new Mismatch(
      `This history contradicts the checkpoint up to entry ${count(earlier.size)} that this browser verified earlier. Ask the operator if the ledger was restored from an older copy.`,
    );
  memory.keep(checkpoint);
  return { tree, signer };
}

/** An erased entry cannot be hashed. So that a server cannot withhold one that way, it must show the signed record of the erasure. */
async function checkErasures(
  open: Set<Entry>,
  tree: SignedTree,
  where: string,
  { contextId, source, hasher, settle }: WindowParts,
): Promise<void> {
  let read = 0;
  // A record that was re-appended after a fork is not where the entry says.
  for (const isAsNamed of [true, false]) {
    if (open.size === 0) return;
    const starts = [...open].map(({ sequence, erased }) =>
      Math.max(Number(sequence), isAsNamed ? Number(erased?.recordSequence) - 1 : 0),
    );
    read = 0;
    for await (const record of source.erasures(BigInt(Math.min(tree.size, ...starts)), recordsMax)) {
      read += 1;
      const erasure = recordedErasure(fieldsOf(record));
      for (const entry of open) {
        if (!entry.erased || !accountsFor(erasure, Number(entry.sequence), entry.erased)) continue;
        if (record.sequence <= tree.size) {
          if (!isIntact(contextId, record, hasher) || !(await isIn(tree, record))) break;
          const reason = `The contents are gone, so they and the time are not proven. Entry ${count(record.sequence)} records the erasure, and is included in ${where}`;
          settle(entry, { kind: "erased", reason });
        }
        open.delete(entry);
      }
      if (open.size === 0) return;
    }
  }
  const state: ProofState =
    read < recordsMax
      ? { kind: "does not match", reason: "It came as erased, and no signed entry records the erasure." }
      : {
          kind: "erased, unchecked",
          reason: `Its erasure is not among the ${count(recordsMax)} records that were read.`,
        };
  for (const entry of open) settle(entry, state);
}
