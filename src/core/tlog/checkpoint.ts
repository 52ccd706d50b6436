/**
 * The text of a checkpoint: which log, how many leaves, which root. [C2SP tlog-checkpoint](https://c2sp.org/tlog-checkpoint)
 *
 * @module
 */

import { refused } from "../reasons.ts";
import { assert } from "../assert.ts";
import { base64, unbase64 } from "../base64.ts";
import { type LedgerError, quote } from "../errors.ts";
import { type Hash, hashBytes, type Hasher } from "../hasher.ts";
import { hex } from "../hex.ts";
import { sameBytes } from "../same-bytes.ts";
import { verifyConsistency } from "../merkle/consistency-proof.ts";
import { generationsText } from "./origin.ts";
import { matchKeys, parseNote, type SignatureToVerify } from "./signed-note.ts";
import { isKeyName, type VerifierKey } from "./verifier-key.ts";

export interface Checkpoint {
  readonly origin: string;
  /** Leaves in the tree. */
  readonly size: number;
  readonly root: Hash;
}

/** Returns the text that is signed. */
export function checkpointBody({ origin, size, root }: Checkpoint): string {
  assert(isKeyName(origin), "an origin is also the name of the keys that sign it");
  assert(Number.isSafeInteger(size) && size >= 0, "the size of a tree is an exact number");
  assert(root.length === hashBytes, "a root has 32 bytes");
  return `${origin}\n${size}\n${base64(root)}\n`;
}

/** Throws INVALID_ARGUMENT unless `text` is exactly what {@link checkpointBody} writes: it has no extension lines. */
export function parseCheckpoint(text: string): Checkpoint {
  const lines = text.split("\n");
  const [origin = "", sizeText = "", rootText = ""] = lines;
  if (lines.length !== 4 || lines[3] !== "") throw malformed("is not three lines: origin, size and root");
  if (!isKeyName(origin))
    throw malformed(`has the origin ${quote(origin)}, which is empty or has spaces or a plus`);
  const size = parseDecimal(sizeText);
  if (size === undefined) throw malformed(`has the size ${quote(sizeText)}, not a whole number below 2^53`);
  const root = unbase64(rootText);
  if (root?.length !== hashBytes) throw malformed(`has the root ${quote(rootText)}, not base64 of 32 bytes`);
  return { origin, size, root };
}

/** Returns the checkpoint in a signed note, without looking at who signed. Throws INVALID_ARGUMENT. */
export function checkpointIn(note: string): Checkpoint {
  return parseCheckpoint(parseNote(note).text);
}

/** Returns a whole number below 2^53 in decimal digits without leading zeros, undefined if `text` is anything else. */
export function parseDecimal(text: string): number | undefined {
  if (!/^(?:0|[1-9][0-9]{0,15})$/.test(text)) return undefined;
  const value = Number(text);
  return Number.isSafeInteger(value) ? value : undefined;
}

function malformed(fault: string): LedgerError {
  return refused("CHECKPOINT_MALFORMED", `Checkpoint ${fault}`);
}

interface CheckpointPair {
  /** Two signed notes, in any order. */
  readonly checkpoints: readonly [string, string];
  /** The consistency proof between their sizes; not needed if these are equal. */
  readonly hashes: readonly Hash[];
  readonly keys: readonly VerifierKey[];
  readonly hasher: Hasher;
}

/** It counts once every one of `signatures` is verified. */
export interface CheckedPair {
  /**
   * `same`: one state. `grown`: the second has all of the first. `fork`: two roots of one size, so the log has told two
   * histories, and the two signed checkpoints prove it to anybody. Never of two generations.
   */
  readonly kind: "same" | "grown" | "fork";
  /** The smaller, or the one given first. */
  readonly first: Checkpoint;
  readonly second: Checkpoint;
  /** Of both. At least one of each. */
  readonly signatures: readonly SignatureToVerify[];
  /** A sentence without a full stop. */
  readonly message: string;
}

interface PairMismatch {
  readonly kind: "mismatch";
  readonly part: "origin" | "key" | "proof";
  /** A sentence without a full stop that names both sides. */
  readonly message: string;
}

/**
 * Checks all of two saved checkpoints of one log, also of two of its generations, but their signatures, which it returns. A proof that fails shows only that
 * this proof is no good: ask for another. Throws INVALID_ARGUMENT if a note is malformed.
 */
export function checkCheckpointPair(pair: CheckpointPair): CheckedPair | PairMismatch {
  const { checkpoints, hashes, keys, hasher } = pair;
  const opened = checkpoints.map((text) => {
    const note = parseNote(text);
    return { note, checkpoint: parseCheckpoint(note.text) };
  });
  opened.sort((a, b) => a.checkpoint.size - b.checkpoint.size);
  const [first, second] = opened as [(typeof opened)[0], (typeof opened)[0]];
  const { origin } = first.checkpoint;
  const generations = generationsText(origin, second.checkpoint.origin);
  if (second.checkpoint.origin !== origin && generations === undefined) {
    const message = `one checkpoint is of ${origin}, the other of ${second.checkpoint.origin}`;
    return { kind: "mismatch", part: "origin", message };
  }
  const signatures: SignatureToVerify[] = [];
  for (const { note, checkpoint } of opened) {
    const matched = matchKeys(note, checkpoint.origin, keys);
    if (typeof matched === "string") return { kind: "mismatch", part: "key", message: matched };
    signatures.push(...matched.signatures);
  }
  const compared = compare(first.checkpoint, second.checkpoint, hashes, hasher);
  if (generations !== undefined && compared.kind !== "same" && compared.kind !== "grown") {
    // What a generation has lost is no contradiction: it has a name of its own.
    const message = `${second.checkpoint.origin} of size ${second.checkpoint.size} is not shown to have all of ${origin} of size ${first.checkpoint.size}; ${generations}`;
    return { kind: "mismatch", part: compared.kind === "fork" ? "origin" : "proof", message };
  }
  if (compared.kind === "mismatch") return compared;
  return { ...compared, first: first.checkpoint, second: second.checkpoint, signatures };
}

function compare(
  first: Checkpoint,
  second: Checkpoint,
  hashes: readonly Hash[],
  hasher: Hasher,
): Pick<CheckedPair, "kind" | "message"> | PairMismatch {
  const { origin, size } = first;
  if (size === second.size) {
    if (sameBytes(first.root, second.root))
      return { kind: "same", message: `both checkpoints are of size ${size}` };
    const roots = `${hex(first.root)} and ${hex(second.root)}`;
    return {
      kind: "fork",
      message: `FORK: ${origin} signed two histories of ${size} entries, with the roots ${roots}`,
    };
  }
  if (verifyConsistency({ first, second, hashes }, hasher))
    return {
      kind: "grown",
      message: `${origin} grew from ${size} to ${second.size} and changed nothing before`,
    };
  const message = `the ${hashes.length} hashes do not lead from size ${size} to size ${second.size}: the proof is wrong, or the log changed`;
  return { kind: "mismatch", part: "proof", message };
}
