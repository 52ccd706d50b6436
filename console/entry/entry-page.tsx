import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { pause } from "../../src/client/pause.ts";
import { sortMetadata } from "../../src/core/entry.ts";
import { hex } from "../../src/core/hex.ts";
import { sameBytes } from "../../src/core/same-bytes.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import type { ContextStatus } from "../../src/gen/converge/ledger/v1/cluster_pb.ts";
import { Payload } from "../payload/payload.tsx";
import { EntryFacts, Fact } from "../proof/facts.tsx";
import { ProofBadge, type ProofState, TrustedKey, useProofs } from "../proof/proofs.tsx";
import { shownMetadata } from "../proof/shown-metadata.ts";
import { count } from "../shell/format.ts";
import { useLoaded } from "../shell/loading.ts";
import { Heading, Problem, Text } from "../shell/parts.tsx";
import { contextLink, entryLink, whyLink } from "../shell/router.ts";
import { ledger } from "../shell/server.ts";
import { Causes } from "./causes.tsx";
import type { ShownEntry } from "./checked-evidence.ts";
import { Evidence } from "./evidence.tsx";

const rereadBytesPerMs = 100;

/** The link that led here from a neighbour. It gets the focus again, so that Enter steps through the entries. */
let lastStep = "";

export function EntryPage({
  contextId,
  sequence,
}: {
  readonly contextId: string;
  readonly sequence: bigint;
}): JSX.Element {
  const status = useLoaded<ContextStatus>(
    (signal) => ledger.cluster.status(contextId, { signal }),
    [contextId],
    5000,
  );
  const { value: entry, problem } = useLoaded<Entry | null>(
    (signal, before) => read(contextId, sequence, signal, before),
    [contextId, sequence],
    5000,
  );
  useEffect(() => {
    if (lastStep) document.getElementById(lastStep)?.focus();
    lastStep = "";
  }, []);
  const proofOf = useProofs(contextId, entry ? [entry] : []);
  const step = (name: string, to: bigint): JSX.Element =>
    to >= 1n && to <= (status.value?.latestSequence ?? to) ? (
      <a class="button" id={name} href={entryLink(contextId, to)} onClick={() => (lastStep = name)}>
        {name}
      </a>
    ) : (
      <a class="button" role="link" tabIndex={-1} aria-disabled="true">
        {name}
      </a>
    );
  return (
    <>
      <Heading title={`Entry ${count(sequence)}`}>
        <p>
          of{" "}
          <a href={contextLink(contextId, entry?.sequence)}>
            <Text of={contextId} />
          </a>
        </p>
        {entry && <ProofBadge state={proofOf(entry)} />}
        {entry && (
          <a class="button" href={whyLink(contextId, sequence)} title="Show its causes and effects">
            Why
          </a>
        )}
        <nav class="row at-end" aria-label="Entries">
          {step("Previous", sequence - 1n)}
          {step("Next", sequence + 1n)}
        </nav>
      </Heading>
      <Problem
        text={
          problem ??
          (entry === null ? "There is no such entry yet. Open the context to see its entries." : "")
        }
      />
      {entry && (
        <>
          <section class="card" aria-label="Payload">
            <Payload entry={entry} isWhole />
          </section>
          <div class="beside">
            <Proof state={proofOf(entry)} contextId={contextId} entry={entry} />
            <section class="card page">
              <h2>Details</h2>
              <dl class="facts">
                <Causes metadata={entry.metadata} />
                <EntryFacts
                  of={{ ...entry, metadata: shownMetadata(sortMetadata(Object.entries(entry.metadata))) }}
                />
                <Fact name="Hash" text={hex(entry.contentHash)} />
                <Fact name="Copies">
                  <Text of={status.problem ?? (status.value ? copies(status.value, sequence) : "")} />
                </Fact>
              </dl>
            </section>
          </div>
        </>
      )}
    </>
  );
}

/** An entry may be erased or superseded while it is shown. Returns `before` if it is not, and null if there is no such entry. */
async function read(
  contextId: string,
  sequence: bigint,
  signal: AbortSignal,
  before?: Entry | null,
): Promise<Entry | null> {
  if (before) await pause(before.payload.length / rereadBytesPerMs, signal);
  const [entry] = await Array.fromAsync(ledger.get(contextId, { after: sequence - 1n, limit: 1, signal }));
  if (entry?.sequence !== sequence) return null;
  const isSame =
    before && sameBytes(before.contentHash, entry.contentHash) && !before.erased === !entry.erased;
  return isSame ? before : entry;
}

function copies({ holders }: ContextStatus, sequence: bigint): string {
  const names = holders
    .filter(({ outcome }) => outcome.case === "copy" && outcome.value.latestSequence >= sequence)
    .map(({ name, nodeId }) => name || nodeId);
  return `${names.length} of ${holders.length} (${names.join(", ") || "no replica reports it"})`;
}

function Proof({ contextId, entry, state }: ShownEntry & { readonly state: ProofState }): JSX.Element {
  return (
    <section class="card page">
      <h2>Proof</h2>
      <p role="status">
        <ProofBadge state={state} /> <Text of={state.reason} />
      </p>
      <TrustedKey contextId={contextId} />
      {entry.erased === undefined && <Evidence contextId={contextId} entry={entry} />}
    </section>
  );
}
