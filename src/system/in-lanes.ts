/**
 * Runs `work` on all items in their order, at most `lanes` at a time, and returns the results in order. After a failure nothing
 * more is begun, and the first error is thrown once the work under way has ended.
 */
export async function inLanes<T, R>(
  items: readonly T[],
  lanes: number,
  work: (item: T) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  const errors: unknown[] = [];
  const rest = items.entries();
  const lane = async (): Promise<void> => {
    for (const [index, item] of rest) {
      if (errors.length > 0) return;
      try {
        results[index] = await work(item);
      } catch (error) {
        errors.push(error);
      }
    }
  };
  await Promise.all(Array.from({ length: Math.min(items.length, lanes) }, lane));
  if (errors.length > 0) throw errors[0];
  return results;
}
