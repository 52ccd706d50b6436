/** Returns a function that says yes for each key at most once in `intervalMs`, so that a log is not flooded. Keys are kept for ever. */
export function throttle(intervalMs: number): (nowMs: number, key?: string) => boolean {
  const lastMs = new Map<string, number>();
  return (nowMs, key = "") => {
    const isDue = nowMs - (lastMs.get(key) ?? Number.NEGATIVE_INFINITY) >= intervalMs;
    if (isDue) lastMs.set(key, nowMs);
    return isDue;
  };
}
