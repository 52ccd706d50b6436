import { expect, test } from "bun:test";
import { ReadAhead } from "../../src/readers/read-ahead.ts";
import type { GetResult } from "../../src/record/ledger/reader.ts";

const ids = Array.from({ length: 24 }, (_, at) => String(at));

function aheadOf(pageBytes: number): { ahead: ReadAhead; fetched: string[] } {
  const fetched: string[] = [];
  const wire = new Uint8Array(pageBytes);
  const ahead = new ReadAhead(async (id): Promise<GetResult> => {
    fetched.push(id);
    if (id === "denied") throw new Error(id);
    const entries = [{ sequence: 1, contentHash: wire, wire }];
    return { entries, latestSequence: Number(id), more: false, resumeToken: wire, newestFirst: false };
  });
  return { ahead, fetched };
}

test.each([
  [100, [2, 4, 8, 8, 2]],
  [2 ** 20, [2, ...Array<number>(23).fill(1)]],
])(
  "pages of %d bytes are fetched in groups, unless they are too large to hold",
  async (pageBytes, expected) => {
    const { ahead, fetched } = aheadOf(pageBytes);
    const groups: number[] = [];
    ahead.expect(ids);
    for (const id of ids) {
      expect((await ahead.take(id)).latestSequence).toBe(Number(id));
      groups.push(fetched.splice(0).length);
    }
    expect(groups.filter(Boolean)).toEqual(expected);
  },
);

test("a failure waits for its own context, and a dropped page is fetched again", async () => {
  const { ahead, fetched } = aheadOf(100);
  ahead.expect(["1", "denied", "2", "3"]);
  await ahead.take("1");
  await expect(ahead.take("denied")).rejects.toThrow("denied");
  await ahead.take("2");
  ahead.expect([]);
  await ahead.take("3");
  expect(fetched).toEqual(["1", "denied", "2", "3", "3"]);
});
