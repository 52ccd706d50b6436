/**
 * Keeps a stream with slow steps from looking idle to proxies and clients.
 *
 * @module
 */

/** Yields the items, and `heartbeat` whenever the next one has taken another `intervalMs`. */
export async function* withHeartbeats<Item>(
  items: AsyncIterator<Item, void>,
  heartbeat: Item,
  intervalMs = 10_000,
): AsyncGenerator<Item, void> {
  let coming: Promise<IteratorResult<Item, void>> | undefined;
  try {
    for (;;) {
      coming ??= items.next();
      const next = await unlessLate(coming, intervalMs);
      if (next?.done === true) return;
      if (next !== undefined) coming = undefined;
      yield next === undefined ? heartbeat : next.value;
    }
  } finally {
    await items.return?.();
  }
}

async function unlessLate<Value>(promise: Promise<Value>, limitMs: number): Promise<Value | undefined> {
  const late = Promise.withResolvers<undefined>();
  const timer = setTimeout(late.resolve, limitMs);
  try {
    return await Promise.race([promise, late.promise]);
  } finally {
    clearTimeout(timer);
  }
}
