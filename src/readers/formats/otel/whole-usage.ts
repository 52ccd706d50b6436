/**
 * Makes one usage of the counts that a record has in several places, and decides whether its input includes the cache, and its output
 * the reasoning.
 *
 * @module
 */

import { type CountGroup, type Counts, hasSide, noCounts } from "./sent-counts.ts";

export interface WholeUsage extends Counts {
  /** True if no known name has told the input or the output. */
  readonly isGuessed: boolean;
}

const noUsage: WholeUsage = { isGuessed: false };

/**
 * Each count comes from the first group that has it. Of `further`, a group with another input is about something else.
 * `hasCacheApart`: the sender is known to leave the cache out of the input.
 */
export function wholeUsageOf(
  main: readonly Counts[],
  further: readonly CountGroup[],
  hasCacheApart: boolean,
): WholeUsage {
  const used = main.filter((each) => each !== noCounts);
  if (used.length + further.length === 0) return noUsage;
  let counts = used.length === 0 ? noCounts : used.reduce((first, next) => ({ ...next, ...first }));
  let isGuessed = false;
  const whole = (each: Counts): Counts => withPartsIncluded(completed(each), used, hasCacheApart);
  for (const group of further) {
    if (group.counts === noCounts || !isOfSameCall(counts, group.counts)) continue;
    // A `token_count` by itself may be that of any text.
    const { total: _total, ...parts } = group.counts;
    const joined = { ...(group.isKnown || hasSide(parts) ? group.counts : parts), ...counts };
    const isForeign = !group.isKnown && group.isOfKnownFamily !== true;
    if (isForeign && raisesWithoutProof(group.counts, whole(counts), whole(joined), counts)) continue;
    isGuessed ||= !group.isKnown && !hasSide(counts) && hasSide(parts);
    counts = joined;
    used.push(group.counts);
  }
  return { ...whole(counts), isGuessed };
}

/** A guessed part may raise the input or the output only if a total proves that, or if it stands beside a side of this call. */
function raisesWithoutProof(guess: Counts, before: Counts, after: Counts, told: Counts): boolean {
  const { input = 0, output = 0 } = after;
  if (input <= (before.input ?? input) && output <= (before.output ?? output)) return false;
  const isOfCall =
    (told.input !== undefined && (guess.input !== undefined || guess.uncached === told.input)) ||
    (told.output !== undefined && guess.output === output);
  return !isOfCall && (told.total ?? guess.total) !== input + output;
}

function isOfSameCall(counts: Counts, other: Counts): boolean {
  if (counts.input === undefined || other.input === undefined) return true;
  return (
    other.input === counts.input || Math.abs(other.input - counts.input) === cacheOf({ ...other, ...counts })
  );
}

function cacheOf({ cached = 0, cacheWritten = 0 }: Counts): number {
  return cached + cacheWritten;
}

/** Adds the counts that follow from others. */
function completed(counts: Counts): Counts {
  const { writtenForMinutes = 0, writtenForAnHour = 0, uncached, cacheWritten, input, output } = counts;
  const written = writtenForMinutes + writtenForAnHour;
  const whole = cacheWritten === undefined && written > 0 ? { ...counts, cacheWritten: written } : counts;
  const lacksOnlyInput = input === undefined && output !== undefined && uncached !== undefined;
  return lacksOnlyInput ? { ...whole, input: uncached + cacheOf(whole) } : whole;
}

/** A part is left out if it is larger than the whole, or if the total or another count of the whole has it on top. */
function withPartsIncluded(counts: Counts, groups: readonly Counts[], hasCacheApart: boolean): Counts {
  const { input = 0, output = 0, total = 0, reasoning = 0, toolInput = 0, uncached } = counts;
  if (!hasSide(counts)) return counts;
  const cache = cacheOf(counts);
  const [cacheOnTop, reasoningOnTop, toolOnTop] = partsThatMake(total - input - output, [
    cache,
    reasoning,
    toolInput,
  ]);
  const isCacheApart =
    hasCacheApart ||
    cacheOnTop === true ||
    cache > input ||
    uncached === input ||
    groups.some((group) => group.input === input + cache);
  const isReasoningApart =
    reasoningOnTop === true ||
    reasoning > output ||
    groups.some((group) => group.output === output + reasoning);
  const wholeInput = input + (isCacheApart ? cache : 0) + (toolOnTop === true ? toolInput : 0);
  const wholeOutput = output + (isReasoningApart ? reasoning : 0);
  return {
    ...counts,
    ...(counts.input !== undefined && { input: wholeInput }),
    ...(counts.output !== undefined && { output: wholeOutput }),
    total: Math.max(total, wholeInput + wholeOutput),
  };
}

/** Tells for each part whether it is among the first selection that has this sum. */
function partsThatMake(sum: number, parts: readonly number[]): boolean[] {
  for (let selection = 1; sum > 0 && selection < 2 ** parts.length; selection += 1) {
    const chosen = parts.map((_, at) => (selection & (1 << at)) !== 0);
    if (parts.reduce((all, part, at) => all + (chosen[at] === true ? part : 0), 0) === sum) return chosen;
  }
  return [];
}
