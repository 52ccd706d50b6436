export interface Peeked<Item> {
  readonly head: readonly Item[];
  /** All items, those of `head` included. */
  readonly all: AsyncIterable<Item>;
}

/** Reads ahead until `isEnough` returns true for an item. A failure after the first item is thrown by `all`, in its place. */
export async function peek<Item>(
  source: AsyncIterable<Item>,
  isEnough: (item: Item) => boolean,
): Promise<Peeked<Item>> {
  const iterator = source[Symbol.asyncIterator]();
  const head: Item[] = [];
  let failure: { readonly error: unknown } | undefined;
  try {
    for (let next = await iterator.next(); !next.done; next = await iterator.next()) {
      head.push(next.value);
      if (isEnough(next.value)) break;
    }
  } catch (error) {
    if (head.length === 0) throw error;
    failure = { error };
  }
  async function* all(): AsyncGenerator<Item, void> {
    yield* head;
    if (failure !== undefined) throw failure.error;
    yield* { [Symbol.asyncIterator]: () => iterator };
  }
  return { head, all: all() };
}
