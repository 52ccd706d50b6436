import { expect, test } from "bun:test";
import { mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { NoticeBoard } from "../../src/server/notice-board.ts";
import { readRuleFile } from "../../src/server/rule-file.ts";
import { Renewals } from "../../src/system/renewals.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { silentLog } from "../support/silent-log.ts";

test("files are read again once they rest, however they were replaced; bad ones change nothing", () => {
  using directory = temporaryDirectory();
  const at = (name: string): string => `${directory.path}/${name}`;
  const mount = (text: string): void => {
    mkdirSync(at(text));
    writeFileSync(at(`${text}/rules`), text);
    symlinkSync(text, at("next"));
    renameSync(at("next"), at("..data"));
  };
  mount("1");
  const path = at("rules");
  symlinkSync("..data/rules", path);
  const timers: (() => void)[] = [];
  const after = (_: number, callback: () => void) => {
    timers.push(callback);
    return () => {};
  };
  const notices = new NoticeBoard(silentLog, () => 0);
  const renewals = new Renewals({ after }, notices);
  const read: bigint[] = [];
  renewals.follow({
    name: "rules",
    paths: [path],
    renew: () => read.push(...readRuleFile({ field: "rules", flag: "--rules", path }, BigInt)),
  });
  renewals.start();
  const look = (times: number): bigint[] => {
    for (let i = 0; i < times; i += 1) timers.shift()?.();
    return read.splice(0);
  };
  expect(look(3)).toEqual([]);
  mount("2");
  expect(look(5)).toEqual([2n]);
  writeFileSync(path, "33");
  expect(look(1)).toEqual([]);
  writeFileSync(path, Buffer.from("\u{FEFF}# all\r\n\r\n333\r\n", "utf16le"));
  expect(look(2)).toEqual([333n]);
  for (const [text, why] of [
    ["", "is empty"],
    ["4\nx", "line 2"],
    [undefined, "ENOENT"],
  ] as const) {
    if (text === undefined) rmSync(path);
    else writeFileSync(path, text);
    expect(look(2)).toEqual([]);
    expect(notices.checks()[0]?.detail).toContain(why);
  }
  writeFileSync(path, "5");
  renewals.renewAll();
  expect([read, notices.checks()]).toEqual([[5n], []]);
});
