import { expect, test } from "bun:test";
import { crc32 } from "node:zlib";
import { golden } from "./golden.ts";

test("the runtime's crc32() is that of Go", () => {
  expect(golden.crc32.map(({ plain }) => crc32(plain))).toEqual(golden.crc32.map(({ crc }) => crc));
});
