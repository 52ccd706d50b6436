/**
 * Builds a `UIMessage` from its events, with the result of the SDK's `readUIMessageStream`. Unlike that function it needs no
 * package, does not copy the message for each event, and skips an event whose part is missing.
 *
 * @module
 */
import { type UiEvent, type UiMessage } from "./message.js";
import { type Run, type RunEnding } from "./run.js";
export declare class MessageFold {
    #private;
    /** Takes the id of a new message, or the message that the events continue. */
    constructor(start: string | UiMessage);
    /** The same object until the next event. */
    get message(): UiMessage;
    /** `ending` counts only if no event has told how the run ended. */
    run(ending: RunEnding): Run;
    add(event: UiEvent): void;
}
