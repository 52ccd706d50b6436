import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { compareCodePoints } from "../../../src/core/entry.ts";
import type { ContextInfo } from "../../../src/record/ledger/ledger-api.ts";
import { type FolderList, listFolders } from "../../../src/answers/search/overview/folders.ts";

const bounds = {
  longPage: 6,
  shortPage: 3,
  longPageContextsMax: 12,
  listsMax: 6,
  foldersMax: 4,
  recentFoldersMax: 2,
};

/** `ids` are in the order of their last change, the newest first. Each context has two entries. */
async function foldersOf(ids: readonly string[]): Promise<FolderList & { readonly lists: number }> {
  const recent = ids.map((contextId) => ({ contextId, head: { latest: 2 } }) as ContextInfo);
  const sorted = recent.toSorted((a, b) => compareCodePoints(a.contextId, b.contextId));
  let lists = 0;
  const ledger: Parameters<typeof listFolders>[0] = {
    async list({ prefix, startAfter, limit }) {
      lists += 1;
      expect(limit).toBeGreaterThan(0);
      const rest = sorted.filter(
        ({ contextId }) => contextId.startsWith(prefix) && compareCodePoints(contextId, startAfter) > 0,
      );
      return { contexts: rest.slice(0, limit), more: rest.length > limit };
    },
    listRecent: async ({ limit }) => ({ contexts: recent.slice(0, limit), next: undefined }),
  };
  return { ...(await listFolders(ledger, "", async () => {}, bounds)), lists };
}

function numbered(start: string, length: number): string[] {
  return Array.from({ length }, (_, at) => `${start}${at}`);
}

test("a large folder is skipped, and hides none after it", async () => {
  expect(await foldersOf([...numbered("big/", 500), "small/1"])).toEqual({
    folders: [
      { prefix: "big/", contexts: 6, entries: 12, more: true },
      { prefix: "small/", contexts: 1, entries: 2, more: false },
    ],
    more: false,
    gaps: [],
    lists: 2,
  });
});

test("a folder behind many loose contexts is listed if it has changed lately", async () => {
  expect(await foldersOf(["today/1", ...numbered("0a", 500), "year/1"])).toMatchObject({
    folders: [{ prefix: "today/", contexts: 1, more: false }],
    more: true,
  });
});

test("counts are exact or marked as lower bounds, and the work is bounded", async () => {
  const start = fc.constantFrom("a", "a/", "a/b/", "a/\u{10ffff}", "b/", "c", "d/", "e/", "f/", "g/", "/");
  const groups = fc.uniqueArray(fc.tuple(start, fc.nat(15)), { selector: ([name]) => name });
  const property = fc.property(groups, async (sizes) => {
    const ids = sizes.flatMap(([name, length]) => numbered(name, length));
    const { folders, more, lists } = await foldersOf(ids);
    expect(lists).toBeLessThanOrEqual(bounds.listsMax + bounds.recentFoldersMax);
    expect(folders.length).toBeLessThanOrEqual(bounds.foldersMax + bounds.recentFoldersMax);
    for (const folder of folders) {
      const { length } = ids.filter((id) => id.startsWith(folder.prefix));
      if (folder.more) expect(folder.contexts).toBeLessThanOrEqual(length);
      else expect(folder.contexts).toBe(length);
    }
    const all = new Set(ids.flatMap((id) => /^[^/]*\//.exec(id)?.[0] ?? []));
    if (!more) expect(new Set(folders.map(({ prefix }) => prefix))).toEqual(all);
  });
  await fc.assert(property, { seed: 36, numRuns: 300 });
});
