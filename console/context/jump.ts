import { sequenceBefore } from "../../src/core/sequence-before.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { parseTypedTime, timeForms } from "../shell/typed-time.ts";
import { type Get, readStretch } from "./stretch.ts";

/** Reads `17`, `#17` and `1,700`. */
export function parseSequence(text: string): bigint | undefined {
  const digits = /^#?([1-9]\d{0,14})$/.exec(text.replaceAll(",", ""))?.[1];
  return digits === undefined ? undefined : BigInt(digits);
}

/** Returns the sequence that is named, or the first entry since a time; the newest if all are older. */
export async function findSequence(get: Get, text: string, latest: bigint): Promise<bigint> {
  const named = parseSequence(text);
  if (named !== undefined) return named;
  const timeNs = parseTypedTime(text);
  if (timeNs === undefined) throw new Error(`Jump to a sequence like 17, ${timeForms}.`);
  const newestThrough = async (through: bigint): Promise<Entry | undefined> => {
    const { entries, after } = await readStretch(
      get,
      { key: "", search: "" },
      { after: 0n, through },
      "older",
      { entries: 1, bytes: 1 },
    );
    return entries[0] ?? (after > 0n ? await newestThrough(after) : undefined);
  };
  const search = sequenceBefore(timeNs);
  let step = search.next();
  while (step.done !== true)
    step = search.next(await newestThrough(step.value === 0n ? latest : step.value - 1n));
  return step.value < latest ? step.value + 1n : latest;
}
