/** The order of entries. */

import { type FinalEntry, type Observed, movedName, type Watch } from "./history.ts";
import { contextsOf, few, referenceOf } from "./reference.ts";

/**
 * Under majority and all: what was acknowledged before something else was sent for the first time stands before it. That
 * holds for one writer as for several, since they have one clock.
 */
export function outOfOrder(history: Observed): readonly string[] {
  const found = contextsOf(history).flatMap((contextId) => {
    const sent = Map.groupBy(
      history.sent.filter((each) => each.contextId === contextId),
      ({ payload }) => payload,
    );
    let newest: { readonly entry: FinalEntry; readonly sentMs: number } | undefined;
    return (referenceOf(history, contextId)?.entries ?? []).flatMap((entry) => {
      const [own, before] = [sent.get(entry.payload) ?? [], newest];
      const sentMs = own[0]?.firstSentMs ?? 0;
      if (before === undefined || sentMs > before.sentMs) newest = { entry, sentMs };
      const answers = own
        .flatMap(({ acknowledged }) => acknowledged ?? [])
        .filter(({ contentHash }) => contentHash === entry.contentHash);
      if (before === undefined || answers.every(({ atMs }) => atMs >= before.sentMs)) return [];
      return [
        `${contextId}: ${before.entry.payload} is at ${before.entry.sequence}, but ${entry.payload}, which was acknowledged before it was sent, is at ${entry.sequence}`,
      ];
    });
  });
  return few(found);
}

/**
 * Under 1: entries of one superseded history that were moved behind the one that stands keep their order. Epochs are not
 * seen from outside; what one watcher was sent without a reset between is one history.
 */
export function outOfOrderMoved(history: Observed): readonly string[] {
  const found = contextsOf(history).flatMap((contextId) => {
    const final = new Map((referenceOf(history, contextId)?.entries ?? []).map((entry) => [entry.id, entry]));
    return history.watches
      .filter((watch) => watch.contextId === contextId)
      .flatMap((watch) => viewsOf(watch).flatMap((view) => disorderOf(contextId, view, final)));
  });
  return few([...new Set(found)]);
}

/** A standing entry cannot be out of order with another standing one: their sequences are those that were given. */
function disorderOf(
  contextId: string,
  view: readonly { readonly id: string; readonly sequence: number }[],
  final: ReadonlyMap<string, FinalEntry>,
): readonly string[] {
  let last: FinalEntry | undefined;
  return view.flatMap(({ id, sequence }) => {
    const entry = final.get(id);
    const moved = entry?.metadata[movedName];
    // An entry that was moved twice is seen in its second form in one view, and in its first in another.
    if (entry === undefined || moved?.split(" ")[0] !== String(sequence)) return [];
    const before = last;
    last = entry;
    if (before === undefined || before.sequence < entry.sequence) return [];
    return [
      `${contextId}: ${before.payload} stood before ${entry.payload} in one history, and after it once both were moved`,
    ];
  });
}

/** What a watcher had before each reset, and at the end. */
function viewsOf({ events }: Watch): { readonly id: string; readonly sequence: number }[][] {
  const views: { readonly id: string; readonly sequence: number }[][] = [[]];
  for (const event of events) {
    const view = views.at(-1) ?? [];
    if (event.kind === "entry") view.push(event.entry);
    else if (event.kind === "reset") views.push(view.filter(({ sequence }) => sequence <= event.sequence));
  }
  return views;
}
