/**
 * Replaces this process by a new start of the same program. `process.execve` would close the descriptors that the process has
 * inherited, and the runtime has only decoded copies of its arguments and environment. So this uses the C library, and what Linux
 * has recorded.
 *
 * @module
 */

import { ptr } from "bun:ffi";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { unlessThrown } from "../core/unless-thrown.ts";
import { libc } from "./libc.ts";

/** `AT_EXECFN`: the path by which the program was started. It gives the process its name. */
const startPathKey = 31;
/** `F_SETFD` */
const setDescriptorFlags = 2;

/**
 * Keeps the process id, the arguments, the environment of the start and the inherited descriptors, and adds `variables`. Call it
 * before the program opens anything, and only in the executable. Returns if the restart is not possible.
 */
export function restartWith(variables: Readonly<Record<string, string>>, argumentCount: number): void {
  const system = libc();
  const start = unlessThrown(() => ({
    words: readFileSync("/proc/self/cmdline"),
    environment: readFileSync("/proc/self/environ"),
    descriptors: inheritedDescriptors(),
  }));
  if (system === undefined || start === undefined) return;
  const words = stringTable(start.words);
  // The first word names the program. Further ones than its arguments are those of a loader or an emulator.
  if (words.count !== 1 + argumentCount) return;
  const added = Object.entries(variables).map(([name, value]) => `${name}=${value}\0`);
  const environment = stringTable(Buffer.concat([Buffer.from(added.join("")), start.environment]));
  // Bun has marked them to be closed.
  for (const descriptor of start.descriptors) system.fcntl(descriptor, setDescriptorFlags, null);
  system.execve(system.getauxval(startPathKey), words.table, environment.table);
}

/** Leaves out those of the event loop. The runtime's copies of the standard streams stay, because they look like inherited ones. */
function inheritedDescriptors(): number[] {
  return readdirSync("/proc/self/fd")
    .map(Number)
    .filter((descriptor) => {
      const target = unlessThrown(() => readlinkSync(`/proc/self/fd/${descriptor}`));
      return target !== undefined && !target.startsWith("anon_inode:");
    });
}

/** Takes strings that each end with a zero byte. The table has their addresses, a null pointer, and then the strings themselves. */
function stringTable(strings: Uint8Array): { table: BigUint64Array; count: number } {
  const offsets = [...strings.keys()].filter((offset) => offset === 0 || strings[offset - 1] === 0);
  const wordBytes = BigUint64Array.BYTES_PER_ELEMENT;
  const stringsOffset = (offsets.length + 1) * wordBytes;
  const buffer = new ArrayBuffer(stringsOffset + (Math.floor(strings.length / wordBytes) + 1) * wordBytes);
  new Uint8Array(buffer, stringsOffset).set(strings);
  const table = new BigUint64Array(buffer);
  table.set(offsets.map((offset) => BigInt(ptr(table) + stringsOffset + offset)));
  return { table, count: offsets.length };
}
