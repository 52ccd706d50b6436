/**
 * Closes a listening socket so that no call is lost. Closing it plainly resets the connections in its accept queue, and Bun.serve
 * also closes those whose request has not arrived yet. A proxy repeats a call whose connection is refused, but none that it has sent.
 *
 * @module
 */

import { closeSync, openSync } from "node:fs";
import { addressText, inodeOf, libc, portText, sockets, tcpTables } from "./linux-sockets.ts";

/** The accept queue gets this many turns of the event loop to become empty. */
const turnsMax = 50;
/** [poll(2)](https://man7.org/linux/man-pages/man2/poll.2.html) */
const pollIn = 1;

/**
 * Refuses new connections to a local address, and leaves the accepted ones open. The server must still be closed afterwards. Does nothing
 * without Linux and its C library.
 */
export async function stopAccepting(local: {
  readonly address: string;
  readonly port: number;
}): Promise<void> {
  const system = libc();
  if (system === undefined) return;
  const listening = new RegExp(`: ([0-9A-F]+):${portText(local.port)} \\S+ 0A(?: +\\S+){5} +(\\d+) `, "g");
  const inodes = [...(await tcpTables()).matchAll(listening)]
    .filter(([, address = ""]) => addressText(address) === local.address)
    .map(([, , inode = ""]) => inode);
  const own = sockets();
  for (const inode of inodes) {
    const descriptor = own.get(inode);
    if (descriptor === undefined) continue;
    const placeholder = openSync("/dev/null", "r");
    const hasQueue = (): boolean => system.poll(Int32Array.of(descriptor, pollIn), 1, 0) > 0;
    for (let turn = 0; turn < turnsMax && hasQueue(); turn += 1) await new Promise(setImmediate);
    // This closes the socket. Its descriptor stays taken, because the runtime closes that later.
    if (inodeOf(descriptor) === inode) system.dup2(placeholder, descriptor);
    closeSync(placeholder);
  }
}

/** Returns false if the system shows no established connection to a local port. */
export async function mayHaveConnections(port: number): Promise<boolean> {
  const tables = await tcpTables();
  return tables === "" || new RegExp(`: [0-9A-F]+:${portText(port)} \\S+ 01 `).test(tables);
}
