import { useMemo } from "preact/hooks";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { readEntries } from "../context/read-entries.ts";
import type { Get } from "../context/stretch.ts";
import { type ProofState, useProofs } from "../proof/proofs.tsx";
import { trustedKeys } from "../proof/trust.ts";
import { useLoaded } from "../shell/loading.ts";
import { ledger } from "../shell/server.ts";

export type ProofOf = (sequence: bigint) => ProofState;

const untrusted = "Its entry is fetched and checked once you trust a key.";

/** Checks the entries of the messages on the page. They may be far larger than those, so they are fetched only if a key is trusted. */
export function useSourceProofs(
  contextId: string,
  sequences: readonly bigint[],
  held?: ReadonlyMap<bigint, Entry>,
): ProofOf {
  const isTrusted = trustedKeys.value.length > 0;
  const fetched = useMemo(() => new Map<bigint, Entry>(), [contextId]);
  const wanted = new Set(isTrusted ? sequences.filter((sequence) => !held?.has(sequence)) : []);
  const { problem } = useLoaded(
    async (signal) => {
      for (const sequence of fetched.keys()) if (!wanted.delete(sequence)) fetched.delete(sequence);
      const get: Get = (range) => ledger.get(contextId, { ...range, signal });
      for await (const entry of readEntries(get, wanted)) fetched.set(entry.sequence, entry);
    },
    [fetched, [...wanted].join()],
  );
  const entryAt = (sequence: bigint): Entry | undefined => held?.get(sequence) ?? fetched.get(sequence);
  const proofOf = useProofs(
    contextId,
    [...new Set(sequences)].flatMap((sequence) => entryAt(sequence) ?? []),
  );
  const reason = isTrusted ? (problem ?? "Its entry has not been fetched yet.") : untrusted;
  return (sequence) => {
    const entry = entryAt(sequence);
    return entry ? proofOf(entry) : { kind: "unchecked", reason };
  };
}
