/** How long a test waits for what must happen: far longer than it takes on a busy machine. */
export const patienceMs = 30_000;

/** Whoever is asked is to have time for something else. */
const pauseMsMax = 100;
/** A slow question, such as a command of the executable, is followed by a pause of its own length, up to this. */
const slowPauseMsMax = 500;

/**
 * Asks until the answer is neither false nor undefined, and returns it; an error counts as no. Throws after `timeoutMs`.
 * The pauses grow unless `intervalMs` fixes them, as it must where the wait is measured.
 */
export async function until<T>(
  what: string,
  ask: () => T | Promise<T>,
  timeoutMs = patienceMs,
  intervalMs?: number,
): Promise<Exclude<T, false | undefined>> {
  const deadline = performance.now() + timeoutMs;
  let last: unknown;
  let pauseMs = 5;
  while (performance.now() < deadline) {
    const askedAt = performance.now();
    try {
      const answer = await ask();
      if (answer !== false && answer !== undefined) return answer as Exclude<T, false | undefined>;
    } catch (error) {
      last = error;
    }
    const askedMs = Math.min(slowPauseMsMax, performance.now() - askedAt);
    await Bun.sleep(intervalMs ?? Math.max(pauseMs, askedMs));
    pauseMs = Math.min(pauseMsMax, pauseMs * 1.3);
  }
  // Bun's report has no causes, and its output leaves out a failed `expect` that is one.
  const reason = last instanceof Error ? `\n${last.message}` : "";
  throw new Error(`Waited ${timeoutMs} ms in vain: ${what}${reason}`, { cause: last });
}

/** Returns what `promise` resolves with, or throws naming `what` if that takes longer than `timeoutMs`. */
export async function within<T>(what: string, promise: Promise<T>, timeoutMs = patienceMs): Promise<T> {
  let cut: Timer | undefined;
  const late = new Promise<never>((_, reject) => {
    cut = setTimeout(() => reject(new Error(`Waited ${timeoutMs} ms in vain: ${what}`)), timeoutMs);
  });
  try {
    return await Promise.race([promise, late]);
  } finally {
    clearTimeout(cut);
  }
}
