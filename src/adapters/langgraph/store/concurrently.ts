const lanesMax = 16;

/** Maps with at most 16 calls under way. After a failure no call begins, and the error is thrown once the others have ended. */
export async function concurrently<T, R>(inputs: readonly T[], call: (input: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  const errors: unknown[] = [];
  const waiting = inputs.entries();
  const lane = async (): Promise<void> => {
    for (const [at, input] of waiting) {
      if (errors.length > 0) return;
      try {
        results[at] = await call(input);
      } catch (error) {
        errors.push(error);
      }
    }
  };
  await Promise.all(Array.from({ length: Math.min(lanesMax, inputs.length) }, lane));
  if (errors.length > 0) throw errors[0];
  return results;
}
