/**
 * Turns the values of filters into a request, and tells which of them an older server has ignored.
 *
 * @module
 */
import type { FilterTable, FilterValues, Without } from "./filter.js";
/** The fields that a table's filters have in a request. */
export type FilterRequest<Table extends FilterTable> = {
    [Key in keyof Without<Table, {
        field: false;
    }> & keyof Table as Table[Key] extends {
        field: infer Field extends string;
    } ? Field : Key]: FieldTypes[Table[Key]["kind"]];
};
interface FieldTypes {
    text: string;
    texts: string[];
    repeated: string[];
    list: string[];
    flag: boolean;
    time: bigint;
}
export declare function requestOf<Table extends FilterTable>(table: Table, values: FilterValues<Table>): FilterRequest<Table>;
/** The revision that this server sends with a list. Each release that has added filters raises it by one. */
export declare function revisionOf(table: FilterTable): number;
/** Returns the first filter of a request that a server of this revision does not know, and the last release that ignores it. */
export declare function ignoredFilterOf(table: FilterTable, request: Readonly<Record<string, unknown>>, revision: number): {
    readonly name: string;
    readonly release: string;
} | undefined;
export {};
