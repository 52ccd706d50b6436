/**
 * The `filter` of a search. Lists and objects are compared by their contents.
 *
 * @module
 */
import type { SelectionOptions } from "../../../client/index.js";
export type Filter = Readonly<Record<string, unknown>>;
/** Whose answers a filter gives where LangGraph's stores disagree, as they do for a missing field. */
export type FilterRules = "postgres" | "in-memory";
/** Throws a TypeError for an unknown operator, and for an operand such as a `Set`, which would match nothing or everything. */
export declare function checkFilter(filter: Filter): void;
export declare function matchesFilter(value: Filter, filter: Filter, rules: FilterRules): boolean;
/** Returns the fields that must be a given string. */
export declare function requiredStrings(filter: Filter): [field: string, text: string][];
/** Returns filters of the server that every matching item passes. */
export declare function serverFilters(filter: Filter): NonNullable<SelectionOptions["where"]>;
