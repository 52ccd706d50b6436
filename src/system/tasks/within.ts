import type { Clock } from "../../core/ports.ts";

/** Settles as `work` does, or as `late` does if that takes longer than `ms`. The work itself goes on. */
export function within<T>(
  clock: Pick<Clock, "after">,
  ms: number,
  work: Promise<T>,
  late: () => T | Promise<T>,
): Promise<T> {
  const { promise, resolve } = Promise.withResolvers<T>();
  const cancel = clock.after(ms, () => resolve(late()));
  return Promise.race([work, promise]).finally(cancel);
}
