/**
 * Compares what has arrived for a conversation with what its reading uses, and gives the rest a notice. A notice that calls something
 * unrecorded gives way if a record may have it.
 *
 * @module
 */

import type { Caveat } from "../../../caveat.ts";
import type { PlacedMessage } from "../../../conversation.ts";
import { isDialectName } from "../dialects.ts";
import {
  absentTexts,
  absentTokens,
  type Places,
  uncountedCall,
  unshownText,
  unusedCost,
  unusedTokens,
} from "../lack-caveats.ts";
import type { ToldSpans } from "../messages.ts";
import { notRead, notRecorded } from "../turns/wording.ts";
import type { Arrival } from "./arrival.ts";
import type { Place } from "./loose-values.ts";
import { isSilentTrace } from "./silent-traces.ts";
import { hasStandIn, withStandIn } from "./stand-ins.ts";
import { unshownTextsOf } from "./unshown-texts.ts";
import { hasUncountedCall, unusedCountsOf } from "./unused-counts.ts";

const placesMax = 3;
/** A notice is shown anywhere, and its readers divide it at colons and semicolons that a space follows. */
const plainName = /^[\w.:/@-]{0,79}\w$/;

/** `isShortened`: the messages lack parts of their contents, which may have any text. */
export function withLeftovers(told: ToldSpans, arrival: Arrival, isShortened: boolean): ToldSpans {
  const { messages, caveats } = told;
  // The readers of coding agents know each of their events.
  if (messages.length === 0 || arrival.spans.some(({ agentEvent }) => agentEvent !== undefined)) return told;
  // What the sender has cut may be whole in another place, and the notice of that explains the gap.
  const isCut = caveats.some(({ kind }) => kind === "cut");
  const unfound = isCut ? [] : unshownTextsOf(arrival, messages, messages.filter(isGap));
  // Where the reading is known to lack a text, calling it unrecorded would be the bolder claim.
  const lacksText = caveats.some(({ text }) => absentTexts.some((each) => each.text === text));
  const texts = isShortened ? unfound.filter((text) => text.fillsGap && lacksText) : unfound;
  const counts = unusedCountsOf(arrival, messages);
  const paidTraces = new Set(
    messages.flatMap(({ cost, contextId }) => (cost === undefined ? [] : contextId)),
  );
  const costs = arrival.records.flatMap(([record]) =>
    paidTraces.has(record.contextId) ? [] : (record.readLoose?.()?.costs ?? []),
  );
  const fillsGap = texts.some((text) => text.fillsGap);
  const refuted = [...(fillsGap ? absentTexts : []), ...(counts.length > 0 ? absentTokens : [])];
  const found: Caveat[] = [
    ...(texts.length > 0 ? [unshownText(placesOf(texts), fillsGap)] : []),
    ...(counts.length > 0 ? [unusedTokens(placesOf(counts))] : []),
    ...(costs.length > 0 ? [unusedCost(placesOf(costs))] : []),
    ...(hasUncountedCall(arrival, messages) ? [uncountedCall] : []),
  ];
  return {
    messages: fillsGap ? messages.map((each) => withStandIn(each, notRecorded, notRead)) : messages,
    caveats: [...caveats.filter(({ text }) => !refuted.some((each) => each.text === text)), ...found],
  };
}

/** An answer opens its turn if the question is not known. */
function isGap(message: PlacedMessage): boolean {
  const { opensTurn, parts } = message;
  return opensTurn === true || isSilentTrace(message) || parts.some((part) => hasStandIn(part, notRecorded));
}

/** In the order of the alphabet, so that the conversations of one sender have the same notice. */
function placesOf(places: readonly Place[]): Places {
  const all = [...new Set(places.map(placeText))].toSorted();
  const named = [...all.slice(0, placesMax), ...(all.length > placesMax ? ["other places"] : [])];
  return {
    text: [named.slice(0, -1).join(", "), named.at(-1)].filter(Boolean).join(" and "),
    canBeNamed: places.some(({ holder, name }) => holder === "attribute" && !isDialectName(name)),
  };
}

function placeText({ holder, name }: Place): string {
  if (plainName.test(name)) return `the ${holder} ${name}`;
  return `${holder === "attribute" || holder === "event" ? "an" : "a"} ${holder}`;
}
