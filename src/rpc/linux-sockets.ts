/**
 * The sockets of this process as Linux shows them, for operations that the runtime does not offer.
 *
 * @module
 */

import { closeSync, readdirSync, readlinkSync } from "node:fs";
import { unlessThrown } from "../core/unless-thrown.ts";
import { libc } from "../system/libc.ts";

const descriptors = "/proc/self/fd";

/** [socket(7)](https://man7.org/linux/man-pages/man7/socket.7.html) */
const [afUnix, afInet, afInet6, sockDgram, solSocket, soAcceptconn] = [1, 2, 10, 2, 1, 30];

export interface LocalAddress {
  readonly address: string;
  readonly port: number;
}

interface LocalSocket {
  readonly descriptor: number;
  readonly inode: string;
  readonly isListening: boolean;
}

/** Returns the sockets that listen at an address, and their connections. Returns none if the system does not tell. */
export function socketsAt({ address, port }: LocalAddress): LocalSocket[] {
  const system = libc();
  if (system === undefined) return [];
  const name = Buffer.alloc(128);
  const isWildcard = address === "0.0.0.0" || address === "::";
  return [...sockets()].flatMap(([inode, descriptor]) => {
    if (system.getsockname(descriptor, name, Uint32Array.of(name.length)) !== 0) return [];
    const family = name.readUInt16LE(0);
    if ((family !== afInet && family !== afInet6) || name.readUInt16BE(2) !== port) return [];
    if (
      !isWildcard &&
      addressText(family === afInet ? name.subarray(4, 8) : name.subarray(8, 24)) !== address
    )
      return [];
    const accepts = Int32Array.of(0);
    system.getsockopt(descriptor, solSocket, soAcceptconn, accepts, Uint32Array.of(accepts.byteLength));
    return { descriptor, inode, isListening: accepts[0] === 1 };
  });
}

/** Closes a socket of the runtime. An unused socket takes its descriptor, which the runtime closes later. */
export function closeUnderRuntime(descriptor: number): void {
  const placeholder = libc()?.socket(afUnix, sockDgram, 0) ?? -1;
  if (placeholder < 0) return;
  libc()?.dup2(placeholder, descriptor);
  closeSync(placeholder);
}

/** Returns the 4 or 16 bytes of an address as the runtime writes them. */
export function addressText(bytes: Buffer): string {
  if (bytes.length === 4) return bytes.join(".");
  const mapped = /^0{20}ffff/.test(bytes.toString("hex"));
  if (mapped) return `::ffff:${bytes.subarray(12).join(".")}`;
  const groups = bytes.toString("hex").match(/.{4}/g) ?? [];
  return new URL(`http://[${groups.join(":")}]`).hostname.slice(1, -1);
}

/** Returns the descriptors of this process's sockets by their inodes: other than descriptors, those are not used again soon. */
export function sockets(): ReadonlyMap<string, number> {
  const found = new Map<string, number>();
  for (const descriptor of openDescriptors()) {
    const inode = inodeOf(Number(descriptor));
    if (inode !== undefined) found.set(inode, Number(descriptor));
  }
  return found;
}

/** Returns none without /proc, or if no descriptor is free to read it with. */
function openDescriptors(): readonly string[] {
  return unlessThrown(() => readdirSync(descriptors)) ?? [];
}

/** Returns undefined for a descriptor that is no socket, or was closed meanwhile. */
export function inodeOf(descriptor: number): string | undefined {
  return /^socket:\[(\d+)\]$/.exec(
    unlessThrown(() => readlinkSync(`${descriptors}/${descriptor}`)) ?? "",
  )?.[1];
}
