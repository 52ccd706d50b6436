import type { World } from "./world.ts";

/** The bound for everything that is to come right by itself: long enough for every pair of nodes to be compared a few times. */
const restMs = 120_000;
const stepMs = 4000;
/** One story in so many rests to the end, to show that what has come right stays so. Prime, so that it meets every kind of story. */
const fullRestEvery = 17;

type Report = (text: string) => void;

/** Lets time pass until `check` reports nothing. What it still reports at the bound is a violation. */
export async function comeToRest(
  world: World,
  check: (report: Report) => Promise<void>,
  violated: Report,
): Promise<void> {
  const { time, seed } = world;
  const untilMs = time.nowMs + restMs;
  if (seed % fullRestEvery === 0) await time.run(restMs);
  for (let waitMs = stepMs; time.nowMs < untilMs; waitMs *= 1.5) {
    await time.run(Math.min(waitMs, untilMs - time.nowMs + 1));
    const found: string[] = [];
    await check((text) => void found.push(text));
    if (found.length === 0) return;
  }
  await check(violated);
}
