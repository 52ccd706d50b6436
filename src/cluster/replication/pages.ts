import type { Clock } from "../../core/ports.ts";

/** Contexts that are looked at in one turn. */
export const pageMax = 512;

/** Gives page after page of what is stored, in the order of context ids; in between others have their turn. */
export async function* pagesOf<Item extends { readonly contextId: string }>(
  { clock }: { readonly clock: Clock },
  read: (startAfter: string, limit: number) => Promise<readonly Item[]>,
): AsyncGenerator<readonly Item[], void> {
  for (let startAfter = ""; ; await clock.yield()) {
    const page = await read(startAfter, pageMax);
    yield page;
    if (page.length < pageMax) return;
    startAfter = page.at(-1)?.contextId ?? startAfter;
  }
}
