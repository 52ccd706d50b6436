import { edenGC, fullGC, heapSize } from "bun:jsc";
import { expect, test } from "bun:test";
import { ChurnMap } from "../../src/core/churn-map.ts";

test("has the entries of a Map, in its order, across copies", () => {
  const map = new ChurnMap<number, number>();
  const model = new Map<number, number>();
  for (let step = 0; step < 2000; step += 1) {
    for (const one of [map, model]) {
      one.set((step * 7) % 23, step);
      one.delete((step * 11) % 29);
    }
    expect([map.size, map.get(step % 23), map.values()]).toEqual([
      model.size,
      model.get(step % 23),
      [...model.values()],
    ]);
  }
});

test("entries that come and go leave next to nothing in the old generation", () => {
  const map = new ChurnMap<number, boolean>();
  const deletions = 200_000;
  fullGC();
  const before = heapSize();
  for (let key = 0; key < deletions; key += 1) {
    map.set(key, true);
    map.delete(key - 16);
  }
  edenGC();
  expect((heapSize() - before) / deletions).toBeLessThan(16);
  expect(map.size).toBe(16);
});
