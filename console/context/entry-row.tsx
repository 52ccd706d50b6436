import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { Payload, Summary } from "../payload/payload.tsx";
import { ProofBadge, type ProofState } from "../proof/proofs.tsx";
import { size } from "../shell/format.ts";
import { Text, Time } from "../shell/parts.tsx";
import { showsExact } from "../shell/preferences.ts";
import { contextLink, entryLink } from "../shell/router.ts";

interface Placed {
  readonly contextId: string;
  readonly entry: Entry;
}

interface RowProps extends Placed {
  readonly proof: ProofState;
  readonly isMarked: boolean;
  readonly isUnfolded: boolean;
  readonly toggle: (sequence: bigint) => void;
}

export const columns = [
  ["Entry", "place"],
  ["Time", "when wide"],
  ["Key", "kind wide"],
  "Payload",
  ["Proof", "proven"],
] as const;

export function SequenceLink({
  contextId,
  entry: { sequence },
}: Pick<Placed, "contextId"> & { readonly entry: Pick<Entry, "sequence"> }): JSX.Element {
  return <a class="sequence" href={entryLink(contextId, sequence)}>{`${sequence}`}</a>;
}

export function EntryRow({ contextId, entry, proof, isMarked, isUnfolded, toggle }: RowProps): JSX.Element {
  const { sequence, key, appendedAtNs, payload } = entry;
  // The list is drawn five times a second, and few rows change.
  const [cells, unfolded] = useMemo(
    () => [
      <>
        <th scope="row">
          <button
            type="button"
            class="unfold"
            aria-label={`Unfold entry ${sequence}`}
            aria-expanded={isUnfolded}
            onClick={() => toggle(sequence)}
          />
          <SequenceLink contextId={contextId} entry={entry} />
        </th>
        <td class="wide muted">
          <Time ns={appendedAtNs} />
        </td>
        <td class="wide">
          <Text of={key} />
        </td>
        <td onClick={() => getSelection()?.type === "Range" || toggle(sequence)}>
          <Summary entry={entry} />
        </td>
      </>,
      isUnfolded && (
        <tr class="unfolded">
          <td colSpan={columns.length}>
            <Payload entry={entry} />
            <p class="row muted">
              <Text of={key} />
              <Time ns={appendedAtNs} />
              {size(payload.length)}
              <a href={entryLink(contextId, sequence)}>Details and evidence</a>
              <a href={contextLink(contextId, sequence, { view: "table" })}>Link to this place</a>
            </p>
          </td>
        </tr>
      ),
    ],
    [entry, isUnfolded, toggle, showsExact.value],
  );
  return useMemo(
    () => (
      <>
        <tr class="entry" aria-current={isMarked}>
          {cells}
          <td>
            <ProofBadge state={proof} />
          </td>
        </tr>
        {unfolded}
      </>
    ),
    [cells, isMarked, proof.kind, proof.reason],
  );
}
