/**
 * Decides which record has the tokens of a model's call: its span, a span above or below it, or a log record. A guess never beats a
 * known name.
 *
 * @module
 */

import type { Tokens } from "../../message.ts";
import { withDetailsOf } from "../usage.ts";
import type { LoggedUsage } from "./logged-calls.ts";
import type { PlacedRecord, Span } from "./trace.ts";

/** Changes the tokens of the spans of one trace. Parents come first. */
export function settleTokens(spans: readonly Span[], logs: readonly PlacedRecord[]): void {
  const withUsage = logs.filter(({ loggedUsage }) => loggedUsage !== undefined);
  if (withUsage.length > 0) for (const [call, usage] of pairsOf(spans, withUsage)) addLogged(call, usage);
  if (spans.some(({ hasGuessedTokens }) => hasGuessedTokens)) dropGuesses(spans);
}

/**
 * A log record tells of the call with its response id, or of the call that it is written in. Those in a span around calls tell of
 * these in order, if they are as many. The last record of a stream has the final counts, so it comes first.
 */
function pairsOf(spans: readonly Span[], logs: readonly PlacedRecord[]): [Span, LoggedUsage][] {
  const calls = spans.filter(({ kind, agentEvent }) => kind === "llm" && agentEvent === undefined);
  const byCallId = new Map(calls.flatMap((call) => (call.callId === undefined ? [] : [[call.callId, call]])));
  const around = new Map<string, Span | undefined>(calls.map((call) => [call.id, call]));
  for (const { id, kind, parent } of spans)
    if (kind === "other" && parent !== undefined) around.set(id, around.get(parent.id));
  const pairs: [Span, LoggedUsage][] = [];
  const others: (LoggedUsage & { readonly spanId: string; readonly name: string })[] = [];
  for (const { loggedUsage, spanId, name } of logs) {
    if (loggedUsage === undefined) continue;
    const call = byCallId.get(loggedUsage.callId ?? "") ?? around.get(spanId);
    if (call === undefined) others.push({ ...loggedUsage, spanId, name });
    else pairs.push([call, loggedUsage]);
  }
  const byParent = Map.groupBy(
    calls.filter(({ isError }) => !isError),
    ({ parentId }) => parentId,
  );
  for (const usages of Map.groupBy(others, ({ spanId, name }) => `${spanId} ${name}`).values()) {
    const within = byParent.get(usages[0]?.spanId ?? "");
    if (within?.length !== usages.length) continue;
    for (const [at, call] of within.toSorted((one, other) => Number(one.endNs - other.endNs)).entries())
      if (usages[at] !== undefined) pairs.push([call, usages[at]]);
  }
  return pairs.toReversed();
}

function addLogged(call: Span, { tokens, isGuessed }: LoggedUsage): void {
  const own =
    call.tokens !== undefined && call.tokens.input + call.tokens.output > 0 ? call.tokens : undefined;
  if (own === undefined || (call.hasGuessedTokens === true && !isGuessed))
    Object.assign(call, {
      tokens: own ? joined(tokens, own) : tokens,
      hasGuessedTokens: isGuessed || undefined,
    });
  else Object.assign(call, { tokens: joined(own, tokens) });
}

/** The other count may show that the first leaves out the cache or the reasoning. */
function joined(tokens: Tokens, other: Tokens): Tokens {
  const { cached = 0, cacheWritten = 0, reasoning = 0 } = other;
  const input = other.input === tokens.input + cached + cacheWritten ? other.input : tokens.input;
  if (input !== other.input) return tokens;
  const output = other.output === tokens.output + reasoning ? other.output : tokens.output;
  return withDetailsOf({ ...tokens, input, output }, other);
}

/** A guess gives way to known tokens within its span, and to those of a span that has no other call within it. */
function dropGuesses(spans: readonly Span[]): void {
  const aboveKnown = new Set<Span | undefined>();
  /** By span, the calls nearest below it. Two are enough to know. */
  const below = new Map<Span | undefined, Span[]>();
  const addBelow = (parent: Span | undefined, calls: readonly Span[]): void => {
    below.set(parent, [...(below.get(parent) ?? []), ...calls].slice(0, 2));
  };
  for (const span of spans.toReversed()) {
    const calls = below.get(span) ?? [];
    if (span.kind === "tool") {
      // The usage of a run may include the calls within its tools.
      if (calls.length > 0) addBelow(span.parent, [span]);
      continue;
    }
    const known = knownTokensOf(span);
    const [only] = calls.length === 1 ? calls : [];
    if (known !== undefined && only?.hasGuessedTokens === true && !agrees(only.tokens, known)) drop(only);
    if (span.hasGuessedTokens === true && aboveKnown.has(span)) drop(span);
    if (aboveKnown.has(span) || (span.kind === "llm" && known !== undefined)) aboveKnown.add(span.parent);
    addBelow(span.parent, span.kind === "llm" && calls.length === 0 ? [span] : calls);
  }
}

function knownTokensOf({ kind, tokens, ownUsage, hasGuessedTokens }: Span): Tokens | undefined {
  return kind === "llm" && hasGuessedTokens !== true ? tokens : ownUsage;
}

function agrees(guessed: Tokens | undefined, known: Tokens): boolean {
  return guessed?.input === known.input && guessed.output === known.output;
}

function drop(span: Span): void {
  Object.assign(span, { tokens: undefined });
}
