import { isOutage } from "./derived-index.ts";

/** Works with the engine of a low priority, and again with the usual one if that fails, as when its thread cannot start. */
export async function backgroundFirst<Engine, Result>(
  background: Engine | undefined,
  usual: Engine,
  work: (engine: Engine) => Promise<Result>,
): Promise<Result> {
  try {
    if (background !== undefined) return await work(background);
  } catch (error) {
    if (isOutage(error)) throw error;
  }
  return await work(usual);
}
