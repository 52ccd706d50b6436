/** Timers that a test keeps from ringing. Disposing of it puts the usual `setTimeout` back. */
export interface HeldTimers extends Disposable {
  /** Starts the delay of the held timers, and holds no later ones. */
  readonly release: () => void;
}

/** Holds this process's timers of exactly `delayMs`, so that a short timeout cannot pass while the machine is slow. */
export function holdTimers(delayMs: number): HeldTimers {
  const usual = globalThis.setTimeout;
  let isHeld = true;
  const holding = (ring: (...values: unknown[]) => void, ms?: number, ...values: unknown[]): Timer => {
    if (ms !== delayMs || !isHeld) return usual(ring, ms, ...values);
    // An interval, because `clearTimeout` cancels it with the same handle however often it was put off.
    let wasHeld = true;
    const timer = setInterval(() => {
      if (!wasHeld) {
        clearInterval(timer);
        ring(...values);
      }
      wasHeld = isHeld;
    }, ms);
    return timer;
  };
  globalThis.setTimeout = Object.assign(holding, usual);
  return {
    release: () => void (isHeld = false),
    [Symbol.dispose]() {
      isHeld = false;
      globalThis.setTimeout = usual;
    },
  };
}
