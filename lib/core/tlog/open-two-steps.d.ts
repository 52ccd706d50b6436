/**
 * Checks evidence in two steps, all but its signatures.
 *
 * @module
 */
import { type EvidenceFile, type EvidenceMismatch, type EvidenceOptions, type OpenedEvidence } from "./evidence.js";
import { type HeadRecord } from "./records.js";
import { type Stamp } from "./two-steps.js";
/** Subject and index are those of the entry; the checkpoint is of the log of logs. */
export interface OpenedTwoSteps extends OpenedEvidence {
    readonly entryRecord: Uint8Array;
    /** The state of the context that has the entry. */
    readonly head: HeadRecord;
    /** It is of a checkpoint that covers the entry. Whether an authority has signed it is not checked. */
    readonly stamp: (Stamp & {
        readonly timeMs: number;
    }) | undefined;
}
/** Throws INVALID_ARGUMENT if a part is malformed. */
export declare function openTwoSteps(file: EvidenceFile, options: EvidenceOptions): OpenedTwoSteps | EvidenceMismatch;
