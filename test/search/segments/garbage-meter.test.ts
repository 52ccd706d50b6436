import { expect, spyOn, test } from "bun:test";
import { GarbageMeter } from "../../../src/indexes/search/segments/garbage-meter.ts";

test("garbage is collected once for each 16 MiB", () => {
  let collections = 0;
  using _ = spyOn(Bun, "gc").mockImplementation(() => void (collections += 1));
  const meter = new GarbageMeter();
  for (let i = 0; i < 47; i += 1) meter.add(2 ** 20);
  expect(collections).toBe(2);
});
