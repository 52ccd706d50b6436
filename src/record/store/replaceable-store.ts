import { type Store, StoreError } from "../ledger/store-port.ts";
import type { CatalogFile, IndexFile, TablesReader } from "./sqlite-store.ts";

/** What of a store outlives its restarts. */
export type LastingStore = Store & TablesReader;

/** The store of a ledger that outlives its storage: while none is attached every call fails with `closed`. */
export class ReplaceableStore {
  readonly store: LastingStore & IndexFile & CatalogFile;
  #attached: Required<LastingStore> | undefined;

  constructor() {
    const call = (name: keyof LastingStore, args: unknown[]): unknown => {
      const attached = this.#attached;
      if (attached !== undefined) return Reflect.apply(attached[name], attached, args);
      const closed = new StoreError("closed", "the storage is not open");
      // The only call that does not answer by a promise.
      if (name === "newLog") throw closed;
      return Promise.reject(closed);
    };
    const calls = new Map<string | symbol, unknown>();
    this.store = new Proxy({} as LastingStore & IndexFile & CatalogFile, {
      get(_, name) {
        // Else whoever awaits the store itself would wait for ever.
        if (name === "then") return undefined;
        let method = calls.get(name);
        if (method === undefined)
          calls.set(name, (method = (...args: unknown[]) => call(name as keyof LastingStore, args)));
        return method;
      },
    });
  }

  /** `query`, `writeIndex` and `changeCatalog` are called only on a server with a file, and so is `readRanges`. */
  attach(store: Store): void {
    this.#attached = store as Required<LastingStore>;
  }

  detach(): void {
    this.#attached = undefined;
  }
}
