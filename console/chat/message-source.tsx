import { signal } from "@preact/signals";
import type { JSX } from "preact";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { ProofBadge, type ProofState, useProofs } from "../proof/proofs.tsx";
import { weaker } from "../proof/state.ts";
import { contextLink } from "../shell/router.ts";
import { tracePrefixOf } from "../traces/links.ts";
import { SequenceLink } from "../context/entry-row.tsx";

export const showsNumbers = signal(false);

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
        {showsNumbers.value && (
          <span>
            entry <SequenceLink contextId={contextId} entry={entry} />
          </span>
        )}
        <ProofBadge state={others.map(proofOf).reduce(weaker, proofOf(entry))} />
      </>
    )
  );
}

/** Checks its own proofs, because each member is signed as a context of its own. */
export function MemberSource({ contextId, entries }: SourceProps): JSX.Element {
  const proofOf = useProofs(contextId, entries);
  const [entry] = entries;
  const isTraced = entry?.key === "span" || entry?.key === "log" || tracePrefixOf(contextId) !== undefined;
  return (
    <>
      {entry && isTraced && (
        <a class="quiet" href={contextLink(contextId, entry.sequence)}>
          Trace
        </a>
      )}
      <EntrySource contextId={contextId} entries={entries} proofOf={proofOf} />
    </>
  );
}
