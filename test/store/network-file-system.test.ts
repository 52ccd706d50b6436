import { describe, expect, test } from "bun:test";
import { kindOfNumber, macKind, networkWarning } from "../../src/record/store/network-file-system.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const macMounts = `/dev/disk3s1s1 on / (apfs, sealed, local, read-only, journaled)
devfs on /dev (devfs, local, nobrowse)
/dev/disk3s5 on /System/Volumes/Data (apfs, local, journaled, nobrowse, protect)
//me@nas._smb._tcp.local/my%20share on /Volumes/my share (smbfs, nodev, nosuid, mounted by me)
filer:/export/home on /Volumes/my share/home (nfs, nodev, nosuid, mounted by me)
/dev/disk5s1 on /Volumes/my (apfs, local, nodev, nosuid, journaled)
`;

describe("a network file system", () => {
  test.each([
    // Numbers of linux/magic.h; the third is how a 32-bit system gives the second.
    [0x6969, "NFS"],
    [0xff534d42, "SMB"],
    [0xff534d42 | 0, "SMB"],
    [0xef53, undefined],
    [0x01021994, undefined],
  ])("is known on Linux by its number: %p is %p", (number, kind) => {
    expect(kindOfNumber(number)).toBe(kind);
  });

  test.each([
    ["/Users/me/ledger", undefined],
    ["/Volumes/my share/ledger", "smbfs"],
    ["/Volumes/my share", "smbfs"],
    ["/Volumes/my share/home/ledger", "nfs"],
    ["/Volumes/my/ledger", undefined],
  ])("is known on macOS by what mount says: %p is %p", (directory, kind) => {
    expect(macKind(macMounts, directory)).toBe(kind);
  });

  test("is not what a local directory is on", () => {
    using directory = temporaryDirectory();
    expect(networkWarning(directory.path)).toBeUndefined();
  });
});
