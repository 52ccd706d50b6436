/**
 * The counts and rates whose products add up to an estimated cost.
 *
 * @module
 */

import type { Tokens } from "../../readers/message.ts";
import type { Rates } from "../../readers/prices/tariff.ts";

export interface CostTerm {
  readonly kind: string;
  readonly count: number;
  /** US dollars for a million. */
  readonly rate: number;
}

/** A kind with the rate of the kind that includes it has no term of its own. */
export function costTermsOf(rates: Rates, tokens: Tokens): CostTerm[] {
  const { input, output, cached = 0, cacheWritten = 0, reasoning = 0, extras } = tokens;
  const { audioInput = 0, audioCached = 0, audioOutput = 0, visual } = extras ?? {};
  const modalities = [
    ["audio", rates.audio, audioInput, audioCached, audioOutput],
    ["image", rates.image, visual?.imageInput ?? 0, visual?.imageCached ?? 0, visual?.imageOutput ?? 0],
    ["video", rates.video, visual?.videoInput ?? 0, visual?.videoCached ?? 0, visual?.videoOutput ?? 0],
  ] as const;
  return [
    ...withParts(
      term("input", input - cached - cacheWritten, rates.input),
      modalities.map(([name, own, all, read]) => term(`${name} input`, Math.max(0, all - read), own.input)),
    ),
    ...withParts(
      term("cached", cached, rates.cached),
      modalities.map(([name, own, , read]) => term(`cached ${name}`, read, own.cached)),
    ),
    ...withParts(term("cache write", cacheWritten, rates.cacheWritten), [
      term("cache write for an hour", extras?.writtenForAnHour ?? 0, rates.writtenForAnHour),
    ]),
    ...withParts(term("output", output, rates.output), [
      term("reasoning", reasoning, rates.reasoning),
      ...modalities.map(([name, own, , , made]) => term(`${name} output`, made, own.output)),
    ]),
    ...[
      term("web searches", extras?.webSearches ?? 0, rates.webSearches),
      term("request", 1, rates.requests),
    ].filter(({ rate }) => rate > 0),
  ].filter(({ count }) => count !== 0);
}

function term(kind: string, count: number, rate: number): CostTerm {
  return { kind, count, rate };
}

function withParts(whole: CostTerm, parts: readonly CostTerm[]): CostTerm[] {
  const apart = parts.filter(({ rate }) => rate !== whole.rate);
  return [{ ...whole, count: apart.reduce((rest, { count }) => rest - count, whole.count) }, ...apart];
}
