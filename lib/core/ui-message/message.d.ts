/**
 * The messages and stream events of the AI SDK, as far as the ledger looks into them.
 *
 * @module
 */
type Typed = Readonly<Record<string, unknown>> & {
    readonly type: string;
};
export type UiPart = Typed;
/** A `UIMessageChunk`. */
export type UiEvent = Typed;
export interface UiMessage {
    readonly id: string;
    readonly role: string;
    readonly metadata?: unknown;
    readonly parts: readonly UiPart[];
    /** As `save` was given it. */
    readonly createdAt?: unknown;
}
export declare function isToolPart({ type }: UiPart): boolean;
export {};
