/**
 * Keeps a ledger off file systems that other machines can use too. SQLite's write-ahead log needs memory that all its users
 * share, and locks that hold: https://www.sqlite.org/wal.html, https://www.sqlite.org/lockingv3.html
 *
 * @module
 */

import { readFileSync, realpathSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { StoreOpenError } from "./sqlite-failure.ts";

export interface Mount {
  readonly point: string;
  readonly type: string;
  /** `unknown` if it passes on the files of a program or of the host of a virtual machine, which may be on a local disk. */
  readonly place: "local" | "network" | "unknown";
}

const networkTypes =
  /^(?:nfs4?|cifs|smb3|smbfs|afpfs|webdav|ceph|afs|coda|lustre|gpfs|beegfs|fuse\.(?:sshfs|glusterfs|ceph|ceph-fuse|s3fs|gcsfuse|rclone|juicefs))$/;
const passingTypes = /^(?:9p|vboxsf|virtiofs|fuse(?:\..+)?)$/;

/** Throws StoreOpenError if the directory is on a network, or would be made there. Returns a warning if nobody can say. */
export function checkFileSystem(directory: string): string | undefined {
  const mount = mountOf(systemMounts(), existingPartOf(resolve(directory)));
  if (mount === undefined || mount.place === "local") return undefined;
  const risk = "where SQLite can lose entries and damage the file";
  if (mount.place === "unknown")
    return `the data directory ${directory} is on ${mount.type}. If that leads to a network, ${risk}, move it to a disk of this machine`;
  throw new StoreOpenError(
    "io",
    `Cannot use the data directory ${directory}: it is on a network file system (${mount.type}), ${risk}; ` +
      "move it to a disk of this machine, to which a symbolic link may lead, or copy the ledger to PostgreSQL",
  );
}

/** Of several at one point, the last hides the others. */
export function mountOf(mounts: readonly Mount[], path: string): Mount | undefined {
  return mounts
    .filter(({ point }) => point === "/" || `${path}/`.startsWith(`${point}/`))
    .toSorted((a, b) => a.point.length - b.point.length)
    .at(-1);
}

/** Reads what `mount` prints on macOS: `//me@nas/share on /Volumes/share (smbfs, nodev, nosuid)`. */
export function macMounts(text: string): Mount[] {
  return Array.from(text.matchAll(/^.* on (\/.*) \((.*)\)$/gm), ([, point = "", facts = ""]): Mount => {
    const [type = "", ...flags] = facts.split(", ");
    if (networkTypes.test(type)) return { point, type, place: "network" };
    return { point, type, place: flags.includes("local") ? "local" : "unknown" };
  });
}

/** https://man7.org/linux/man-pages/man5/proc_pid_mounts.5.html */
function linuxMounts(text: string): Mount[] {
  return Array.from(text.matchAll(/^[^ \n]* (\/[^ ]*) ([^ ]+)/gm), ([, escaped = "", type = ""]): Mount => {
    const point = escaped.replaceAll(/\\([0-7]{3})/g, (_, octal: string) =>
      String.fromCharCode(Number.parseInt(octal, 8)),
    );
    if (networkTypes.test(type)) return { point, type, place: "network" };
    return { point, type, place: passingTypes.test(type) ? "unknown" : "local" };
  });
}

function systemMounts(): Mount[] {
  if (process.platform === "darwin")
    return macMounts(Bun.spawnSync(["/sbin/mount"], { stderr: "ignore" }).stdout.toString());
  return linuxMounts(unlessThrown(() => readFileSync("/proc/self/mounts", "utf8")) ?? "");
}

/** Returns the real path of the nearest folder that exists. */
function existingPartOf(path: string): string {
  if (dirname(path) === path) return path;
  return unlessThrown(() => realpathSync(path)) ?? existingPartOf(dirname(path));
}
