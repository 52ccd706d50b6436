/**
 * What holds for the routes below `/v1/overview/` on every store.
 *
 * @module
 */

import { expect } from "bun:test";
import { createLedgerClient } from "../../../src/client/index.ts";
import type { SearchedServers } from "../search-checks.ts";

/** One period that has all entries. */
export const allTime = "from_ms=0&step_ms=253402300799999&steps=1";

export async function overview(url: string, path: string, token?: string): Promise<unknown> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  return await (await fetch(`${url}/v1/overview/${path}`, { headers })).json();
}

export async function expectOverview({ writeUrl, searchUrl }: SearchedServers): Promise<void> {
  const writer = createLedgerClient({ url: writeUrl });
  const ask = (path: string): Promise<unknown> => overview(searchUrl, path);
  for (const id of ["o/a/1", "o/a/1", "o/a/deep/2", "o/b/1", "o/loose", "other"])
    await writer.append(id, "note", `about ${id}`);
  await writer.append("o/b/1", "note", "a secret");
  expect(await ask(`activity?prefix=o/&${allTime}`)).toEqual({ counts: [6], gaps: [] });
  const [newest] = await writer.last("o/b/1", { limit: 1 });
  const afterMs = (newest?.appendedAtNs ?? 0n) / 1_000_000n + 1n;
  expect(await ask(`activity?prefix=o/b/&from_ms=0&step_ms=${afterMs}&steps=2`)).toMatchObject({
    counts: [2, 0],
  });
  const inB = { prefix: "o/b/", contexts: 1, entries: 2, more: false };
  expect(await ask("folders?prefix=o/")).toEqual({
    folders: [{ prefix: "o/a/", contexts: 2, entries: 3, more: false }, inB],
    more: false,
    gaps: [],
  });
  expect(await ask("preview?context=o/b/1")).toEqual({ text: "a secret", gaps: [] });

  await writer.erase("o/b/1", 2, { reason: "asked for" });
  expect(await ask("preview?context=o/b/1")).toEqual({ text: "about o/b/1", gaps: [] });
  expect(await ask(`activity?prefix=o/&${allTime}`)).toEqual({ counts: [5], gaps: [] });
}

export async function expectOverviewOfTenant({ writeUrl, searchUrl }: SearchedServers): Promise<void> {
  const [writer, admin] = [createLedgerClient({ url: writeUrl }), createLedgerClient({ url: searchUrl })];
  const { token } = await admin.access.issue("tenant", ["read:p/mine/*", "read:p/shared/1"]);
  for (const id of ["p/mine/1", "p/shared/1", "p/shared/10", "p/theirs/1"]) await writer.append(id, "k", id);
  expect(await overview(searchUrl, `activity?prefix=p/&${allTime}`)).toMatchObject({ counts: [4] });
  const ask = (path: string): Promise<unknown> => overview(searchUrl, path, token);
  expect(await ask(`activity?prefix=p/&${allTime}`)).toEqual({ counts: [2], gaps: [] });
  expect(await ask(`activity?prefix=p/theirs/&${allTime}`)).toEqual({ counts: [0], gaps: [] });
  expect(await ask("folders?prefix=p/")).toMatchObject({
    folders: [
      { prefix: "p/mine/", contexts: 1 },
      { prefix: "p/shared/", contexts: 1 },
    ],
  });
  expect(await ask("preview?context=p/theirs/1")).toMatchObject({ status: 403 });
}
