/** What a file system says of its free space must not refuse writes that it would take. */

import { expect, spyOn, test } from "bun:test";
import * as fs from "node:fs";
import { packCommit, unpackCommit } from "../../src/record/store/packed-commit.ts";
import { DiskRoom } from "../../src/record/store/room/disk-room.ts";
import { freeBytesOf } from "../../src/record/store/room/free-bytes.ts";
import { rebuildFile } from "../../src/record/store/wipe/rebuild-file.ts";
import { openWriter } from "./open-writer.ts";
import { sampleAppend } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const ext4 = { type: 0xef53, bsize: 4096, blocks: 1_000_000, bfree: 44_096, bavail: 0 };

test("the blocks that ext4 keeps for root are free for root alone", () => {
  expect(freeBytesOf(ext4, true)).toBe(40_000 * 4096);
  expect(freeBytesOf(ext4, false)).toBe(0);
  expect(freeBytesOf({ ...ext4, bfree: 4096 }, true)).toBe(0);
  expect(freeBytesOf({ ...ext4, type: 0x9123683e }, true)).toBe(0);
});

test.each([
  ["fails", undefined],
  ["gives no blocks", { blocks: 0, bfree: 0 }],
  ["gives no block size", { bsize: 0, bavail: 5 }],
  ["gives -1", { blocks: -1, bfree: -1, bavail: -1 }],
  ["gives a petabyte", { blocks: 2 ** 39, bfree: 2 ** 38, bavail: 2 ** 38 }],
])("commits, deletions and compaction go on where statfs %s", (_, figures) => {
  using directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF");
  const answer = (): unknown => {
    if (figures === undefined) throw new Error("ENOSYS: function not implemented, statfs");
    return { ...ext4, ...figures };
  };
  using statfs = spyOn(fs, "statfsSync").mockImplementation(answer as typeof fs.statfsSync);
  const room = new DiskRoom(open.db, open.wal, open.writer.heap);
  expect(room.admitCommit(unpackCommit(packCommit(sampleAppend("c", undefined, 1, 1))))).toBe(false);
  expect(room.look()).toBeUndefined();
  open.wal.beforeDeletion();
  rebuildFile(open.db);
  expect(statfs).toHaveBeenCalled();
});
