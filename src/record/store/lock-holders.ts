import { readFileSync, statSync } from "node:fs";

/** Returns the processes that hold a lock on a file, as "1234 (converge-ledger)". Only Linux tells, and only within a container. */
export function lockHolders(path: string): readonly string[] {
  try {
    const { dev, ino } = statSync(path, { bigint: true });
    // As in "1: POSIX  ADVISORY  WRITE 1234 fe:01:5678 0 EOF". A process that only waits has "->" after the number.
    const locks = readFileSync("/proc/locks", "utf8").matchAll(
      /^\d+: POSIX +\S+ +\S+ +([1-9]\d*) (\w+):(\w+):(\d+) /gm,
    );
    const ofInode = [...locks].filter((lock) => lock[4] === String(ino));
    const onDevice = ofInode.filter(([, , major, minor]) => deviceOf(`0x${major}`, `0x${minor}`) === dev);
    // On Btrfs and overlays, stat reports another device than the list of locks.
    const pids = new Set((onDevice.length > 0 ? onDevice : ofInode).map(([, pid]) => pid));
    return [...pids].map((pid) => `${pid} (${readFileSync(`/proc/${pid}/comm`, "utf8").trim()})`);
  } catch {
    return [];
  }
}

/** As `makedev` of the C library. */
function deviceOf(major: string, minor: string): bigint {
  return (BigInt(major) << 8n) | (BigInt(minor) & 0xffn) | ((BigInt(minor) >> 8n) << 20n);
}
