/**
 * Finds the rows that led to a message. The view has the links between its messages, because one entry may hold many. A walk adds
 * the causes that authors have named, and those outside the page.
 *
 * @module
 */

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { WhyResult } from "../../src/client/why.ts";
import type { Row } from "../context/rows.ts";
import type { TranscriptState } from "../context/transcript.ts";
import { counted } from "../shell/format.ts";
import { useLoaded } from "../shell/loading.ts";
import { Text } from "../shell/parts.tsx";
import { whyLink } from "../shell/router.ts";
import { ledger, readView } from "../shell/server.ts";
import { keyOfPlace, type MessagePlace, placeKeysOf, placeOfRow } from "./message-place.ts";

export interface Causes {
  readonly asked: Row | undefined;
  readonly ask: (row: Row | undefined) => void;
  readonly isLoading: boolean;
  /** In the order of the conversation. */
  readonly rows: ReadonlySet<Row>;
  /** The number of causes in other contexts. */
  readonly elsewhere: number;
  readonly gaps: readonly string[];
}

export function useCauses(contextId: string, state: TranscriptState, all: readonly Row[]): Causes {
  const [askedKey, setAskedKey] = useState<string>();
  const asked = useMemo(() => all.find(({ key }) => key === askedKey), [all, askedKey]);
  const place = asked && placeOfRow(asked, contextId);
  const { value: walk, problem } = useLoaded<WhyResult | undefined>(
    async (signal) => place && (await ledger.why(place, { inferred: true, signal })),
    [askedKey],
  );
  const inferred = useLoaded(
    async (signal) => {
      if (place === undefined) return [];
      const question = {
        source: state.source,
        afterSequence: state.after,
        causesOf: { ...place, contextId: place.context },
      };
      const { causes } = await readView(contextId, question, signal);
      return causes.map(({ contextId: context, sequence, index = 0 }) =>
        keyOfPlace({ context, sequence, index }),
      );
    },
    [askedKey],
  );
  const failure = problem ?? inferred.problem;
  const isLoading = (!walk && !problem) || (!inferred.value && !inferred.problem);
  const linked = walk?.entries ?? [];
  const rows = useMemo(() => {
    if (asked === undefined || isLoading) return new Set<Row>();
    const places = new Set(inferred.value);
    const named = new Set(
      linked
        .flatMap(({ links }) => links.flatMap((at) => linked[at] ?? []))
        .map(({ context, sequence }) => `${context}@${sequence}`),
    );
    const isCause = (row: Row): boolean =>
      placeKeysOf(row, contextId).some((key) => places.has(key)) ||
      row.sources.some(({ trace, sequence }) => named.has(`${trace || contextId}@${sequence}`));
    return new Set(all.filter((row) => row !== asked && isCause(row)));
  }, [asked, walk, inferred.value, isLoading]);
  const isHere = (context: string): boolean =>
    context === contextId || (state.hasTraces && state.members.some((each) => each.contextId === context));
  return {
    asked,
    ask: (row) => setAskedKey(row?.key),
    isLoading,
    rows,
    elsewhere: linked.filter(({ context }) => !isHere(context)).length,
    gaps: failure === undefined ? (walk?.gaps ?? []) : [failure],
  };
}

interface LineProps {
  readonly of: Causes;
  readonly place: MessagePlace;
  readonly reveal: (row: Row) => void;
}

export function CausesLine({
  of: { isLoading, rows, elsewhere, gaps },
  place,
  reveal,
}: LineProps): JSX.Element {
  const [first] = rows;
  if (isLoading)
    return (
      <p class="causes-line heading" role="status">
        Looking for causes…
      </p>
    );
  return (
    <p class="causes-line heading" role="status">
      {first
        ? `${counted(rows.size, "cause is", "causes are")} highlighted, as far as the record shows.`
        : "No cause was found on this page."}
      {first && (
        <button type="button" class="quiet" onClick={() => reveal(first)}>
          Go to the first
        </button>
      )}
      {gaps.length > 0 && <Text of={`Causes may be missing: ${gaps.join("; ")}.`} />}
      {(elsewhere > 0 || gaps.length > 0) && (
        <a href={whyLink(place.context, place.sequence)}>
          Show the graph{elsewhere > 0 && `, with ${counted(elsewhere, "cause")} elsewhere`}
        </a>
      )}
    </p>
  );
}
