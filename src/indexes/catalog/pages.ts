import type { RowPosition } from "../../record/store/catalog-store.ts";

/** Yields the pages of a query of rows, each when the one before has been used. A page before the last may be empty. */
export async function* pagesOf<Page extends { readonly next: RowPosition | undefined }>(
  read: (after: RowPosition | undefined) => Promise<Page>,
  start?: RowPosition,
): AsyncGenerator<Page, void> {
  let after = start;
  do {
    const page = await read(after);
    yield page;
    after = page.next;
  } while (after !== undefined);
}
