/** Waits, or throws the signal's reason as soon as it is aborted. */
export async function pause(delayMs: number, signal: AbortSignal | undefined): Promise<void> {
  signal?.throwIfAborted();
  await new Promise<void>((resolve, reject) => {
    const stop = (): void => {
      clearTimeout(timer);
      reject(signal?.reason);
    };
    const timer = setTimeout(
      () => {
        signal?.removeEventListener("abort", stop);
        resolve();
        // A timer that is set for longer fires at once.
      },
      Math.min(delayMs, 2 ** 31 - 1),
    );
    signal?.addEventListener("abort", stop, { once: true });
  });
}
