/**
 * Returns a function that takes one item, where `run` takes many: the items of one turn of the event loop share a run, up to `sizeMax`
 * of them. A run begins after its calls, and waits for no earlier one. It has a promise for each item, in their order.
 */
export function inSameTurn<Item, Result>(
  sizeMax: number,
  run: (items: readonly Item[]) => readonly Promise<Result>[],
  nextTurn: () => Promise<void> = () => new Promise((resolve) => setImmediate(resolve)),
): (item: Item) => Promise<Result> {
  let open: { readonly items: Item[]; readonly results: Promise<readonly Promise<Result>[]> } | undefined;
  return async (item) => {
    if (open === undefined || open.items.length === sizeMax) {
      const items: Item[] = [];
      const results = nextTurn().then(() => {
        if (open?.items === items) open = undefined;
        return run(items);
      });
      open = { items, results };
    }
    const at = open.items.push(item) - 1;
    return await ((
      await open.results
    )[at] as Promise<Result>);
  };
}
