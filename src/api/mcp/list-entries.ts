/**
 * The answer of `recall` without a question: one page of a context.
 *
 * @module
 */

import { patternHint } from "../../core/context-pattern.ts";
import { Page } from "./answer-size.ts";
import { markedEntries } from "./marked-entries.ts";
import { noteField } from "./note-field.ts";
import { scan, type Search } from "./scan.ts";
import type { Call } from "./tool.ts";

export async function listEntries(call: Call, search: Search): Promise<object> {
  const { entries: found, through, end } = await scan(call, search);
  const { entries: marked, gaps } = await markedEntries(call, search.context, found);
  const nextFrom = (sequence: number | undefined): object => ({
    ...search,
    [search.after === undefined ? "before" : "after"]: sequence,
  });

  // The marks take room too. An answer has enough to spare for that of the first entry.
  const page = new Page<object>(search.limit, search);
  const beyond = marked.findIndex((entry, at) => !page.add(entry) && at > 0);
  const entries = beyond === -1 ? marked : marked.slice(0, beyond);
  if (beyond !== -1)
    return { entries, next: nextFrom(Number(found[beyond - 1]?.linked.sequence)), ...noteField(gaps) };

  if (end === "page full") return { entries, next: nextFrom(through), ...noteField(gaps) };
  if (end === "read enough") {
    const partial = "Only part of the context was searched. Call again with next.";
    return { entries, next: nextFrom(through), ...noteField(gaps, partial) };
  }
  if (entries.length > 0) return { entries, ...noteField(gaps) };
  return {
    entries,
    note: `No entries match${patternHint(search.context)}. Try fewer filters, or search all contexts with query.`,
  };
}
