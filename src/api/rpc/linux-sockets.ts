/**
 * The sockets of this process as Linux shows them, for operations that the runtime does not offer.
 *
 * @module
 */

import { closeSync, readdirSync, readlinkSync } from "node:fs";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { libc } from "../../system/libc.ts";

const descriptors = "/proc/self/fd";

/** [socket(7)](https://man7.org/linux/man-pages/man7/socket.7.html) */
const [afUnix, afInet, afInet6, sockDgram, solSocket, soAcceptconn, shutRdwr] = [1, 2, 10, 2, 1, 30, 2];
/** [tcp(7)](https://man7.org/linux/man-pages/man7/tcp.7.html) */
const [ipprotoTcp, tcpInfo, tcpEstablished, tcpListen] = [6, 11, 1, 10];
/** Offsets in `struct tcp_info` of linux/tcp.h. */
const tcpInfoAt = {
  state: 0,
  lastDataSent: 44,
  lastDataReceived: 52,
  unsentBytes: 144,
  dataSegmentsIn: 152,
  end: 156,
};

export interface LocalAddress {
  readonly address: string;
  readonly port: number;
}

interface LocalSocket {
  readonly descriptor: number;
  readonly inode: string;
  readonly isListening: boolean;
}

/** The traffic of a TCP connection. */
export interface TcpActivity {
  /** Since data was last sent or received, or since it was opened. */
  readonly quietMs: number;
  /** Those with data. */
  readonly receivedSegments: number;
  readonly unsentBytes: number;
}

/** A connection, with the address and the port of its peer. */
export interface TcpConnection extends TcpActivity {
  readonly descriptor: number;
  readonly address: string;
  readonly port: number;
  /** False once one side has begun to close it. */
  readonly isEstablished: boolean;
}

/** Returns the sockets that listen at an address, and their connections. Returns none if the system does not tell. */
export function socketsAt(local: LocalAddress): LocalSocket[] {
  const system = libc();
  if (system === undefined) return [];
  return [...sockets()].flatMap(([inode, descriptor]) => {
    if (!isAt(descriptor, local)) return [];
    const accepts = Int32Array.of(0);
    system.getsockopt(descriptor, solSocket, soAcceptconn, accepts, Uint32Array.of(accepts.byteLength));
    return { descriptor, inode, isListening: accepts[0] === 1 };
  });
}

/** Returns the TCP connections that were accepted at an address. `openCount` is the number of open descriptors. */
export function connectionsAt(local: LocalAddress, openCount: number): TcpConnection[] {
  const system = libc();
  if (system === undefined) return [];
  const listed = openDescriptors();
  // If no descriptor is free to list them with, they are the numbers from 0 on.
  const all = listed.length > 0 ? listed.map(Number) : Array.from({ length: openCount }, (_, at) => at);
  const info = Buffer.alloc(tcpInfoAt.end);
  return all.flatMap((descriptor) => {
    if (!isAt(descriptor, local)) return [];
    const isTcp = system.getsockopt(descriptor, ipprotoTcp, tcpInfo, info, lengthOf(info)) === 0;
    if (!isTcp || info[tcpInfoAt.state] === tcpListen) return [];
    const hasPeer = system.getpeername(descriptor, name, lengthOf(name)) === 0;
    return {
      descriptor,
      address: hasPeer ? hostIn(name) : "",
      port: hasPeer ? name.readUInt16BE(2) : 0,
      isEstablished: info[tcpInfoAt.state] === tcpEstablished,
      quietMs: Math.min(
        info.readUInt32LE(tcpInfoAt.lastDataSent),
        info.readUInt32LE(tcpInfoAt.lastDataReceived),
      ),
      receivedSegments: info.readUInt32LE(tcpInfoAt.dataSegmentsIn),
      unsentBytes: info.readUInt32LE(tcpInfoAt.unsentBytes),
    };
  });
}

/** A socket address, and the length of a buffer, as system calls fill them in. */
const [name, length] = [Buffer.alloc(128), new Uint32Array(1)];

function lengthOf(buffer: Buffer): Uint32Array {
  return length.fill(buffer.length);
}

function isAt(descriptor: number, { address, port }: LocalAddress): boolean {
  if (libc()?.getsockname(descriptor, name, lengthOf(name)) !== 0) return false;
  const family = name.readUInt16LE(0);
  if ((family !== afInet && family !== afInet6) || name.readUInt16BE(2) !== port) return false;
  return address === "0.0.0.0" || address === "::" || hostIn(name) === address;
}

function hostIn(socketAddress: Buffer): string {
  const isV4 = socketAddress.readUInt16LE(0) === afInet;
  return addressText(isV4 ? socketAddress.subarray(4, 8) : socketAddress.subarray(8, 24));
}

/** Ends a connection of the runtime, which sees that the peer is gone and closes it. Returns false if it had ended before. */
export function shutDown(descriptor: number): boolean {
  return libc()?.shutdown(descriptor, shutRdwr) === 0;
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
