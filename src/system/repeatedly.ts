import type { Clock } from "../core/ports.ts";

/** Calls `run` now and again and again, until the returned function is called. */
export function repeatedly(clock: Pick<Clock, "after">, everyMs: number, run: () => void): () => void {
  let cancel = (): void => {};
  const next = (): void => {
    run();
    cancel = clock.after(everyMs, next);
  };
  next();
  return () => cancel();
}
