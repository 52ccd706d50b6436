/**
 * Closes a listening socket so that no call is lost. Closing it plainly resets the connections in its accept queue, and Bun.serve
 * also closes those whose request has not arrived yet. A proxy repeats a call whose connection is refused, but none that it has sent.
 * Without Linux and its C library nothing here has an effect.
 *
 * @module
 */

import { libc } from "../../system/libc.ts";
import { closeUnderRuntime, inodeOf, type LocalAddress, socketsAt } from "./linux-sockets.ts";

/** The accept queue gets this many turns of the event loop to become empty. */
const turnsMax = 50;
/** [poll(2)](https://man7.org/linux/man-pages/man2/poll.2.html), [tcp(7)](https://man7.org/linux/man-pages/man7/tcp.7.html) */
const [pollIn, ipprotoTcp, tcpDeferAccept] = [1, 6, 9];

/** Bun.serve leaves a connection with the system until its first bytes arrive, where {@link stopAccepting} would reset it. */
export function acceptBeforeFirstBytes(local: LocalAddress): void {
  for (const { descriptor, isListening } of socketsAt(local))
    if (isListening)
      libc()?.setsockopt(
        descriptor,
        ipprotoTcp,
        tcpDeferAccept,
        Int32Array.of(0),
        Int32Array.BYTES_PER_ELEMENT,
      );
}

/** Refuses new connections to a local address, and leaves the accepted ones open. The server must still be closed afterwards. */
export async function stopAccepting(local: LocalAddress): Promise<void> {
  const system = libc();
  if (system === undefined) return;
  for (const { descriptor, inode, isListening } of socketsAt(local)) {
    if (!isListening) continue;
    const hasQueue = (): boolean => system.poll(Int32Array.of(descriptor, pollIn), 1, 0) > 0;
    for (let turn = 0; turn < turnsMax && hasQueue(); turn += 1) await new Promise(setImmediate);
    if (inodeOf(descriptor) === inode) closeUnderRuntime(descriptor);
  }
}

/** Returns false if it is certain that a local address has no connection. */
export function mayHaveConnections(local: LocalAddress): boolean {
  return libc() === undefined || socketsAt(local).some(({ isListening }) => !isListening);
}
