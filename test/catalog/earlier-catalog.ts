/**
 * Turns a catalog into one that an earlier revision has left.
 *
 * @module
 */

import { Keys } from "../../src/indexes/catalog/keys.ts";
import { catalogRevision, decodeManifest, encodeManifest } from "../../src/indexes/catalog/manifest.ts";
import { copyOf } from "../../src/indexes/catalog/row-body.ts";
import { findRows, writtenRow } from "../../src/indexes/catalog/stored-rows.ts";
import type { Row } from "../../src/readers/rows/row.ts";
import type { CatalogStore } from "../../src/record/store/catalog-store.ts";

export const earlierMark = "earlier: ";

/** Each first question gets `earlierMark`. The earlier readers have taken the contexts `unrecognized` for no conversations. */
export async function makeEarlier(
  store: CatalogStore,
  unrecognized: readonly string[] = [],
  misread: Partial<Row> = {},
): Promise<void> {
  const { version, manifest: bytes } = await store.state();
  const manifest = decodeManifest(bytes);
  if (manifest === undefined) throw new Error("there is no catalog");
  const keys = new Keys(manifest.keySeed ?? manifest.seed);
  const rows = (await findRows(store, {}))
    .filter(({ id }) => !unrecognized.includes(id))
    .map((row) => {
      const summary = { ...row.line.summary, firstQuestion: earlierMark + row.line.summary.firstQuestion };
      const twins = row.twins.filter((id) => !unrecognized.includes(id));
      return { ...copyOf(row), ...misread, twins, line: { ...row.line, summary }, isOutdated: true as const };
    });
  const twinsOf = (ids: readonly string[]): typeof rows => rows.filter(({ id }) => ids.includes(id));
  await store.write({
    version,
    manifest: encodeManifest({ ...manifest, revision: catalogRevision - 1 }),
    deleted: unrecognized,
    rows: rows.map((row) => writtenRow(row, twinsOf(row.twins), keys)),
  });
}
