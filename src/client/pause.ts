import { orAborted } from "../system/tasks/or-aborted.ts";

/** Waits, or throws the signal's reason as soon as it is aborted. */
export async function pause(delayMs: number, signal: AbortSignal | undefined): Promise<void> {
  signal?.throwIfAborted();
  let timer: ReturnType<typeof setTimeout> | undefined;
  // A timer that is set for longer fires at once.
  const over = new Promise<void>((resolve) => (timer = setTimeout(resolve, Math.min(delayMs, 2 ** 31 - 1))));
  await (signal === undefined ? over : orAborted(over, signal).finally(() => clearTimeout(timer)));
}
