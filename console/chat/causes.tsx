/**
 * Finds the rows that led to a message. The page infers the links between its messages, because one entry may hold many. The server
 * adds the causes that authors have named, and those outside the page.
 *
 * @module
 */

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { WhyResult } from "../../src/client/why.ts";
import { ConversationLinks } from "../../src/answers/causes/links.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { partsOf, type Row, traceOf } from "../context/rows.ts";
import type { TranscriptState } from "../context/transcript.ts";
import { counted } from "../shell/format.ts";
import { useLoaded } from "../shell/loading.ts";
import { Text } from "../shell/parts.tsx";
import { whyLink } from "../shell/router.ts";
import { ledger } from "../shell/server.ts";
import { type MessagePlace, placeOfRow } from "./message-place.ts";

export interface Causes {
  readonly asked: Row | undefined;
  readonly ask: (row: Row | undefined) => void;
  /** In the order of the conversation. */
  readonly rows: ReadonlySet<Row>;
  /** The number of causes in other contexts. */
  readonly elsewhere: number;
  readonly gaps: readonly string[];
}

export function useCauses(contextId: string, state: TranscriptState, all: readonly Row[]): Causes {
  const [askedKey, setAskedKey] = useState<string>();
  const asked = useMemo(() => all.find(({ key }) => key === askedKey), [all, askedKey]);
  const { value: walk, problem } = useLoaded<WhyResult | undefined>(
    async (signal) => asked && (await ledger.why(placeOfRow(asked, contextId), { inferred: true, signal })),
    [askedKey],
  );
  const linked = walk?.entries ?? [];
  const heldEntries = (context: string): ReadonlyMap<bigint, Entry> | undefined =>
    state.traced?.entries.get(context) ?? (context === contextId ? state.entries : undefined);
  const rows = useMemo(() => {
    if (asked === undefined) return new Set<Row>();
    const isInferred = inferredTest(asked, contextId, state);
    const named = new Set(
      linked
        .flatMap(({ links }) => links.flatMap((at) => linked[at] ?? []))
        .map(({ context, sequence }) => heldEntries(context)?.get(sequence)),
    );
    return new Set(
      all.filter(
        (row) => row !== asked && (isInferred(row) || row.entries.some((entry) => named.has(entry))),
      ),
    );
  }, [asked, walk]);
  return {
    asked,
    ask: (row) => setAskedKey(row?.key),
    rows,
    elsewhere: linked.filter(({ context }) => heldEntries(context) === undefined).length,
    gaps: problem === undefined ? (walk?.gaps ?? []) : [problem],
  };
}

function inferredTest(
  asked: Row,
  contextId: string,
  { conversation, traced }: TranscriptState,
): (row: Row) => boolean {
  const links = new ConversationLinks({
    members: traced?.members ?? [],
    messages: conversation.messages.map((each) => ({ ...each, contextId: traceOf(each) || contextId })),
    ...(traced?.spans && { spans: traced.spans }),
  });
  const own = new Set(asked.turn?.parts);
  const starts = links.messages.filter(({ parts }) => parts.some((part) => own.has(part)));
  const reached = new Set(starts.flatMap(({ causes }) => causes));
  for (const node of reached) for (const cause of node.causes) reached.add(cause);
  const causing = new Set(
    links.messages
      .filter((node) => [node, ...node.wordings].some((wording) => reached.has(wording)))
      .flatMap(({ parts }) => parts),
  );
  return (row) => partsOf(row).some((part) => causing.has(part));
}

interface LineProps {
  readonly of: Causes;
  readonly place: MessagePlace;
  readonly reveal: (row: Row) => void;
}

export function CausesLine({ of: { rows, elsewhere, gaps }, place, reveal }: LineProps): JSX.Element {
  const [first] = rows;
  return (
    <p class="causes-line heading" role="status">
      {first
        ? `${counted(rows.size, "cause is", "causes are")} highlighted, as far as the record tells.`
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
