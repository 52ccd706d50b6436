import { createLedgerClient, type LedgerClient, type LedgerClientOptions } from "../client/index.ts";

/** Where an adapter stores: the options of a client, or a client that the program has already. */
export type AdapterOptions = (LedgerClientOptions | { readonly client: LedgerClient }) & {
  /** What the ids of the adapter's contexts begin with. */
  readonly prefix?: string;
};

export function connect(options: AdapterOptions): LedgerClient {
  if (typeof options !== "object" || options === null)
    throw new TypeError('say where the ledger is, such as { url: "http://localhost:8080" }');
  return "client" in options ? options.client : createLedgerClient(options);
}
