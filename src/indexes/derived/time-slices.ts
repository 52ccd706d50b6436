import type { Clock } from "../../core/ports.ts";

/** Short, because an append needs several turns of the event loop, and each may wait for one slice. */
const indexingSliceMs = 0.3;

/** Returns a function to await between reads of a file, which do not let calls of clients in by themselves. */
export function timeSlices(
  clock: Pick<Clock, "monotonicMs" | "yield">,
  sliceMs: number = indexingSliceMs,
): () => Promise<void> | undefined {
  let endMs = clock.monotonicMs() + sliceMs;
  let turn: Promise<void> | undefined;
  const nextTurn = async (): Promise<void> => {
    await clock.yield();
    endMs = clock.monotonicMs() + sliceMs;
    turn = undefined;
  };
  return () => (clock.monotonicMs() < endMs ? undefined : (turn ??= nextTurn()));
}
