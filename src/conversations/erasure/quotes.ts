/**
 * Finds the contexts that quote erased entries. A result of `recall` names each as `CONTEXT@SEQUENCE`.
 *
 * @module
 */

import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { Erasure } from "./request.ts";

interface QuoteSearch {
  readonly text: string;
  readonly contextIds: readonly string[];
}

const hitsMax = 100;
const tracesPerSearch = 12;

export async function* contextsQuoting(
  { port, notices }: Erasure,
  erased: readonly string[],
): AsyncGenerator<string, void> {
  for (const { text, contextIds } of searchesFor(erased)) {
    const found = await port.search(text, hitsMax).catch(() => {});
    const anyId = contextIds.map((id) => RegExp.escape(id)).join("|");
    const reference = new RegExp(String.raw`(?<![\w/-])(?:${anyId})@\d`);
    for (const hit of found?.hits ?? []) if (reference.test(hit.text)) yield hit.contextId;
    if (found?.isComplete === true) continue;
    notices.add('the search for quotes is incomplete; "dump --text WORDS" finds all');
    return;
  }
}

/** The id of a trace is one rare word, so a search takes several. */
function* searchesFor(erased: readonly string[]): Generator<QuoteSearch, void> {
  const { traces = [], others = [] } = Object.groupBy(erased, (id) =>
    tracePrefixOf(id) === undefined ? "others" : "traces",
  );
  for (const id of others) yield { text: `"${id}"`, contextIds: [id] };
  for (let at = 0; at < traces.length; at += tracesPerSearch) {
    const contextIds = traces.slice(at, at + tracesPerSearch);
    yield { text: contextIds.map((id) => id.slice(-32)).join(" "), contextIds };
  }
}
