import { describe, expect, spyOn, test } from "bun:test";
import * as fs from "node:fs";
import { macMounts, mountOf } from "../../src/record/store/network-file-system.ts";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import { temporaryDirectory } from "./temporary-directory.ts";
import { workerUrl } from "./sample-rows.ts";

const macText = `/dev/disk3s1s1 on / (apfs, sealed, local, read-only, journaled)
devfs on /dev (devfs, local, nobrowse)
/dev/disk3s5 on /System/Volumes/Data (apfs, local, journaled, nobrowse, protect)
//me@nas._smb._tcp.local/my%20share on /Volumes/my share (smbfs, nodev, nosuid, mounted by me)
filer:/export/home on /Volumes/my share/home (nfs, nodev, nosuid, mounted by me)
/dev/disk5s1 on /Volumes/my (apfs, local, nodev, nosuid, journaled)
vault on /Volumes/vault (macfuse, nodev, nosuid, mounted by me)
`;

/** Opens a ledger while Linux seems to have a file system of this type at `point`, and returns the warnings. */
async function openWith(type: string, point: string, directory: string): Promise<string[]> {
  const escaped = point.replaceAll(" ", String.raw`\040`);
  const mounts = `/dev/sda1 / ext4 rw 0 0\nauto ${escaped} autofs rw 0 0\nsource ${escaped} ${type} rw 0 0\n`;
  const read = fs.readFileSync;
  using _ = spyOn(fs, "readFileSync").mockImplementation(((...args: Parameters<typeof read>) =>
    args[0] === "/proc/self/mounts" ? mounts : read(...args)) as typeof read);
  const warnings: string[] = [];
  await (await openSqliteStore({ directory, workerUrl, onProblem: (text) => warnings.push(text) })).close();
  return warnings;
}

describe("a network file system", () => {
  test.each(["nfs", "nfs4", "cifs", "ceph", "fuse.sshfs"])(
    "%s is refused, and nothing is made",
    async (type) => {
      using folder = temporaryDirectory();
      const [point, link] = [`${folder.path}/my share`, `${folder.path}/link`];
      fs.mkdirSync(point);
      fs.symlinkSync(point, link);
      for (const directory of [point, `${point}/new/data`, `${link}/data`])
        await expect(openWith(type, point, directory)).rejects.toThrow(`network file system (${type})`);
      expect(fs.readdirSync(point)).toEqual([]);
    },
  );

  test("may have a link to a local folder", async () => {
    using folder = temporaryDirectory();
    const [home, local] = [`${folder.path}/home`, `${folder.path}/home-local`];
    for (const path of [home, local]) fs.mkdirSync(path);
    fs.symlinkSync(local, `${home}/data`);
    expect(await openWith("nfs", home, `${home}/data`)).toEqual([]);
  });

  test.each(["virtiofs", "fuse.grpcfuse", "9p"])("may lie behind %s, which gets a warning", async (type) => {
    using folder = temporaryDirectory();
    expect(await openWith(type, folder.path, folder.path)).toEqual([
      expect.stringContaining(`is on ${type}`),
    ]);
  });

  test.each([
    ["/Users/me/ledger", "apfs", "local"],
    ["/Volumes/my share/ledger", "smbfs", "network"],
    ["/Volumes/my share", "smbfs", "network"],
    ["/Volumes/my share/home/ledger", "nfs", "network"],
    ["/Volumes/my/ledger", "apfs", "local"],
    ["/Volumes/vault/ledger", "macfuse", "unknown"],
  ])("is known on macOS by what mount says: %p is on %p", (directory, type, place) => {
    expect(mountOf(macMounts(macText), directory)).toMatchObject({ type, place });
  });
});
