import { Code, ConnectError } from "@connectrpc/connect";

/** How a server goes. Both signals fire with a ConnectError for those whom they end. */
export interface Shutdown {
  /** Fires first: streams without an end of their own come to one, everything else may go on. */
  readonly draining: AbortSignal;
  /** Fires when the time is up: ends whatever is left. */
  readonly over: AbortSignal;
}

/** Returns what calls are ended with that the server cannot wait for. */
export function shuttingDown(): ConnectError {
  return new ConnectError("the server is closing the connection; connect again", Code.Unavailable);
}

/**
 * Throws why a call's signal has fired if the client is to be told: its deadline, or a shutdown. Does nothing if the
 * signal has not fired, or only says that the call is over.
 */
export function throwReason(signal: AbortSignal): void {
  if (signal.reason instanceof ConnectError) throw signal.reason;
}
