/**
 * The labels of a turn, such as its release, and the filter that selects by them.
 *
 * @module
 */
/** Each is `name=value`, and they are sorted. A name has no `=`, and may occur several times. No value is empty. */
export type Labels = readonly string[];
export interface Label {
    readonly name: string;
    readonly value: string;
}
/** Any other name is a key of the application's own metadata. */
export declare const builtInLabelNames: readonly string[];
export declare function labelOf(name: string, value: string): string;
/** Takes a text with `=`. */
export declare function splitLabel(label: string): Label;
export declare function valuesOfLabel(labels: Labels | undefined, name: string): string[];
/** Tells if a turn has all wanted labels. `name=` wants a turn without that name. */
export declare function hasLabels(labels: Labels | undefined, wanted: readonly string[]): boolean;
export declare function areSameLabels(one: Labels | undefined, other: Labels | undefined): boolean;
