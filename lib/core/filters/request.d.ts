/**
 * Turns the values of filters into a request.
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
export {};
