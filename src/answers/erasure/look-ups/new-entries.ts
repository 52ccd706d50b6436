/**
 * The look-ups of one erasure. The search index answers as far as it has come, and one pass answers for the entries behind it. A later
 * look-up reads only what is newer.
 *
 * @module
 */

import { coversContext } from "../../../core/index-patterns.ts";
import { isOwnContext } from "../../../core/own-contexts.ts";
import type { SequenceRange } from "../../../indexes/derived/segments.ts";
import type { CallerIndex, IndexConditions, Located, OrderSpan } from "../../../indexes/search/index-port.ts";
import { type ContextPart, isInPart } from "../../../indexes/search/selection.ts";
import { EntryPass, type PassParts } from "./pass.ts";
import { type RawTest, testOfFilters, testOfValues } from "./raw-words.ts";
import { type NameTable, rowsIn } from "../../../core/attribute-names.ts";
import { equalityTerms, overflowTerm } from "../../../indexes/search/documents/terms.ts";
import { personAttributes } from "../../../readers/formats/otel/coding-agents/person.ts";
import { namesOf } from "../../../readers/formats/otel/dialects.ts";

/** The entries that the index lacks, as of the last look-up. */
interface Tail {
  readonly span: OrderSpan;
  readonly ranges: ReadonlyMap<string, SequenceRange>;
}

export const recordKeys = ["span", "log"];
/** A context with more ranges has many matches, which the look-up reads in fewer calls than the pass. */
const narrowedRangesMax = 16;

export class NewEntries {
  readonly parts: PassParts;
  readonly #index: CallerIndex;
  #pass: EntryPass;
  #tail: Tail | undefined;

  constructor(index: CallerIndex, parts: PassParts) {
    this.#index = index;
    this.parts = parts;
    this.#pass = new EntryPass(parts);
  }

  /** Returns the index for a scan whose matches pass the test. Few entries are one person's, so it is asked before any is read. */
  indexFor(test: RawTest | undefined): CallerIndex {
    return {
      costEntries: 0,
      locate: async (contexts, conditions, signal) =>
        (test && (await this.#locateApart(contexts, conditions, test, signal))) ??
        (await this.#locateTogether(contexts, conditions, test, signal)),
    };
  }

  /** Returns the index for a scan of the records that may name a user. Any of many attributes may do so, which no filter of a scan can say. */
  indexOfRecords(user: string, names: NameTable): CallerIndex | undefined {
    const quoted = JSON.stringify(user);
    const terms = new Set<string>();
    const ownNames = rowsIn(names).flatMap((row) => row.names.user ?? []);
    // The index has no positions in lists.
    if (ownNames.some((name) => /\.\d+(?:\.|$)/.test(name))) return undefined;
    for (const name of new Set([
      ...ownNames,
      ...namesOf("user"),
      ...namesOf("pseudonym"),
      ...personAttributes,
    ]))
      for (const field of [`json.attributes.${name}`, `json.resource.attributes.${name}`]) {
        // Some tracers write the value as JSON.
        const ofField = equalityTerms({ field, values: [user, quoted] });
        if (ofField === undefined) return undefined;
        for (const term of ofField) terms.add(term);
      }
    // Most spans of long chats have more fields than the index takes. The catalog knows their users, so only such log records are read.
    const exact = [...terms].filter((term) => term !== overflowTerm);
    const required = [[...terms], [...exact, ...(equalityTerms({ field: "key", values: ["log"] }) ?? [])]];
    const filters = [
      { field: "key", values: recordKeys },
      { field: "json.attributes", values: [user] },
    ];
    const index = this.indexFor(testOfFilters(filters));
    return {
      ...index,
      locate: (part, conditions, signal) => index.locate(part, { ...conditions, required }, signal),
    };
  }

  /** Returns the traces that are parts of a conversation with an id, and have none of the values. */
  async unrelatedAmong(traceIds: readonly string[], values: readonly string[]): Promise<Set<string>> {
    const test = testOfValues(values);
    if (test === undefined) return new Set();
    return await this.#pass.unrelatedAmong(traceIds, (words) => values.length > 0 && test(words));
  }

  /** A cluster does not tell the matches from the new entries. An entry that a fork replaces after the pass is like one that comes after the plan. */
  async #locateTogether(
    contexts: ContextPart,
    conditions: IndexConditions,
    test: RawTest | undefined,
    signal: AbortSignal,
  ): Promise<Located | undefined> {
    const located = await this.#index.locate(contexts, conditions, signal);
    if (located === undefined || test === undefined) return located;
    const byContext = Map.groupBy(located.ranges, ({ contextId }) => contextId);
    const { few = [], many = [] } = Object.groupBy(byContext.values(), ({ length }) =>
      length > narrowedRangesMax ? "many" : "few",
    );
    return { ...located, ranges: [...many.flat(), ...(await this.#pass.narrowed(few.flat(), test))] };
  }

  async #locateApart(
    contexts: ContextPart,
    conditions: IndexConditions,
    test: RawTest,
    signal: AbortSignal,
  ): Promise<Located | undefined> {
    const known = this.#tail;
    const found = await this.#index.locateApart?.(contexts, conditions, known?.span, signal);
    if (found === undefined) return undefined;
    const { ranges, patterns, appended, span, continues } = found;
    const isReplaced = known !== undefined && (known.span.order !== span.order || known.span.end > span.end);
    if (isReplaced || (!continues && this.#pass.isFull)) this.#pass = new EntryPass(this.parts);
    const tail = { span, ranges: joined(continues ? known?.ranges : undefined, appended) };
    this.#tail = tail;
    const isSelected = ({ contextId }: SequenceRange): boolean =>
      isInPart(contexts, contextId) && coversContext(patterns, contextId) && !isOwnContext(contextId);
    const fresh = await this.#pass.narrowed([...tail.ranges.values().filter(isSelected)], test);
    return { ranges: [...ranges, ...fresh], patterns };
  }
}

function joined(earlier: Tail["ranges"] | undefined, later: readonly SequenceRange[]): Tail["ranges"] {
  const ranges = new Map(earlier);
  for (const range of later) {
    const { from, through } = ranges.get(range.contextId) ?? range;
    ranges.set(range.contextId, {
      contextId: range.contextId,
      from: Math.min(from, range.from),
      through: Math.max(through, range.through),
    });
  }
  return ranges;
}
