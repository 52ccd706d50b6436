/**
 * Sends the appends of one turn of the event loop as one AppendMany. Each stays a call of its own, with its own answer, signal,
 * deadline and retries.
 *
 * @module
 */
import { type CallSender } from "./call-sender.js";
import type { UnaryCall } from "./unary-call.js";
export declare class AppendQueue {
    #private;
    /** `schedule` runs a task at the end of the turn. */
    constructor(sender: CallSender, schedule: (task: () => void) => void);
    /** The append must have an idempotency key: it may be sent again by itself. */
    add(call: UnaryCall): void;
    /** Sends the appends that wait. */
    flush(): void;
}
