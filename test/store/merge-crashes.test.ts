/** Merges are transactions without a sync. Their loss at any moment costs nothing. */

import { expect, test } from "bun:test";
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { openOfflineStore } from "../../src/record/store/offline-store.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { RecordedDisk } from "../support/power-loss/recorded-disk.ts";
import { canRecord, recordWrites } from "../support/power-loss/recorder.ts";
import { isReleaseTier, withRepeats } from "../support/release-tier.ts";
import { sizedLimitMs } from "../support/sized.ts";
import { commitNumber, problemsThroughMerge } from "./merging-ledger.ts";
import { openWriter } from "./open-writer.ts";
import { onDisk, temporaryDirectory } from "./temporary-directory.ts";

const isLong = process.env["CONVERGE_LEDGER_TEST_LONG"] === "1";
const program = [process.execPath, join(import.meta.dir, "merging-program.ts")];
const timeoutMs = sizedLimitMs(300_000);

test(
  "a process that is killed in its merges again and again leaves a sound directory each time",
  async () => {
    using directory = temporaryDirectory(onDisk);
    let acknowledged = 0;
    const moments = isLong
      ? Array.from({ length: 40 }, (_, index) => index + 1)
      : isReleaseTier
        ? [2, 5, 8, 11, 16, 19, 24, 29]
        : [2, 8, 16, 24];
    for (const moment of moments) {
      const child = Bun.spawn([...program, directory.path, "999", String(moment)], { stderr: "inherit" });
      acknowledged = Number((await child.stdout.text()).trim().split("\n").at(-1));
      await child.exited;
      expect(child.signalCode).toBe("SIGKILL");
      {
        using offline = openOfflineStore(directory.path);
        expect(offline.faults()).toEqual([]);
        expect(commitNumber((await offline.head("c001"))?.latest)).toBe(acknowledged);
      }
      // A copy, so that the next process meets the unfinished merge.
      using copy = temporaryDirectory();
      cpSync(directory.path, copy.path, { recursive: true });
      using open = openWriter(copy.path, "OFF");
      expect(problemsThroughMerge(open, acknowledged)).toEqual([]);
    }
    expect(acknowledged).toBeGreaterThan(moments.length);
  },
  timeoutMs,
);

test.skipIf(!canRecord)(
  "a power failure during merges loses no acknowledged commit (needs Linux and gcc)",
  async () => {
    using scratch = temporaryDirectory();
    const directory = join(scratch.path, "ledger");
    mkdirSync(directory);
    const commits = 10;
    const records = await recordWrites({
      scratch: scratch.path,
      directory,
      command: [...program, directory, String(commits)],
    });
    const disk = new RecordedDisk();
    const random = new SeededRandom(1);
    const problems: string[] = [];
    for (const [index, record] of records.entries()) {
      disk.apply(record);
      // Most is unsynced just before a sync.
      const isCut = record.operation === "B" || random.chance((isLong ? 300 : 10) / records.length);
      if (disk.marked === 0 || !isCut) continue;
      for (const share of isLong ? [0, 0.5, 0.99, 0.999, 1] : withRepeats([0.995], [0])) {
        using left = temporaryDirectory();
        for (const [name, bytes] of disk.files(() => random.chance(share)))
          writeFileSync(join(left.path, name), bytes);
        using open = openWriter(left.path, "OFF");
        for (const problem of problemsThroughMerge(open, disk.marked))
          problems.push(`record ${index}, ${share} of unsynced work kept: ${problem}`);
      }
    }
    expect([disk.marked, problems]).toEqual([commits, []]);
  },
  timeoutMs,
);
