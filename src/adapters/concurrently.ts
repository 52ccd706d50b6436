import { inLanes } from "../system/in-lanes.ts";

/** Calls that one operation of an adapter has under way. */
export const callsMax = 16;

/** Returns the first `count` defined results in their order, and maps no more inputs than that takes. */
export async function firstDefined<T, R>(
  inputs: readonly T[],
  count: number,
  call: (input: T) => Promise<R | undefined>,
): Promise<R[]> {
  let found: R[] = [];
  for (let checked = 0; found.length < count && checked < inputs.length;) {
    const next = inputs.slice(checked, checked + count - found.length);
    found = found.concat((await inLanes(next, callsMax, call)).filter((result) => result !== undefined));
    checked += next.length;
  }
  return found;
}
