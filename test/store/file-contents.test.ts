/** The search that tests of erasure rely on misses no compressed block. */

import { expect, test } from "bun:test";
import { fileContents, readFiles } from "../support/file-contents.ts";
import { openWriter } from "./open-writer.ts";
import { sampleHead, sampleRow } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

test.each(["ledger.db-wal", "ledger.db"])(
  "finds all compressed payloads in %s, wherever pages split them",
  (name) => {
    using directory = temporaryDirectory();
    using open = openWriter(directory.path, "OFF");
    const payloads: Buffer[] = [];
    for (let log = 1; log <= 60; log += 1) {
      // Many entries put hashes before the frame, which then begins in an overflow page.
      const [count, wireBytes] = log % 2 === 0 ? [1, log === 60 ? 300_000 : 211 * log] : [60, 40 + log];
      const rows = Array.from({ length: count }, (_, index) => {
        const row = sampleRow(log, index + 1, { wireBytes });
        return { ...row, wire: Buffer.from(row.wire.toHex()) };
      });
      open.commit({ rows, heads: [{ contextId: `c${log}`, from: undefined, to: sampleHead(log, count) }] });
      payloads.push(...rows.slice(0, 1).map(({ wire }) => wire));
    }
    if (name === "ledger.db") open.wal.drain("TRUNCATE");
    const found = (files: Map<string, Buffer>): number =>
      payloads.filter((payload) => files.get(name)?.includes(payload)).length;
    expect(found(readFiles(directory.path))).toBe(0);
    expect(found(fileContents(directory.path))).toBe(payloads.length);
  },
);
