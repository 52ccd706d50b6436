import type { Transport } from "@connectrpc/connect";
import type { AddressRotation } from "./addresses.js";
import type { LedgerClientOptions } from "./ledger-client.js";
/** Returns `general` with the short path of Node and Bun, or undefined if the runtime or the options need fetch for every call. */
export declare function nodeTransport(general: Transport, { token, fetch, interceptors }: Pick<LedgerClientOptions, "token" | "fetch" | "interceptors">, rotation: AddressRotation): Transport | undefined;
