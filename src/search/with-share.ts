import type { Holder, SharedPool } from "../core/shared-pool.ts";

/**
 * Runs `work` as one of the calls that a pool admits. Rejects with `overloaded` if the pool is full. The signal of `work` also fires
 * when another caller takes its place.
 */
export async function withShare<Result>(
  {
    pool,
    holder,
    overloaded,
  }: { readonly pool: SharedPool; readonly holder: Holder; readonly overloaded: () => Error },
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const share = pool.take(holder, 1);
  if (share === undefined) throw overloaded();
  const displaced = new AbortController();
  share.onCut(() => displaced.abort(overloaded()));
  try {
    return await work(AbortSignal.any([signal, displaced.signal]));
  } finally {
    share.close();
  }
}
