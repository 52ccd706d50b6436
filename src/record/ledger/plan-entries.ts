/**
 * How inputs become entries: their places, times, ids and hashes.
 *
 * @module
 */

import { refused } from "../../core/reasons.ts";
import { mayBeKnown, uuidV7 } from "../../core/entry-id.ts";
import { encodeEntry } from "../../core/entry-wire.ts";
import { type Entry, leafInput, saltMetadataName, sortMetadata } from "../../core/entry.ts";
import type { Hasher } from "../../core/hasher.ts";
import { hex } from "../../core/hex.ts";
import { receive, tick } from "../../core/lamport.ts";
import { limits } from "../../core/limits.ts";
import type { Clock, Random } from "../../core/ports.ts";
import type { CheckedInput } from "../../core/validate.ts";
import type { ContextState, PlannedEntry } from "./context-state.ts";
import { PendingLeaves } from "./pending-leaves.ts";
import type { OtherWriters } from "./store-port.ts";

/** What gives a planned entry its time, id, hash and log. */
export interface Origin {
  readonly clock: Clock;
  readonly ids: IdSource;
  readonly hasher: Hasher;
  readonly others?: OtherWriters | undefined;
  /** Throws LedgerError if the context takes nothing but the record of an erasure for now. */
  checkContext?(contextId: string): void;
  newLog(): number;
}

/**
 * Gives inputs the next places in their context and moves `planned` there. Throws, and changes nothing, if an input has a
 * Lamport time out of range, the context is full, or another node decides what is next. Cost: two SHA-256 of the payload
 * and the record per entry.
 */
export function planEntries(
  state: ContextState,
  inputs: readonly CheckedInput[],
  origin: Origin,
): PlannedEntry[] {
  const leaves = new PendingLeaves(origin.hasher);
  const entries = planUnhashed(state, inputs, origin, leaves);
  leaves.flush();
  return entries;
}

/** As {@link planEntries}, but the entries have their hashes only once `leaves` is flushed. */
export function planUnhashed(
  state: ContextState,
  inputs: readonly CheckedInput[],
  origin: Origin,
  leaves: PendingLeaves,
): PlannedEntry[] {
  state.shared?.checkWritable();
  if (inputs.length === 0) return [];
  const nowNs = origin.clock.nowNs();
  const before = state.planned;
  let { latest, lamport, appendedAtNs, bytes } = before ?? noHead;
  const entries: (PlannedEntry & { log: number })[] = [];
  for (const input of inputs) {
    latest += 1;
    if (latest > limits.sequenceMax)
      throw refused("SEQUENCE_EXHAUSTED", "the context has 2^53-1 entries", { limit: limits.sequenceMax });
    lamport = input.receivedLamport === 0n ? tick(lamport) : receive(lamport, input.receivedLamport);
    appendedAtNs = nowNs > appendedAtNs ? nowNs : appendedAtNs + 1n;
    if (appendedAtNs > limits.timeNsMax)
      throw refused("TIME_EXHAUSTED", "the context's appended_at_ns has reached 2^63-1", {
        limit: limits.timeNsMax,
      });
    bytes += input.bytes;
    const id = input.id ?? origin.ids.next(appendedAtNs);
    const { key, payload, metadata } = input;
    const entry: Entry = { id, key, payload, sequence: latest, appendedAtNs, metadata, lamport };
    const hash = leaves.add(leafInput(state.id, entry, origin.hasher));
    const wire = encodeEntry(entry);
    entries.push({
      log: 0,
      sequence: latest,
      id,
      key,
      appendedAtNs,
      lamport,
      contentHash: hash,
      wire,
      findableId: input.id,
    });
  }
  // Only now, so that a refusal uses up no log number.
  const log = before?.log ?? origin.newLog();
  for (const entry of entries) entry.log = log;
  state.planned = {
    log,
    latest,
    lamport,
    appendedAtNs,
    bytes,
    createdAtNs: before?.createdAtNs ?? nowNs,
  };
  return entries;
}

const noHead = { latest: 0, lamport: 0n, appendedAtNs: 0n, bytes: 0 };

const nsPerMs = 1_000_000n;
const bytesPerId = 10;
/** What salt adds to the size of an entry. */
export const saltBytes = saltMetadataName.length + 2 * bytesPerId;
const idsPerDraw = 256;

/** Makes UUIDv7 ids and salt, drawing random bytes for many of them at once. */
export class IdSource {
  readonly #random: Random;
  readonly #pool = new Uint8Array(bytesPerId * idsPerDraw);
  #used = this.#pool.length;
  /** The millisecond of the last id. */
  #ms = { unix: 0, fromNs: 0n, untilNs: nsPerMs };

  constructor(random: Random) {
    this.#random = random;
  }

  /** Returns a fresh id that carries the millisecond of `unixNs`. */
  next(unixNs: bigint): string {
    if (unixNs < this.#ms.fromNs || unixNs >= this.#ms.untilNs) {
      const ms = unixNs / nsPerMs;
      this.#ms = { unix: Number(ms), fromNs: ms * nsPerMs, untilNs: (ms + 1n) * nsPerMs };
    }
    return uuidV7(this.#ms.unix, this.#pool, this.#draw());
  }

  /** Returns an input whose hash nobody can compute from guesses, which is what a random id does for other entries. */
  salted(input: CheckedInput): CheckedInput {
    if (!mayBeKnown(input.idempotencyKey)) return input;
    const at = this.#draw();
    const salt = hex(this.#pool.subarray(at, at + bytesPerId));
    const metadata = sortMetadata([...input.metadata, [saltMetadataName, salt]]);
    return { ...input, metadata, bytes: input.bytes + saltBytes };
  }

  allSalted(inputs: readonly CheckedInput[]): readonly CheckedInput[] {
    for (const { idempotencyKey } of inputs)
      if (mayBeKnown(idempotencyKey)) return inputs.map((input) => this.salted(input));
    return inputs;
  }

  /** Returns where fresh bytes are in the pool. */
  #draw(): number {
    if (this.#used === this.#pool.length) {
      this.#random.fill(this.#pool);
      this.#used = 0;
    }
    this.#used += bytesPerId;
    return this.#used - bytesPerId;
  }
}
