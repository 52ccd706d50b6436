import { type CallSender, type Outgoing } from "./call-sender.js";
/** Opens one connection of a watch. Fails as the transport of Connect does. */
export declare function watchCall(sender: CallSender, request: Outgoing, signal: AbortSignal): Promise<object>;
