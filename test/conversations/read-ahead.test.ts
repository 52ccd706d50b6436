import { expect, test } from "bun:test";
import { ReadAhead } from "../../src/readers/read-ahead.ts";
import type { GetResult } from "../../src/record/ledger/reader.ts";

const ids = Array.from({ length: 100 }, (_, at) => String(at));

function aheadOf(
  bytesOf: (id: number) => number,
  fetchesTogether = false,
): { ahead: ReadAhead; fetched: string[] } {
  const fetched: string[] = [];
  const ahead = new ReadAhead(async (id): Promise<GetResult> => {
    fetched.push(id);
    if (id === "denied") throw new Error(id);
    const wire = new Uint8Array(bytesOf(Number(id)));
    const entries = [{ sequence: 1, contentHash: wire, wire }];
    return { entries, latestSequence: Number(id), more: false, resumeToken: wire, newestFirst: false };
  }, fetchesTogether);
  return { ahead, fetched };
}

test.each([
  [100, false, [4, ...Array<number>(12).fill(8)]],
  [100, true, [4, 16, 64, 16]],
  [2 ** 16, true, [4, 16, 31, 31, 18]],
  [2 ** 20, true, [4, ...Array<number>(96).fill(1)]],
])(
  "pages of %d bytes are fetched in groups that fit the memory (in shared statements: %p)",
  async (pageBytes, fetchesTogether, expected) => {
    const { ahead, fetched } = aheadOf(() => pageBytes, fetchesTogether);
    const groups: number[] = [];
    ahead.expect(ids);
    for (const id of ids) {
      expect((await ahead.take(id)).latestSequence).toBe(Number(id));
      groups.push(fetched.splice(0).length);
    }
    expect(groups.filter(Boolean)).toEqual(expected);
  },
);

test("pages that are far larger than those before are held only as far as they fit", async () => {
  const { ahead, fetched } = aheadOf((id) => (id < 4 ? 100 : 2 ** 20), true);
  ahead.expect(ids.slice(0, 20));
  for (const id of ids.slice(0, 20)) expect((await ahead.take(id)).latestSequence).toBe(Number(id));
  expect(fetched).toEqual([...ids.slice(0, 20), ...ids.slice(9, 20)]);
});

test("a failure waits for its own context, and a dropped page is fetched again", async () => {
  const { ahead, fetched } = aheadOf(() => 100);
  ahead.expect(["1", "denied", "2", "3"]);
  await ahead.take("1");
  await expect(ahead.take("denied")).rejects.toThrow("denied");
  await ahead.take("2");
  ahead.expect([]);
  await ahead.take("3");
  expect(fetched).toEqual(["1", "denied", "2", "3", "3"]);
});
