import { expect, test } from "bun:test";
import { GarbageMeter } from "../../../src/search/segments/garbage-meter.ts";

test("garbage is collected once for each 16 MiB", () => {
  let collections = 0;
  const meter = new GarbageMeter(() => (collections += 1));
  for (let i = 0; i < 47; i += 1) meter.add(2 ** 20);
  expect(collections).toBe(2);
});
