import { refused } from "../../core/reasons.ts";
import { assert } from "../../core/assert.ts";
import { causesOf, referenceText } from "../../core/causes.ts";
import { clientMetadata, type Entry } from "../../core/entry.ts";
import { erasureKey } from "../../core/erasure.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import type { CheckedInput } from "../../core/validate.ts";
import { judgeRows } from "../damage/verification-rows.ts";
import type { Unit } from "./commit-unit.ts";
import type { ContextState, PlannedEntry, Reservation } from "./context-state.ts";
import type { PendingLeaves } from "./pending-leaves.ts";
import { type Origin, planUnhashed } from "./plan-entries.ts";
import { decodeStored, entryDamaged } from "./data-loss.ts";
import type { Head, NewRow, StoredEntry } from "./store-port.ts";

/** What is told of an acknowledged entry. */
export interface Receipt extends Omit<StoredEntry, "wire"> {
  readonly id: string;
  readonly appendedAtNs: bigint;
  readonly lamport: bigint;
  /** True if the entry existed before this call. */
  readonly duplicate: boolean;
  /** Nodes that are known to have it on disk. */
  readonly copies: number;
  /** Nodes that are meant to have it. */
  readonly holders: number;
}

/** An acknowledged entry. */
export interface Appended extends Receipt, StoredEntry {}

/** How one input of a unit with idempotency keys is answered. */
export type Slot =
  | { readonly kind: "new"; readonly input: CheckedInput }
  /** An entry that is on disk. */
  | { readonly kind: "stored"; readonly appended: Appended }
  /** An entry that is queued before this one. */
  | { readonly kind: "pending"; readonly input: CheckedInput; readonly reservation: Reservation }
  /** An entry of the same unit: the one that its `index`th new slot becomes. */
  | { readonly kind: "repeated"; readonly index: number };

const noSlots: readonly Slot[] = [];
const nothingPlanned: readonly PlannedEntry[] = [];

/** Inputs that become consecutive entries of one context, or answers to retries. */
export class AppendUnit implements Unit {
  readonly state: ContextState;
  readonly entries: number;
  readonly bytes: number;
  /** The slots, of which none is `repeated`. */
  #given: readonly Slot[];
  #inputs: readonly CheckedInput[];
  #slots: readonly Slot[] | undefined;
  readonly #origin: Origin;
  readonly #leaves: PendingLeaves;
  readonly #resolve: (appended: Appended[]) => void;
  readonly #reject: (error: Error) => void;
  #reservations: Reservation[] | undefined;
  #planned = nothingPlanned;
  #after: Head | undefined;

  constructor(parts: {
    state: ContextState;
    inputs: readonly CheckedInput[];
    slots: readonly Slot[] | undefined;
    origin: Origin;
    /** Shared by all units, so that the leaves of one commit are hashed together. */
    leaves: PendingLeaves;
    resolve: (appended: Appended[]) => void;
    reject: (error: Error) => void;
  }) {
    this.state = parts.state;
    this.#given = parts.slots ?? noSlots;
    this.#slots = parts.slots && markRepeated(parts.slots);
    this.#inputs = this.#slots === undefined ? parts.inputs : newInputs(this.#slots);
    this.#origin = parts.origin;
    this.#leaves = parts.leaves;
    this.#resolve = parts.resolve;
    this.#reject = parts.reject;
    this.entries = parts.inputs.length;
    let bytes = 0;
    for (const input of parts.inputs) bytes += input.bytes;
    this.bytes = bytes;
  }

