import type { Clock } from "../../core/ports.ts";
import { orAborted } from "./or-aborted.ts";

export function delay(clock: Pick<Clock, "after">, ms: number): Promise<void> {
  return new Promise((resolve) => clock.after(ms, resolve));
}

/** Resolves after `ms`, or as soon as `signal` fires. */
export async function delayUnlessAborted(
  clock: Pick<Clock, "after">,
  ms: number,
  signal: AbortSignal,
): Promise<void> {
  const over = Promise.withResolvers<void>();
  const cancel = clock.after(ms, over.resolve);
  await orAborted(over.promise, signal).catch(cancel);
}
