/**
 * The sockets of this process as Linux shows them, for operations that the runtime does not offer.
 *
 * @module
 */

import { dlopen } from "bun:ffi";
import { readdirSync, readlinkSync } from "node:fs";
import { readFile } from "node:fs/promises";

const libraries = ["libc.so.6", "libc.musl-x86_64.so.1", "libc.musl-aarch64.so.1"];
const descriptors = "/proc/self/fd";

/** Returns [the tables](https://docs.kernel.org/networking/proc_net_tcp.html) of TCP sockets, for IPv4 and IPv6. Never rejects. */
export async function tcpTables(): Promise<string> {
  const paths = ["/proc/self/net/tcp", "/proc/self/net/tcp6"];
  return (await Promise.all(paths.map((path) => readFile(path, "latin1").catch(() => "")))).join("");
}

/** Returns a port as the tables write it. */
export function portText(port: number): string {
  return port.toString(16).toUpperCase().padStart(4, "0");
}

/** Returns an address as the runtime writes it; the table has it in words of 4 bytes in the order of the machine. */
export function addressText(words: string): string {
  const bytes = Buffer.from(words, "hex").swap32();
  if (bytes.length === 4) return bytes.join(".");
  const mapped = /^0{20}ffff/.test(bytes.toString("hex"));
  if (mapped) return `::ffff:${bytes.subarray(12).join(".")}`;
  const groups = bytes.toString("hex").match(/.{4}/g) ?? [];
  return new URL(`http://[${groups.join(":")}]`).hostname.slice(1, -1);
}

/** Returns the descriptors of this process's sockets by their inodes: other than descriptors, those are not used again soon. */
export function sockets(): ReadonlyMap<string, number> {
  const found = new Map<string, number>();
  for (const descriptor of readdirSync(descriptors)) {
    const inode = inodeOf(Number(descriptor));
    if (inode !== undefined) found.set(inode, Number(descriptor));
  }
  return found;
}

/** Returns undefined for a descriptor that is no socket, or was closed meanwhile. */
export function inodeOf(descriptor: number): string | undefined {
  try {
    return /^socket:\[(\d+)\]$/.exec(readlinkSync(`${descriptors}/${descriptor}`))?.[1];
  } catch {
    return undefined;
  }
}

type System = ReturnType<typeof open>["symbols"];
let loaded: { readonly system: System | undefined } | undefined;

/** Returns undefined where the C library cannot be loaded. */
export function libc(): System | undefined {
  loaded ??= { system: process.platform === "linux" ? firstOf(libraries) : undefined };
  return loaded.system;
}

function firstOf(names: readonly string[]): System | undefined {
  for (const name of names) {
    try {
      return open(name).symbols;
    } catch {
      // Another C library, or one that may not be loaded.
    }
  }
  return undefined;
}

function open(library: string) {
  return dlopen(library, {
    setsockopt: { args: ["i32", "i32", "i32", "ptr", "u32"], returns: "i32" },
    dup2: { args: ["i32", "i32"], returns: "i32" },
    poll: { args: ["ptr", "u64", "i32"], returns: "i32" },
    shutdown: { args: ["i32", "i32"], returns: "i32" },
  });
}
