import type { Store, StoreRead } from "../ledger/store-port.ts";

/** A store that only verifies or copies need not have {@link Store.readTogether}. */
export type MayReadTogether = Partial<Pick<Store, "readTogether">>;

export async function readTogether<T>(store: MayReadTogether, reads: readonly StoreRead<T>[]): Promise<T[]> {
  return await (store.readTogether?.(reads) ?? Array.fromAsync(reads, (read) => read()));
}
