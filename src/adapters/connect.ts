import { AddressRotation, readAddresses } from "../client/addresses.ts";
import { clientWithRotation, type LedgerClient, type LedgerClientOptions } from "../client/ledger-client.ts";
import { clientNames } from "../client/option-names.ts";
import type { OptionNames } from "../client/unknown-options.ts";

/** Where an adapter stores: the options of a client, or a client that the program has already. */
export type AdapterOptions = (LedgerClientOptions | { readonly client: LedgerClient }) & {
  /** What the ids of the adapter's contexts begin with. */
  readonly prefix?: string;
};

export const adapterNames: OptionNames<AdapterOptions> = { ...clientNames, client: true, prefix: true };

/** By list of addresses. A service makes an adapter for each request, and a new one must not go back to a node that was left. */
const rotations = new Map<string, AddressRotation>();
const rotationsMax = 32;

export function connect(options: AdapterOptions): LedgerClient {
  if (typeof options !== "object" || options === null)
    throw new TypeError('say where the ledger is, such as { url: "http://localhost:8080" }');
  return "client" in options ? options.client : clientWithRotation(options, sharedRotation(options.url));
}

function sharedRotation(url: LedgerClientOptions["url"]): AddressRotation {
  const addresses = readAddresses(url);
  const key = JSON.stringify(addresses);
  const rotation = rotations.get(key) ?? new AddressRotation(addresses);
  if (!rotations.has(key) && rotations.size >= rotationsMax) rotations.clear();
  rotations.set(key, rotation);
  return rotation;
}
