import type { Head } from "../../ledger/store-port.ts";
import { idHash } from "../entries/frame.ts";
import { shares } from "../../../core/memory-shares.ts";

/** The heads that the writer's last plain appends have left, so that the next one needs no read to check its base. */
export class KnownHeads {
  /** Log numbers are consecutive, so the newest this many logs have a slot. */
  readonly #slots = shares.logSlots;
  /** The log of each slot, plus 1. */
  readonly #owners = new Float64Array(this.#slots);
  readonly #latest = new Float64Array(this.#slots);
  readonly #createdAtNs = new BigInt64Array(this.#slots);
  readonly #idHashes = new Int32Array(this.#slots);

  /** False also if the head is not known. */
  has(id: Uint8Array, { log, latest }: Pick<Head, "log" | "latest">, createdAtNs: bigint): boolean {
    const slot = log % this.#slots;
    return (
      this.#owners[slot] === log + 1 &&
      this.#latest[slot] === latest &&
      this.#createdAtNs[slot] === createdAtNs &&
      this.#idHashes[slot] === idHash(0, id)
    );
  }

  set(id: Uint8Array, { log, latest, createdAtNs }: Head): void {
    const slot = log % this.#slots;
    this.#owners[slot] = log + 1;
    this.#latest[slot] = latest;
    this.#createdAtNs[slot] = createdAtNs;
    this.#idHashes[slot] = idHash(0, id);
  }

  forget(log: number): void {
    this.#owners[log % this.#slots] = 0;
  }

  clear(): void {
    this.#owners.fill(0);
  }
}
