import type { Clock } from "../../core/ports.ts";
import { inLanes } from "../../system/in-lanes.ts";

const itemsPerTurn = 16;

/** Like `inLanes`, but begins only a few items in each turn of the event loop: reads of a file do not let calls of clients in. */
export function inTurns<Item, Result>(
  clock: Pick<Clock, "yield">,
  items: readonly Item[],
  lanes: number,
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  let turn = Promise.resolve();
  let begun = 0;
  return inLanes(items, lanes, async (item) => {
    begun += 1;
    if (begun % itemsPerTurn === 0) turn = turn.then(() => clock.yield());
    await turn;
    return await work(item);
  });
}
