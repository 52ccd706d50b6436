/**
 * The labels of a turn, which adapters record in the metadata of entries: a list of `name=value` as JSON.
 *
 * @module
 */
import { type Labels } from "../core/labels.js";
export declare const labelsMetadataName = "labels";
/** Null, undefined and the empty string give no label, so a variable of the environment may be unset. */
export type LabelValue = string | number | boolean | null | undefined;
/** Such as `{ environment: "staging", release: "1.5", tags: ["beta"] }`. */
export type LabelsOption = Readonly<Record<string, LabelValue | readonly LabelValue[]>>;
/** A run must not fail because of its labels, so those that do not fit into an entry are left out. */
export declare function labelsMetadata(labels: Labels | undefined): Record<string, string>;
/** Checks a value of the option `labels`. Its names replace those of `defaults`. */
export declare function givenLabels(option?: LabelsOption, defaults?: LabelsOption): Labels;
