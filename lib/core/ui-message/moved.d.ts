/**
 * What a message takes along to another user, because its entries and its traces are erased.
 *
 * @module
 */
export interface Moved {
    /** Of the entry that first stored this version. */
    readonly timeMs: number;
    /** Of the `start` entry of its run. */
    readonly startMs?: number | undefined;
    /** If the chat had traces: the messages of this version as the transcript had them, and those that only the traces had after them. */
    readonly traced?: readonly TracedMessage[] | undefined;
}
/** A message of a transcript without its words. */
export interface TracedMessage {
    /** Only for a message that the chat does not store. It is random, so that later spans do not pass for this call. */
    readonly id?: string | undefined;
    readonly role: string;
    readonly timeMs?: number | undefined;
    readonly agent?: string | undefined;
    readonly isSideCall?: true | undefined;
    readonly labels?: readonly string[] | undefined;
    /** True for a call of a model. */
    readonly isCall?: true | undefined;
    readonly model?: string | undefined;
    readonly usage?: Readonly<Record<string, number>> | undefined;
    readonly tier?: string | undefined;
    /** As in a transcript. */
    readonly billing?: object | undefined;
    /** Only if it was reported. */
    readonly cost?: number | undefined;
    readonly durationMs?: number | undefined;
    readonly finish?: string | undefined;
    /** Empty if the stored message has it. */
    readonly error?: string | undefined;
    readonly tools?: readonly TracedTool[] | undefined;
}
export interface TracedTool {
    readonly name: string;
    readonly status: "ok" | "error" | "pending" | "rejected";
    readonly durationMs?: number | undefined;
    readonly error?: string | undefined;
}
