import type { JSX } from "preact";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { ProofBadge, type ProofState, useProofs } from "../proof/proofs.tsx";
import { weaker } from "../proof/state.ts";
import { contextLink, whyLink } from "../shell/router.ts";
import { tracePrefixOf } from "../traces/links.ts";
import { SequenceLink } from "./entry-row.tsx";

interface SourceProps {
  readonly contextId: string;
  /** The entries that hold a message, its own first. */
  readonly entries: readonly Entry[];
}

export function EntrySource({
  contextId,
  entries: [entry, ...others],
  proofOf,
}: SourceProps & { readonly proofOf: (entry: Entry) => ProofState }): JSX.Element | undefined {
  return (
    entry && (
      <>
        <span>
          entry <SequenceLink contextId={contextId} entry={entry} />
        </span>
        <a href={whyLink(contextId, entry.sequence)} aria-label={`Why entry ${entry.sequence}`}>
          why
        </a>
        <ProofBadge state={others.map(proofOf).reduce(weaker, proofOf(entry))} />
      </>
    )
  );
}

/** Checks its own proofs, because each member is signed as a context of its own. */
export function MemberSource({ contextId, entries }: SourceProps): JSX.Element | undefined {
  const proofOf = useProofs(contextId, entries);
  const [entry, ...others] = entries;
  if (entry?.key !== "span" && entry?.key !== "log" && tracePrefixOf(contextId) === undefined)
    return <EntrySource contextId={contextId} entries={entries} proofOf={proofOf} />;
  return (
    entry && (
      <>
        <a class="sequence" href={contextLink(contextId, entry.sequence)} title="Show the span in its trace">
          span
        </a>
        <a href={whyLink(contextId, entry.sequence)}>why</a>
        <ProofBadge state={others.map(proofOf).reduce(weaker, proofOf(entry))} />
      </>
    )
  );
}
