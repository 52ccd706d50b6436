/** A server keeps the rows of its own revision, so a released revision must always make the same ones. */

import { expect, test } from "bun:test";
import { version } from "../../package.json";
import { catalogRevision } from "../../src/indexes/catalog/manifest.ts";
import { type ReleasedRows, releasedRowsPath, rowDigests } from "./released-rows.ts";

const released = (await Bun.file(releasedRowsPath).json()) as ReleasedRows;

test("the rows of the recordings are those of the last release, or the revision is higher", async () => {
  expect(released.version, "for a release, run `bun test/catalog/released-rows.ts`").toBe(version);
  if (catalogRevision > released.catalogRevision) return;
  const changed = Object.entries(await rowDigests())
    .filter(([name, digest]) => name in released.digests && released.digests[name] !== digest)
    .map(([name]) => name);
  expect(changed, "raise `catalogRevision`").toEqual([]);
}, 180_000);
