import { expect, test } from "bun:test";
import { parseOptions } from "../../scripts/working-day/options.ts";

test("a day is half an hour of a hundred chats on a file, unless options say otherwise", () => {
  expect(parseOptions([])).toMatchObject({ minutes: 30, chats: 100, onPostgres: false, from: undefined });
  const args = ["--minutes", "2", "--chats=20", "--postgres", "--seed", "0", "--from", process.execPath];
  expect(parseOptions(args)).toMatchObject({
    minutes: 2,
    chats: 20,
    onPostgres: true,
    seed: 0,
    from: process.execPath,
  });
});

test.each([
  [["--minutes", "0"], '--minutes is "0": give a whole number from 1 to 120'],
  [["--minutes", "30m"], '--minutes is "30m": give a whole number from 1 to 120'],
  [["--chats", "1001"], '--chats is "1001": give a whole number from 10 to 1000'],
  [["--memory-mib", "255"], "give a whole number from 256"],
  [["--seed", ""], '--seed is "": give a whole number'],
  [["--from", import.meta.path], "give the path of an executable of the ledger"],
  [["--to", import.meta.dir], "give the path of an executable of the ledger"],
  [["--folder", import.meta.dir], "give a new or empty directory"],
  [["--postgres", "--cluster"], "give one of them"],
  [["--hours", "8"], "--hours"],
  [["30"], "30"],
])("%j is refused", (args, message) => {
  expect(() => parseOptions(args)).toThrow(message);
});
