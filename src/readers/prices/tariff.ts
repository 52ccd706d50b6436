/**
 * The rates of a model, and the cost of a call at those rates.
 *
 * @module
 */

import type { ExtraCounts, Tokens } from "../message.ts";
import { unratedKindsOf } from "./token-kinds.ts";

/** US dollars for a million of each unit. */
export interface Rates {
  /** The rates apply to the whole of a call that has more input tokens than this. */
  readonly aboveInput: number;
  readonly input: number;
  readonly cached: number;
  readonly cacheWritten: number;
  readonly writtenForAnHour: number;
  readonly output: number;
  readonly reasoning: number;
  readonly audio: ModalityRates;
  readonly image: ModalityRates;
  readonly video: ModalityRates;
  readonly webSearches: number;
  readonly requests: number;
  /** The kinds without a rate of their own, as bits of `token-kinds.ts`. */
  readonly unrated: number;
}

interface ModalityRates {
  readonly input: number;
  readonly cached: number;
  readonly output: number;
}

export interface Period {
  readonly fromMs: number;
  /** The part of each day in which it applies, after midnight in UTC. It may span midnight. */
  readonly hours: { readonly startMs: number; readonly endMs: number } | undefined;
}

export const baseRates = ["input", "output"] as const;
export type BaseRate = (typeof baseRates)[number];

export interface Tariff extends Period {
  /** Of the price list that has it; missing for an own price. */
  readonly listDate?: string;
  /** The highest `aboveInput` first. None if the model is not billed by tokens. */
  readonly bands: readonly Rates[];
  /** The rates that a loaded list leaves out, although the model is not known to be free of them. */
  readonly omitted?: readonly BaseRate[];
  /** True if the rates are those of the tier that was asked for, and not the standard ones. */
  readonly hasTier?: boolean;
  /** Set if the rates of that tier change within the period. It returns the tariff that takes the place of this one. */
  readonly atTime?: (timeMs: number) => Tariff;
}

const dayMs = 86_400_000;

export function appliesAt({ fromMs, hours }: Period, timeMs: number): boolean {
  if (hours === undefined || timeMs < fromMs) return timeMs >= fromMs;
  const { startMs, endMs } = hours;
  const ofDayMs = timeMs - Math.floor(timeMs / dayMs) * dayMs;
  return endMs < startMs ? ofDayMs >= startMs || ofDayMs < endMs : ofDayMs >= startMs && ofDayMs < endMs;
}

/** Returns the first of the tariffs that applies. */
export function tariffAt(tariffs: readonly Tariff[], timeMs: number): Tariff | undefined {
  for (const tariff of tariffs) if (appliesAt(tariff, timeMs)) return tariff.atTime?.(timeMs) ?? tariff;
  return undefined;
}

/** Returns US dollars; undefined if the tariff has no rates, or the counts are missing or contradict each other. */
export function costAt(tariff: Tariff, tokens: Tokens): number | undefined {
  // Tracers write zeros for a stream that has told no usage.
  const rates = tokens.input + tokens.output === 0 ? undefined : ratesFor(tariff, tokens);
  return rates && costAtRates(rates, tokens);
}

export function ratesFor({ bands }: Tariff, { input }: Pick<Tokens, "input">): Rates | undefined {
  for (const rates of bands) if (input > rates.aboveInput) return rates;
  return undefined;
}

function costAtRates(rates: Rates, tokens: Tokens): number | undefined {
  const { input, output, cached = 0, cacheWritten = 0, reasoning = 0, extras } = tokens;
  const uncached = input - cached - cacheWritten;
  const millionths =
    rates.requests +
    uncached * rates.input +
    cached * rates.cached +
    cacheWritten * rates.cacheWritten +
    output * rates.output +
    reasoning * (rates.reasoning - rates.output) +
    (extras === undefined ? 0 : surchargeOf(rates, extras));
  return uncached < 0 || millionths < 0 ? undefined : millionths / 1e6;
}

/** These tokens are parts of the input and the output, so they add the difference of the rates. */
function surchargeOf(rates: Rates, extras: ExtraCounts): number {
  const ofModality = (own: ModalityRates, input = 0, cached = 0, output = 0): number =>
    Math.max(0, input - cached) * (own.input - rates.input) +
    cached * (own.cached - rates.cached) +
    output * (own.output - rates.output);
  const { visual } = extras;
  return (
    extras.writtenForAnHour * (rates.writtenForAnHour - rates.cacheWritten) +
    ofModality(rates.audio, extras.audioInput, extras.audioCached, extras.audioOutput) +
    ofModality(rates.image, visual?.imageInput, visual?.imageCached, visual?.imageOutput) +
    ofModality(rates.video, visual?.videoInput, visual?.videoCached, visual?.videoOutput) +
    extras.webSearches * rates.webSearches
  );
}

/** `rateOf` takes the keys of the price list. A kind of token without a rate of its own has that of the kind that includes it. */
export function ratesOf(aboveInput: number, rateOf: (key: string) => number | undefined): Rates {
  const input = rateOf("input_mtok") ?? 0;
  const output = rateOf("output_mtok") ?? 0;
  const cacheWritten = rateOf("cache_write_mtok") ?? input;
  const ofModality = (modality: string): ModalityRates => {
    const ownInput = rateOf(`input_${modality}_mtok`) ?? input;
    return {
      input: ownInput,
      cached: rateOf(`cache_${modality}_read_mtok`) ?? rateOf("cache_read_mtok") ?? ownInput,
      output: rateOf(`output_${modality}_mtok`) ?? output,
    };
  };
  return {
    aboveInput,
    input,
    cached: rateOf("cache_read_mtok") ?? input,
    cacheWritten: rateOf("cache_write_5m_mtok") ?? cacheWritten,
    writtenForAnHour: rateOf("cache_write_1h_mtok") ?? cacheWritten,
    output,
    reasoning: rateOf("output_reasoning_mtok") ?? output,
    audio: ofModality("audio"),
    image: ofModality("image"),
    video: ofModality("video"),
    webSearches: 1000 * (rateOf("web_searches_kcount") ?? 0),
    requests: 1000 * (rateOf("requests_kcount") ?? 0),
    // A free model lacks no rate.
    unrated: input + output === 0 ? 0 : unratedKindsOf(rateOf),
  };
}
