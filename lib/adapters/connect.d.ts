import { type LedgerClient, type LedgerClientOptions } from "../client/ledger-client.js";
import { type OptionRules } from "../client/options.js";
/** Where an adapter stores: the options of a client, or a client that the program has already. */
export type AdapterOptions = (LedgerClientOptions | {
    readonly client: LedgerClient;
}) & {
    /** What the ids of the adapter's contexts begin with. */
    readonly prefix?: string;
};
export declare const adapterRules: OptionRules<AdapterOptions>;
export declare function connect(options: AdapterOptions): LedgerClient;
