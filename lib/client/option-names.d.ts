/**
 * The options of every call of the client, for the warning of unknown ones. The compiler compares them with the types.
 *
 * @module
 */
import type { AppendOptions, EntryOptions, LedgerClient, LedgerClientOptions } from "./ledger-client.js";
import type { SearchOptions } from "./search.js";
import type { OptionNames, OptionTable } from "./unknown-options.js";
export declare const clientNames: OptionNames<LedgerClientOptions>;
export declare const appendNames: OptionNames<AppendOptions> & {
    readonly cause: false;
};
export declare const entryNames: OptionNames<EntryOptions>;
export declare const searchNames: OptionNames<SearchOptions>;
export declare const clientOptionTable: OptionTable<LedgerClient>;
