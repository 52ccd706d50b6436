/**
 * Whether a data directory is on a file system that other machines can use too. SQLite's write-ahead log needs memory that
 * all its users share, and locks that hold: https://www.sqlite.org/wal.html, https://www.sqlite.org/lockingv3.html
 *
 * @module
 */

import { statfsSync } from "node:fs";
import { unlessThrown } from "../../core/unless-thrown.ts";

/** By the number that Linux gives them: https://man7.org/linux/man-pages/man2/statfs.2.html */
const linuxKinds: ReadonlyMap<number, string> = new Map([
  [0x6969, "NFS"],
  [0x517b, "SMB"],
  [0xfe534d42, "SMB"],
  [0xff534d42, "SMB"],
  [0x01021997, "9P"],
  [0x00c36400, "Ceph"],
  [0x5346414f, "AFS"],
  [0x6b414653, "AFS"],
  [0x73757245, "Coda"],
  [0x0bd00bd0, "Lustre"],
  [0x47504653, "GPFS"],
  [0x19830326, "BeeGFS"],
  [0x786f4256, "VirtualBox's shared folders"],
  [0x65735546, "FUSE, as sshfs, GlusterFS and S3 are"],
]);

/** Returns what to tell the operator if the directory is, or may be, on a network; undefined if not, or if nobody can say. */
export function networkWarning(directory: string): string | undefined {
  const kind = process.platform === "darwin" ? macKind(mounts(), directory) : linuxKind(directory);
  if (kind === undefined) return undefined;
  return (
    `the data directory ${directory} is on a network file system (${kind}), where locks and the write-ahead log of SQLite are ` +
    "not reliable: entries can be lost and the file damaged. Move it to a disk of this machine; for copies on others, run a cluster"
  );
}

/** Returns the kind of a network file system by its number; undefined for all others. */
export function kindOfNumber(number: number): string | undefined {
  return linuxKinds.get(number >>> 0);
}

function linuxKind(directory: string): string | undefined {
  return unlessThrown(() => kindOfNumber(statfsSync(directory).type));
}

/**
 * Returns the kind of file system that `directory` is on if it is not local, by what `mount` prints on macOS, where the
 * numbers differ from start to start: `//me@nas/share on /Volumes/share (smbfs, nodev, nosuid)`.
 */
export function macKind(mountLines: string, directory: string): string | undefined {
  let [longest, found]: [string, string | undefined] = ["", undefined];
  for (const line of mountLines.split("\n")) {
    const [, point = "", facts = ""] = /^.* on (\/.*) \((.*)\)$/.exec(line) ?? [];
    const isAbove = point === "/" || directory === point || directory.startsWith(`${point}/`);
    if (point === "" || !isAbove || point.length < longest.length) continue;
    const [kind, ...flags] = facts.split(", ");
    longest = point;
    found = flags.includes("local") ? undefined : kind;
  }
  return found;
}

function mounts(): string {
  return Bun.spawnSync(["/sbin/mount"], { stderr: "ignore" }).stdout.toString();
}
