import { expect, spyOn, test } from "bun:test";
import { randomStart } from "../../src/record/damage/scrub-start.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { damageWorld, fill } from "./damage-world.ts";

test("a first scrub begins anywhere among many contexts, and lists few of them to choose", async () => {
  const world = damageWorld();
  const prefixes = ["é/", "threads/", "\u{10FFFF}\u{10FFFF}"];
  const ids = prefixes.flatMap((prefix) => Array.from({ length: 400 }, (_, index) => `${prefix}${index}`));
  await Promise.all([...prefixes, ...ids].map((id) => fill(world, id, 1)));
  const list = spyOn(world.intact, "list");
  const random = new SeededRandom(1);
  const starts: string[] = [];
  for (let run = 0; run < 60; run += 1) {
    list.mockClear();
    starts.push((await randomStart(world.store, random)) ?? "");
    expect(list.mock.calls.length).toBeLessThan(64);
    expect(list.mock.calls.every(([{ limit }]) => limit <= 64)).toBe(true);
  }
  expect(new Set(starts).size).toBeGreaterThan(40);
  for (const prefix of prefixes) expect(starts.some((start) => start.startsWith(prefix))).toBe(true);
});
