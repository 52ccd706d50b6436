/**
 * Calls `release` when `signal` fires, and again on disposal. A generator needs both: a consumer that is gone may never ask again.
 */
export function releaseOnAbort(signal: AbortSignal, release: () => void): Disposable {
  signal.addEventListener("abort", release);
  return {
    [Symbol.dispose]() {
      signal.removeEventListener("abort", release);
      release();
    },
  };
}
