import { AddressRotation, readAddresses } from "../client/addresses.ts";
import { checkedClient } from "../client/checked-client.ts";
import { type LedgerClient, type LedgerClientOptions, uncheckedClient } from "../client/ledger-client.ts";
import { clientRules } from "../client/option-rules.ts";
import { object, type OptionRules, text } from "../client/options.ts";

/** Where an adapter stores: the options of a client, or a client that the program has already. */
export type AdapterOptions = (LedgerClientOptions | { readonly client: LedgerClient }) & {
  /** What the ids of the adapter's contexts begin with. */
  readonly prefix?: string;
};

export const adapterRules: OptionRules<AdapterOptions> = { ...clientRules, client: object, prefix: text };

/** By list of addresses. A service makes an adapter for each request, and a new one must not go back to a node that was left. */
const rotations = new Map<string, AddressRotation>();
const rotationsMax = 32;

export function connect(options: AdapterOptions): LedgerClient {
  if (typeof options !== "object" || options === null)
    throw new TypeError('say where the ledger is, such as { url: "http://localhost:8080" }');
  const { client, ...others } = options as LedgerClientOptions & { readonly client?: LedgerClient };
  if (client === undefined) return checkedClient(uncheckedClient(others, sharedRotation(others.url)));
  const [ignored] =
    Object.entries(others).find(([name, value]) => name in clientRules && value !== undefined) ?? [];
  if (ignored !== undefined)
    throw new TypeError(`${ignored} has no effect beside client: give it to createLedgerClient`);
  return client;
}

function sharedRotation(url: LedgerClientOptions["url"]): AddressRotation {
  const addresses = readAddresses(url);
  const key = JSON.stringify(addresses);
  const rotation = rotations.get(key) ?? new AddressRotation(addresses);
  if (!rotations.has(key) && rotations.size >= rotationsMax) rotations.clear();
  rotations.set(key, rotation);
  return rotation;
}
