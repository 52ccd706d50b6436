/**
 * The rates of a model, and the cost of a call at those rates.
 *
 * @module
 */

import type { Tokens } from "../message.ts";

/** US dollars for a million of each unit. */
export interface Rates {
  /** The rates apply to the whole of a call that has more input tokens than this. */
  readonly aboveInput: number;
  readonly input: number;
  readonly cached: number;
  readonly cacheWritten: number;
  readonly writtenForAnHour: number;
  readonly audioInput: number;
  readonly audioCached: number;
  readonly output: number;
  readonly reasoning: number;
  readonly audioOutput: number;
  readonly webSearches: number;
  readonly requests: number;
}

export interface Tariff {
  readonly isOwn: boolean;
  readonly fromMs: number;
  /** The part of each day in which it applies, after midnight in UTC. It may span midnight. */
  readonly hours: { readonly startMs: number; readonly endMs: number } | undefined;
  /** The highest `aboveInput` first. None if the model is not billed by tokens. */
  readonly tiers: readonly Rates[];
}

const dayMs = 86_400_000;

export function appliesAt({ fromMs, hours }: Tariff, timeMs: number): boolean {
  if (hours === undefined) return timeMs >= fromMs;
  const { startMs, endMs } = hours;
  const ofDayMs = timeMs - Math.floor(timeMs / dayMs) * dayMs;
  return endMs < startMs ? ofDayMs >= startMs || ofDayMs < endMs : ofDayMs >= startMs && ofDayMs < endMs;
}

/** Returns US dollars; undefined if the tariff has no rates, or the counts are missing or contradict each other. */
export function costAt({ tiers }: Tariff, tokens: Tokens): number | undefined {
  // Tracers write zeros for a stream that has told no usage.
  if (tokens.input + tokens.output === 0) return undefined;
  for (const rates of tiers) if (tokens.input > rates.aboveInput) return costAtRates(rates, tokens);
  return undefined;
}

function costAtRates(rates: Rates, tokens: Tokens): number | undefined {
  const { input, output, cached = 0, cacheWritten = 0, reasoning = 0, extras } = tokens;
  const uncached = input - cached - cacheWritten;
  let millionths =
    rates.requests +
    uncached * rates.input +
    cached * rates.cached +
    cacheWritten * rates.cacheWritten +
    output * rates.output +
    reasoning * (rates.reasoning - rates.output);
  // These tokens are parts of those above, so they add the difference of the rates.
  if (extras !== undefined)
    millionths +=
      extras.writtenForAnHour * (rates.writtenForAnHour - rates.cacheWritten) +
      (extras.audioInput - extras.audioCached) * (rates.audioInput - rates.input) +
      extras.audioCached * (rates.audioCached - rates.cached) +
      extras.audioOutput * (rates.audioOutput - rates.output) +
      extras.webSearches * rates.webSearches;
  return uncached < 0 || millionths < 0 ? undefined : millionths / 1e6;
}

/** `rateOf` takes the keys of the price list. A kind of token without a rate of its own has that of the kind that includes it. */
export function ratesOf(aboveInput: number, rateOf: (key: string) => number | undefined): Rates {
  const input = rateOf("input_mtok") ?? 0;
  const output = rateOf("output_mtok") ?? 0;
  const cacheWritten = rateOf("cache_write_mtok") ?? input;
  const audioInput = rateOf("input_audio_mtok") ?? input;
  return {
    aboveInput,
    input,
    cached: rateOf("cache_read_mtok") ?? input,
    cacheWritten,
    writtenForAnHour: rateOf("cache_write_1h_mtok") ?? cacheWritten,
    audioInput,
    audioCached: rateOf("cache_audio_read_mtok") ?? rateOf("cache_read_mtok") ?? audioInput,
    output,
    reasoning: rateOf("output_reasoning_mtok") ?? output,
    audioOutput: rateOf("output_audio_mtok") ?? output,
    webSearches: 1000 * (rateOf("web_searches_kcount") ?? 0),
    requests: 1000 * (rateOf("requests_kcount") ?? 0),
  };
}
