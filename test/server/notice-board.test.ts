import { expect, test } from "bun:test";
import type { Log } from "../../src/core/log.ts";
import { NoticeBoard } from "../../src/server/notice-board.ts";

test("a NoticeBoard shows a notice as long as it lasts, and logs it when it changes and once a minute", () => {
  const lines: unknown[] = [];
  const put = (message: string, fields: unknown): void => void lines.push([message, fields]);
  const log: Log = { debug: put, info: put, warn: put, error: put };
  let nowMs = 0;
  let changes = 0;
  const board = new NoticeBoard(log, () => nowMs);
  board.subscribe(() => (changes += 1));

  const full = { ok: false, detail: "the disk is full" };
  for (nowMs = 0; nowMs <= 60_000; nowMs += 1000) board.raise("storage", full);
  board.raise("clock", { ok: true, detail: "an hour ahead" });
  expect(board.checks()).toEqual([
    { name: "storage", ok: false, degraded: false, detail: "the disk is full" },
    { name: "clock", ok: true, degraded: true, detail: "an hour ahead" },
  ]);
  board.clear("storage");
  board.clear("storage");
  expect(board.checks().map(({ name }) => name)).toEqual(["clock"]);

  const attention = "something needs attention";
  expect(lines).toEqual([
    [attention, { what: "storage", detail: "the disk is full" }],
    [attention, { what: "storage", detail: "the disk is full" }],
    [attention, { what: "clock", detail: "an hour ahead" }],
    ["something needs no attention any more", { what: "storage" }],
  ]);
  expect(changes).toBe(3);
});
