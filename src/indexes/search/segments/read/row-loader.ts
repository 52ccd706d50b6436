import type { RowAddress } from "../../../../record/store/index-store.ts";

type Rows = readonly (Uint8Array | undefined)[];

interface Batch {
  readonly addresses: RowAddress[];
  /** The positions in `addresses`, by segment and row number. */
  readonly positions: Map<number, Map<number, number>>;
  readonly rows: Promise<Rows>;
}

/** Joins the reads that one task begins together into one call of `readRows`, with each row once. */
export function rowLoader(
  readRows: (addresses: readonly RowAddress[]) => Promise<Rows>,
): (segment: number, number: number) => Promise<Uint8Array | undefined> {
  let gathering: Batch | undefined;
  const newBatch = (): Batch => {
    const addresses: RowAddress[] = [];
    // The next tick begins when no promise is left to settle, so every branch of the task has asked for its row by then.
    const rows = new Promise<void>((resolve) => process.nextTick(resolve)).then(() => {
      gathering = undefined;
      return readRows(addresses);
    });
    return { addresses, positions: new Map(), rows };
  };
  return async (segment, number) => {
    const batch = (gathering ??= newBatch());
    const positions = batch.positions.get(segment) ?? new Map<number, number>();
    const position = positions.get(number) ?? batch.addresses.push({ segment, number }) - 1;
    batch.positions.set(segment, positions.set(number, position));
    return (await batch.rows)[position];
  };
}
