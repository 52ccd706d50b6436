/**
 * Finds contexts by a label of their ids, without reading entries or listing all contexts. The catalog has all conversations by
 * their names, and all stores by each label. Other contexts have no rows, so a short walk looks for them.
 *
 * @module
 */

import type { ReadingCall } from "../../readers/ledger-port.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { rethrowForClient } from "../../record/ledger/store-failure.ts";
import type { CatalogStore, IdRange } from "../../record/store/catalog-store.ts";
import { foldersOf, type Keys } from "./keys.ts";
import { decodedLabel } from "./labels.ts";
import { pagesOf } from "./pages.ts";
import { markPages, pageRows } from "./stored-rows.ts";

const walkedPagesMax = 32;
const pageContexts = 128;
/** A folder with so many children in one page is not walked further. */
const largeFolderChildren = 64;
const probedContextsMax = 16;
const lastCharacter = "\u{10FFFF}";

/** Yields candidates. All marks are among them, and come first: a mark that is taken away meanwhile leaves a row. */
export async function* labelledInCatalog(
  store: CatalogStore,
  keys: Keys,
  ranges: readonly IdRange[],
  labels: readonly string[],
): AsyncGenerator<string[], void> {
  const wanted = labels.flatMap((label) => [keys.label(decodedLabel(label)), ...keys.names(label)]);
  const query = { keys: wanted, ranges, order: "id", limit: pageRows, withLines: false } as const;
  try {
    for await (const marks of markPages(store, ranges)) yield marks.map(({ id }) => id);
    for await (const { rows } of pagesOf((after) => store.rows({ ...query, after })))
      yield rows.map(({ id }) => id);
  } catch (error) {
    rethrowForClient(error);
  }
}

/** Yields the contexts of small folders, and of large ones those that begin with a label. */
export async function* labelledInFolders(
  call: ReadingCall,
  labels: readonly string[],
): AsyncGenerator<string[], void> {
  const list = async (prefix: string, startAfter: string, limit: number): Promise<string[]> => {
    await call.pause();
    const { contexts, unanswered = [] } = await call.ledger.list({ prefix, startAfter, limit });
    call.onUnanswered?.(unanswered);
    return contexts.map(({ contextId }) => contextId);
  };
  let startAfter = "";
  for (let pages = 0; pages < walkedPagesMax; pages += 1) {
    const ids = await list("", startAfter, pageContexts);
    yield ids;
    const last = ids[pageContexts - 1];
    if (last === undefined) return;
    const large = foldersOf(last).find((folder) => folder !== "" && isLarge(folder, ids));
    startAfter = large === undefined ? last : large + lastCharacter;
    if (large !== undefined && tracePrefixOf(last) === undefined)
      for (const label of labels) yield await list(large + label, "", probedContextsMax);
  }
}

function isLarge(folder: string, page: readonly string[]): boolean {
  const inside = page.filter((id) => id.startsWith(folder));
  return new Set(inside.map((id) => id.slice(folder.length).split("/", 1)[0])).size >= largeFolderChildren;
}
