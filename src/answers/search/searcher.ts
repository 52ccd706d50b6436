/**
 * Answers searches. The index only names candidates: each is read from the ledger with the caller's rights, and checked.
 *
 * @module
 */

import type { Pass } from "../../record/access/pass.ts";
import { readableParts } from "../../record/access/readable-list.ts";
import type { Catalog } from "../../indexes/catalog/catalog.ts";
import { quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { distinctPrefixes } from "../../core/prefix-list.ts";
import { refused } from "../../core/reasons.ts";
import { checkText } from "../../core/validate.ts";
import { vectorProblem } from "../../core/vector.ts";
import type { PriceSource } from "../../readers/prices/pricer.ts";
import type { NameSource } from "../../record/own-contexts/name-source.ts";
import { timeSlices } from "../../indexes/derived/time-slices.ts";
import { Turns } from "../../system/tasks/turns.ts";
import { checkSelection, filterLimits } from "../../indexes/search/documents/check-selection.ts";
import { isAboutSteps } from "../../indexes/search/documents/step-fields.ts";
import type {
  CallerIndex,
  Histogram,
  IndexAnswer,
  IndexConditions,
  Periods,
} from "../../indexes/search/index-port.ts";
import { RunningCalls } from "./running-calls.ts";
import type { SearchRequest, SearchResult } from "./search-port.ts";
import { type RunParts, SearchRun } from "./search-run.ts";
import { type ContextPart, isInPart } from "../../indexes/search/selection.ts";
import type { ReadingThreads } from "../../readers/threads/reading-threads.ts";

export interface SearcherParts extends Pick<
  RunParts,
  "index" | "questions" | "reranker" | "clock" | "keptTexts"
> {
  readonly threads?: ReadingThreads | undefined;
  readonly attributeNames?: NameSource | undefined;
  readonly catalog?: Pick<Catalog, "forQuestionsOf"> | undefined;
  readonly prices?: PriceSource;
}

const locateCostEntries = 1000;

export class Searcher {
  readonly #parts: SearcherParts;
  readonly #running = new RunningCalls(limits.searchesMax, "searches");
  readonly #turns: Turns;

  constructor(parts: SearcherParts) {
    this.#parts = parts;
    this.#turns = new Turns(parts.clock);
  }

  /** Rejects with LedgerError. */
  async search(pass: Pass, request: SearchRequest, signal: AbortSignal): Promise<SearchResult> {
    checkSelection(request.selection);
    checkAtMost("limit", request.limit, limits.searchHitsMax);
    checkAtMost("around", request.around, limits.searchAroundMax);
    checkVector(request);
    checkConversationOptions(request);
    const contexts = narrowed(readableParts(pass, request.selection.contexts), request.prefixes ?? []);
    const { id } = request.selection.contexts;
    const readable =
      request.current && id !== "" ? readableParts(pass, { id: "", isPrefix: true }) : undefined;
    const clock = this.#turns.clockOf(pass.caller);
    const ofCaller = {
      ledger: pass.ledger,
      threads: this.#parts.threads,
      attributeNames: this.#parts.attributeNames,
      catalog: this.#parts.catalog?.forQuestionsOf(pass),
      holder: pass.caller,
    };
    const pricer = isAboutSteps(request.selection) ? await this.#parts.prices?.load() : undefined;
    const parts = { ...this.#parts, ...ofCaller, pricer, clock, contexts, readable };
    const result = await this.#running.run(pass.caller, signal, (ended) =>
      new SearchRun(parts, request, ended).answer(),
    );
    pass.reads
      ?.of("Search")
      ?.gives(
        result.hits.map(({ contextId, conversation, user }) => ({ context: contextId, conversation, user })),
      );
    return result;
  }

  indexOf(pass: Pass): CallerIndex {
    return {
      costEntries: locateCostEntries,
      locate: (part, conditions, signal) =>
        this.#parts.index.locate(
          { ...conditions, contexts: readableParts(pass, part), holder: pass.caller },
          signal,
        ),
      locateApart: async (part, conditions, known, signal) => {
        const scope = { contexts: readableParts(pass, part), holder: pass.caller };
        const followed = readableParts(pass, { id: "", isPrefix: true });
        return await this.#parts.index.locateApart?.({ ...conditions, ...scope, followed, known }, signal);
      },
    };
  }

  /** Returns the pause for other work of the caller on the entries that the index lacks. It takes turns with the searches. */
  timeSlicesOf(pass: Pass): () => Promise<void> | undefined {
    return timeSlices(this.#turns.clockOf(pass.caller));
  }

  /** Returns the newest entries that the caller may read, and that may meet the conditions. Rejects with LedgerError. */
  candidates(
    pass: Pass,
    part: ContextPart,
    conditions: IndexConditions,
    limit: number,
    signal: AbortSignal,
  ): Promise<IndexAnswer> {
    const ranking = { kind: "newest", before: undefined } as const;
    const query = { ...conditions, contexts: readableParts(pass, part), holder: pass.caller, ranking, limit };
    return this.#running.run(pass.caller, signal, (ended) => this.#parts.index.find(query, ended));
  }

  /** Counts the entries below a prefix that the caller may read, by the times in the index. Rejects with LedgerError. */
  async histogram(pass: Pass, prefix: string, periods: Periods, signal: AbortSignal): Promise<Histogram> {
    checkText("prefix", prefix);
    const contexts = readableParts(pass, { id: prefix, isPrefix: true });
    const query = { ...periods, contexts, holder: pass.caller };
    return await this.#running.run(pass.caller, signal, (ended) => this.#parts.index.histogram(query, ended));
  }
}

function narrowed(parts: readonly ContextPart[], prefixes: readonly string[]): readonly ContextPart[] {
  if (prefixes.length === 0) return parts;
  const distinct = distinctPrefixes(prefixes);
  for (const prefix of distinct) checkId("prefixes", prefix, limits.contextIdBytesMax);
  return parts.flatMap((part) =>
    distinct.some((prefix) => part.id.startsWith(prefix))
      ? part
      : distinct.filter((prefix) => isInPart(part, prefix)).map((id) => ({ id, isPrefix: true })),
  );
}

function checkAtMost(field: string, value: number, limit: number): void {
  if (value <= limit) return;
  const facts = { field, value, limit, remedy: `give at most ${limit}` };
  throw refused("LIMIT_TOO_LARGE", `${field} is ${value}, more than ${limit}`, facts);
}

function checkConversationOptions({ conversation, user, groupBy }: SearchRequest): void {
  checkId("conversation", conversation, limits.contextIdBytesMax);
  checkId("user", user, filterLimits.valueLengthMax);
  if (groupBy === undefined || groupBy === "conversation") return;
  const value = groupBy.slice(0, 64);
  const facts = { field: "group_by", value, remedy: "give conversation, or use count for other groups" };
  throw refused("PARAMETER_INVALID", `a search cannot group by ${quote(value)}`, facts);
}

function checkId(field: string, id: string | undefined, limit: number): void {
  if (id === undefined) return;
  const value = checkText(field, id);
  if (value > 0 && value <= limit) return;
  const facts = { field, value, limit, remedy: `give an id of 1 to ${limit} bytes, or leave ${field} out` };
  throw refused("PARAMETER_INVALID", `${field} has ${value} bytes`, facts);
}

function checkVector({ vector, withoutMeaning = false }: SearchRequest): void {
  if (vector === undefined) return;
  if (withoutMeaning) {
    const facts = { field: "vector", remedy: "leave out the vector, or search by meaning" };
    throw refused("VECTOR_INVALID", "a search by words alone takes no vector", facts);
  }
  const problem = vectorProblem(vector);
  if (problem !== undefined)
    throw refused("VECTOR_INVALID", problem.message, { field: problem.field, remedy: problem.remedy });
}
