import type { RowAddress } from "../../../derived/index-store.ts";
import type { ReadRows } from "../../index/engine-port.ts";

interface Batch {
  readonly addresses: RowAddress[];
  /** The positions in `addresses`, by segment and row number. */
  readonly positions: Map<number, Map<number, number>>;
  readonly rows: Promise<readonly (Uint8Array | undefined)[]>;
}

/** Joins the reads that one task begins together into one call of `ReadRows`, with each row once. */
export class RowLoader {
  readonly #readRows: ReadRows;
  readonly #index: string;
  #batch: Batch | undefined;

  constructor(readRows: ReadRows, index: string) {
    this.#readRows = readRows;
    this.#index = index;
  }

  async read(segment: number, number: number): Promise<Uint8Array | undefined> {
    const batch = (this.#batch ??= this.#newBatch());
    const positions = batch.positions.get(segment) ?? new Map<number, number>();
    const position = positions.get(number) ?? batch.addresses.push({ segment, number }) - 1;
    batch.positions.set(segment, positions.set(number, position));
    return (await batch.rows)[position];
  }

  #newBatch(): Batch {
    const addresses: RowAddress[] = [];
    // The next tick begins when no promise is left to settle, so every branch of the task has asked for its row by then.
    const rows = new Promise<void>((resolve) => process.nextTick(resolve)).then(() => {
      this.#batch = undefined;
      return this.#readRows(this.#index, addresses);
    });
    return { addresses, positions: new Map(), rows };
  }
}