  plan(): void {
    if (this.#inputs[0]?.key !== erasureKey) this.#origin.checkContext?.(this.state.id);
    if (this.#slots !== undefined)
      for (const slot of this.#slots) if (slot.kind === "pending") checkPending(slot);
    this.#planned = planUnhashed(this.state, this.#inputs, this.#origin, this.#leaves);
    this.#after = this.#planned.length === 0 ? undefined : this.state.planned;
    const earlier = this.#reservations && new Map(this.#reservations.map((one) => [one.entry.id, one]));
    for (const entry of this.#planned) {
      if (entry.findableId === undefined) continue;
      const reservation = earlier?.get(entry.id);
      if (reservation === undefined) this.#reserve(entry);
      else reservation.entry = entry;
    }
  }

  newIds(): readonly string[] {
    return this.#reservations?.map(({ entry }) => entry.id) ?? [];
  }

  found(stored: ReadonlyMap<string, StoredEntry>): void {
    if (this.#slots === undefined) return;
    this.#given = this.#given.map((slot) => {
      if (slot.kind !== "new" && slot.kind !== "pending") return slot;
      const id = slot.input.id;
      const entry = id === undefined ? undefined : stored.get(id);
      return entry === undefined ? slot : storedSlot(this.state, entry, slot.input, this.#origin);
    });
    this.#slots = markRepeated(this.#given);
    this.#inputs = newInputs(this.#slots);
    for (const reservation of this.#reservations ?? []) {
      if (!stored.has(reservation.entry.id)) continue;
      reservation.failed = true;
      this.state.release(reservation);
    }
    this.#reservations = this.#reservations?.filter(({ failed }) => !failed);
  }

  rows(): readonly NewRow[] {
    this.#leaves.flush();
    return this.#planned;
  }

  headAfter(): Head | undefined {
    return this.#after;
  }

  /** Retries wait for the entry they are answered with. */
  answeredAt(): number {
    let through = this.#after?.latest ?? 0;
    for (const slot of this.#slots ?? noSlots) {
      if (slot.kind === "stored") through = Math.max(through, slot.appended.sequence);
      else if (slot.kind === "pending") through = Math.max(through, slot.reservation.entry.sequence);
    }
    return through;
  }

  committed(): void {
    this.#release();
    if (this.#slots === undefined) {
      const appended: Appended[] = [];
      for (const entry of this.#planned) appended.push(this.#appended(entry, false));
      this.#resolve(appended);
    } else this.#answer(this.#slots);
  }

  #answer(slots: readonly Slot[]): void {
    let next = 0;
    this.#resolve(
      slots.map((slot) => {
        switch (slot.kind) {
          case "stored":
            return withCopies(slot.appended, this.state, this.#origin);
          case "pending":
            return this.#appended(slot.reservation.entry, true);
          case "repeated":
            return this.#appended(this.#plannedAt(slot.index), true);
          case "new":
            return this.#appended(this.#plannedAt(next++), false);
        }
      }),
    );
  }

  #appended(entry: PlannedEntry, duplicate: boolean): Appended {
    const { sequence, contentHash, wire, id, appendedAtNs, lamport } = entry;
    const { copies, holders } = durabilityOf(sequence, this.state, this.#origin);
    return { sequence, contentHash, wire, id, appendedAtNs, lamport, duplicate, copies, holders };
  }

  #plannedAt(index: number): PlannedEntry {
    const entry = this.#planned[index];
    assert(entry !== undefined, "every new slot has its planned entry");
    return entry;
  }

  failed(error: LedgerError): void {
    for (const reservation of this.#reservations ?? []) reservation.failed = true;
    this.#release();
    this.#reject(error);
  }

  #reserve(entry: PlannedEntry): void {
    const reservation: Reservation = { entry, failed: false };
    if (this.#reservations === undefined) this.#reservations = [reservation];
    else this.#reservations.push(reservation);
    this.state.reserve(reservation);
  }

  #release(): void {
    if (this.#reservations === undefined) return;
    for (const reservation of this.#reservations) this.state.release(reservation);
  }
}

/**
 * Returns the stored entry as the answer to a retry. Throws ALREADY_EXISTS if the retry has other content than the entry, and
 * DATA_LOSS if the entry is damaged: a retry must not be told that its content is another then.
 */
export function storedSlot(
  state: ContextState,
  stored: StoredEntry,
  input: CheckedInput,
  origin: Origin,
): Slot {
  const [verdict] = judgeRows(state.id, [stored], origin.hasher);
  if (verdict?.problem !== undefined) throw entryDamaged(stored.sequence);
  const entry = decodeStored(stored);
  if (entry.erased === undefined) checkSameContent(entry, input);
  const { id, appendedAtNs, lamport } = entry;
  return { kind: "stored", appended: { ...stored, id, appendedAtNs, lamport, duplicate: true, ...oneCopy } };
}

/** Returns an entry with what is known of its copies now. */
export function withCopies(entry: Appended, state: ContextState, origin: Origin): Appended {
  return { ...entry, ...durabilityOf(entry.sequence, state, origin) };
}

const oneCopy = { copies: 1, holders: 1 };

function durabilityOf(sequence: number, { shared }: ContextState, { others }: Origin): typeof oneCopy {
  if (shared === undefined) return others?.durability ?? oneCopy;
  return { copies: shared.copiesOf(sequence), holders: shared.holders };
}

function checkPending(slot: Extract<Slot, { kind: "pending" }>): void {
  if (slot.reservation.failed) {
    throw refused("FIRST_ATTEMPT_FAILED", "the first append with this idempotency_key failed", {
      field: "idempotency_key",
      value: slot.input.idempotencyKey,
    });
  }
  checkSameContent(decodeStored(slot.reservation.entry), slot.input);
}

/** Lets slots that repeat an idempotency key of the same unit answer with the first one's entry. */
function markRepeated(slots: readonly Slot[]): readonly Slot[] {
  if (slots.length === 1) return slots;
  const first = new Map<string, { readonly index: number; readonly input: CheckedInput }>();
  let index = 0;
  return slots.map((slot) => {
    if (slot.kind !== "new") return slot;
    const { input } = slot;
    const name = input.id ?? input.idempotencyKey;
    const earlier = name === "" ? undefined : first.get(name);
    if (earlier !== undefined) {
      checkSameContent(earlier.input, input);
      return { kind: "repeated", index: earlier.index };
    }
    first.set(name, { index, input });
    index += 1;
    return slot;
  });
}

function checkSameContent(
  entry: Pick<Entry, "key" | "payload" | "metadata"> & { sequence?: number },
  input: CheckedInput,
): void {
  const stored = clientMetadata(entry.metadata);
  const given = clientMetadata(input.metadata);
  const same =
    entry.key === input.key &&
    sameBytes(entry.payload, input.payload) &&
    stored.length === given.length &&
    stored.every(([name, value], i) => name === given[i]?.[0] && value === given[i]?.[1]) &&
    causeNames(entry) === causeNames(input);
  if (same) return;
  throw refused(
    "IDEMPOTENCY_KEY_REUSED",
    `idempotency_key ${quote(input.idempotencyKey)} belongs to ${entry.sequence === undefined ? "another entry of this batch" : `the entry at sequence ${entry.sequence}`}, which has another key, payload, metadata or causes`,
    {
      field: "idempotency_key",
      value: input.idempotencyKey,
      ...(entry.sequence === undefined ? {} : { sequence: entry.sequence }),
    },
  );
}

/** In a fixed order and without hashes, which a restore may have changed since the first attempt. */
function causeNames(entry: Pick<Entry, "metadata">): string {
  return causesOf(entry).map(referenceText).sort().join("\n");
}

function newInputs(slots: readonly Slot[]): CheckedInput[] {
  const inputs: CheckedInput[] = [];
  for (const slot of slots) if (slot.kind === "new") inputs.push(slot.input);
  return inputs;
}
