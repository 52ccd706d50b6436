import { limits } from "../../core/limits.ts";
import type { Call } from "./tool.ts";

const callers = new Map<string, { reading: number; readonly waiting: (() => void)[] }>();

/** Waits until a caller may read. A short request can read megabytes, so only a few of one caller run at once. */
export async function readingTurn({ callerId = "" }: Pick<Call, "callerId">): Promise<Disposable> {
  const turns = callers.getOrInsert(callerId, { reading: 0, waiting: [] });
  if (turns.reading < limits.mcpReadsMax) turns.reading += 1;
  else await new Promise<void>((resolve) => turns.waiting.push(resolve));
  return {
    [Symbol.dispose]() {
      const next = turns.waiting.shift();
      if (next !== undefined) return next();
      turns.reading -= 1;
      if (turns.reading === 0) callers.delete(callerId);
    },
  };
}
