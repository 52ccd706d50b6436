/** What the power-loss test of wiping records: an erasure (mark 1), a wipe (2) and a compaction. As a program: `<directory>`. */
import { dlopen } from "bun:ffi";
import { spyOn } from "bun:test";
import * as fs from "node:fs";
import { openMarker } from "../support/power-loss/recorder.ts";
import { MarkedLedger } from "./marked-ledger.ts";
import { openWriter } from "./open-writer.ts";

const directory = process.argv[2] ?? "";
const mark = openMarker();
const ledger = new MarkedLedger(1);
using open = openWriter(directory);
open.db.run("PRAGMA secure_delete = OFF; UPDATE erasure_state SET has_remnants = 1");
open.commit(ledger.append(600));
open.writer.erase(ledger.erase(0.6));
open.db.run("PRAGMA secure_delete = ON");
recordOwnWrites();
mark(1);
Array.from(open.wipe());
mark(2);
Array.from(open.compact());

/** Bun calls the kernel without the C library, where the recorder is. */
function recordOwnWrites(): void {
  const { symbols: c } = dlopen(process.env["LD_PRELOAD"] ?? "", {
    open: { args: ["ptr", "i32"], returns: "i32" },
    pwrite: { args: ["i32", "ptr", "u64", "i64"], returns: "i32" },
    fsync: { args: ["i32"], returns: "i32" },
  });
  const write = (descriptor: number, page: Buffer, ...[, length, at]: [number, number, number]): number =>
    c.pwrite(descriptor, page, length, at);
  spyOn(fs, "openSync").mockImplementation((path) =>
    c.open(Buffer.from(`${String(path)}\0`), fs.constants.O_RDWR),
  );
  spyOn(fs, "writeSync").mockImplementation(write as typeof fs.writeSync);
  spyOn(fs, "fsyncSync").mockImplementation((descriptor) => {
    c.fsync(descriptor);
  });
}
