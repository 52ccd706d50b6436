/** Returns a function whose every call is answered by a run of `work` that began after it. Calls that wait share one run. */
export function coalesced<T>(work: () => Promise<T>): () => Promise<T> {
  let running: Promise<unknown> = Promise.resolve();
  let next: Promise<T> | undefined;
  const run = (): Promise<T> => {
    next = undefined;
    return work();
  };
  return () => (running = next ??= running.then(run, run));
}
