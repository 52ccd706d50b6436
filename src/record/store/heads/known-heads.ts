import type { Head } from "../../ledger/store-port.ts";
import { idHash } from "../entries/frame.ts";

/** Log numbers are consecutive, so the newest this many logs have a slot: 3.5 MiB when all are in use. */
const slots = 2 ** 17;

/** The heads that the writer's last plain appends have left, so that the next one needs no read to check its base. */
export class KnownHeads {
  /** The log of each slot, plus 1. */
  readonly #owners = new Float64Array(slots);
  readonly #latest = new Float64Array(slots);
  readonly #createdAtNs = new BigInt64Array(slots);
  readonly #idHashes = new Int32Array(slots);

  /** False also if the head is not known. */
  has(id: Uint8Array, { log, latest }: Pick<Head, "log" | "latest">, createdAtNs: bigint): boolean {
    const slot = log % slots;
    return (
      this.#owners[slot] === log + 1 &&
      this.#latest[slot] === latest &&
      this.#createdAtNs[slot] === createdAtNs &&
      this.#idHashes[slot] === idHash(0, id)
    );
  }

  set(id: Uint8Array, { log, latest, createdAtNs }: Head): void {
    const slot = log % slots;
    this.#owners[slot] = log + 1;
    this.#latest[slot] = latest;
    this.#createdAtNs[slot] = createdAtNs;
    this.#idHashes[slot] = idHash(0, id);
  }

  forget(log: number): void {
    this.#owners[log % slots] = 0;
  }

  clear(): void {
    this.#owners.fill(0);
  }
}
