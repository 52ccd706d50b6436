/**
 * The accept queues of listening sockets. Bun.serve accepts every connection and reports none, so the kernel is asked to send a signal
 * for each, and the length of the queue limits how many are accepted in one turn of the event loop. Needs Linux and its C library.
 *
 * @module
 */

import { libc } from "../../../system/libc.ts";
import { inodeOf, type LocalAddress, socketsAt } from "../linux-sockets.ts";

/** [fcntl(2)](https://man7.org/linux/man-pages/man2/fcntl.2.html). A process without a handler ignores SIGURG. */
const [getFlags, setFlags, setSignal, setOwner, ownerThread, asyncFlag, sigurg] = [
  3, 4, 10, 15, 0, 0x2000, 23,
];
/** The length that the runtime gives a queue. */
const lengthMax = 512;

export class AcceptQueues {
  readonly #onConnection: () => void;
  /** The descriptors of the listening sockets, by their inodes. */
  readonly #descriptors = new Map<string, number>();
  #length = lengthMax;

  /** `onConnection` is called soon after one or more connections have arrived. */
  constructor(onConnection: () => void) {
    this.#onConnection = onConnection;
  }

  /** Takes the sockets that listen at an address. */
  add(local: LocalAddress): void {
    const system = libc();
    if (system === undefined) return;
    process.off("SIGURG", this.#onConnection).on("SIGURG", this.#onConnection);
    for (const { descriptor, inode, isListening } of socketsAt(local)) {
      if (!isListening) continue;
      this.#descriptors.set(inode, descriptor);
      // The id of the main thread, so that no system call of the storage's threads is interrupted.
      system.fcntl(descriptor, setOwner, Int32Array.of(ownerThread, process.pid));
      system.fcntl(descriptor, setSignal, sigurg);
      system.fcntl(descriptor, setFlags, system.fcntl(descriptor, getFlags, null) | asyncFlag);
    }
    this.#applyLength();
  }

  /** A client that finds its queue full tries again a second later, by the rules of TCP. */
  limitTo(length: number): void {
    const before = this.#length;
    this.#length = Math.max(1, Math.min(Math.floor(length), lengthMax));
    if (this.#length !== before) this.#applyLength();
  }

  stop(): void {
    process.off("SIGURG", this.#onConnection);
  }

  #applyLength(): void {
    for (const [inode, descriptor] of this.#descriptors)
      if (inodeOf(descriptor) === inode) libc()?.listen(descriptor, this.#length);
      else this.#descriptors.delete(inode);
  }
}
