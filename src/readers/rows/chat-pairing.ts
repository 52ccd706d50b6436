/**
 * Decides which steps of a chat that is stored and traced are copies, whatever a question selects.
 *
 * @module
 */

import { markAt } from "../twins/step-marks.ts";
import { standIns, tracedCopies } from "../twins/step-pairs.ts";
import type { StepRow } from "./step-rows.ts";
import type { Half } from "./step-values.ts";

export interface ChatPairing {
  /** The steps of either half that do not count, each with the step that counts in its place. */
  readonly standIns: Map<StepRow, StepRow>;
  /** By the step of a traced twin: the origin of the stored step of which it is a copy. */
  readonly storedOrigins: ReadonlyMap<StepRow, number>;
  /** The stored steps without a traced copy. */
  readonly unpaired: readonly StepRow[];
  /** The traced steps that match nothing, but may be copies of those. */
  readonly suspects: readonly { readonly trace: Half; readonly step: StepRow }[];
}

/** The steps of a doubtful relative always count, because it may be related to several stored conversations. */
export function pairingOf(stored: Half, relatives: ReadonlyMap<string, Half>): ChatPairing {
  const twins = halvesOf(stored.twins, relatives);
  const traced = stepsOf(twins);
  const copies = tracedCopies(stored.steps, traced);
  const found = standIns(stored.steps, traced, copies);
  const storedOrigins = new Map<StepRow, number>();
  for (const [{ origin }, copy] of copies) if (origin !== undefined) storedOrigins.set(copy, origin);
  if (copies.size === stored.steps.length)
    return { standIns: found, storedOrigins, unpaired: [], suspects: [] };

  const doubtful = halvesOf(stored.doubtful, relatives);
  const rest = stored.steps.filter((step) => !copies.has(step));
  if (doubtful.length > 0)
    for (const [step, copy] of tracedCopies(rest, stepsOf(doubtful))) found.set(step, copy);
  const paired = new Set(found.values());
  const unmatchedIn = (trace: Half): ChatPairing["suspects"] =>
    trace.steps.filter((step) => !paired.has(step) && !found.has(step)).map((step) => ({ trace, step }));
  return {
    standIns: found,
    storedOrigins,
    unpaired: rest.filter((step) => !found.has(step)),
    suspects: [
      ...twins.flatMap(unmatchedIn).filter(({ step }) => isFeatureless(step)),
      ...doubtful.flatMap(unmatchedIn),
    ],
  };
}

/** Returns the ids of the rows that decide which steps of `half` count. */
export function neededRelatives({ source, twins, doubtful }: Half): readonly string[] {
  return source === "otel" ? twins : twins.concat(doubtful);
}

export function halvesOf<Found extends Half>(
  ids: readonly string[],
  relatives: ReadonlyMap<string, Found>,
): Found[] {
  return ids.map((id) => relatives.get(id)).filter((half) => half !== undefined);
}

function stepsOf(halves: readonly Half[]): readonly StepRow[] {
  return halves.reduce<readonly StepRow[]>((all, { steps }) => all.concat(steps), []);
}

/** Any other step of a twin would have been matched, or is a side call or a subagent's, which frameworks do not store. */
function isFeatureless({ agent, tokens, marks }: StepRow): boolean {
  return [agent, tokens, marks[markAt.responseId], marks[markAt.text]].every((value) => value === undefined);
}
