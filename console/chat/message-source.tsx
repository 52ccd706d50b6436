import type { JSX } from "preact";
import { SequenceLink } from "../context/entry-row.tsx";
import { ProofBadge } from "../proof/proofs.tsx";
import { weaker } from "../proof/state.ts";
import { showsNumbers } from "../shell/preferences.ts";
import { contextLink } from "../shell/router.ts";
import { type ProofOf, useSourceProofs } from "./use-source-proofs.ts";

const coverage = "This covers the stored entry, not the server's reading of it that is shown here.";

interface SourceProps {
  readonly contextId: string;
  /** Of the entries that hold a message, its own first. */
  readonly sequences: readonly bigint[];
}

export function EntrySource({
  contextId,
  sequences: [sequence, ...others],
  proofOf,
}: SourceProps & { readonly proofOf: ProofOf }): JSX.Element | undefined {
  if (sequence === undefined) return undefined;
  const { kind, reason } = others.map(proofOf).reduce(weaker, proofOf(sequence));
  const isChecked = kind === "signed" || kind === "hashed";
  return (
    <>
      {showsNumbers.value && (
        <span>
          entry <SequenceLink contextId={contextId} entry={{ sequence }} />
        </span>
      )}
      <ProofBadge state={{ kind, reason: isChecked ? `${reason} ${coverage}` : reason }} />
    </>
  );
}

export function TraceLink(span: {
  readonly contextId: string;
  readonly sequence: bigint | undefined;
}): JSX.Element {
  return (
    <a class="quiet" href={contextLink(span.contextId, span.sequence)}>
      Trace
    </a>
  );
}

/** Checks its own proofs, because each member is signed as a context of its own. */
export function MemberSource({
  contextId,
  sequences,
  isTraced,
}: SourceProps & { readonly isTraced: boolean }): JSX.Element {
  const proofOf = useSourceProofs(contextId, sequences);
  return (
    <>
      {isTraced && <TraceLink contextId={contextId} sequence={sequences[0]} />}
      <EntrySource contextId={contextId} sequences={sequences} proofOf={proofOf} />
    </>
  );
}
