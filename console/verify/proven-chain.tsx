import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { ProvenChain } from "../../src/client/chain.ts";
import { type EntryReference, referenceText } from "../../src/core/causes.ts";
import { decodeUtf8 } from "../../src/core/utf8.ts";
import { chainInWords, claimInWords } from "../../src/core/tlog/chain-in-words.ts";
import type { ChainEntry } from "../../src/core/tlog/open-chain.ts";
import { chainCounts } from "../proof/chain-counts.ts";
import { EntryFacts, Fact } from "../proof/facts.tsx";
import { save } from "../proof/save.ts";
import { shownMetadata } from "../proof/shown-metadata.ts";
import { count, size } from "../shell/format.ts";
import { Badge, Text, Time } from "../shell/parts.tsx";
import { Conclusions, SignatureFacts } from "./findings.tsx";
import type { ChainVerdict } from "./verdict.ts";

const pageItems = 100;
const payloadShownMax = 2000;

export function ChainSummary({
  verdict: { chain, isAccepted },
  hasPayload,
}: {
  readonly verdict: ChainVerdict;
  readonly hasPayload: boolean;
}): JSX.Element {
  const isCosigned = chain.contexts.every(({ cosigners }) => cosigners !== undefined);
  return (
    <div class="card page">
      <p>
        {chain.complete ? (
          <Badge tone="good">{isCosigned ? "cosigned" : "signed"}</Badge>
        ) : (
          <Badge tone={isAccepted ? "warn" : "bad"}>incomplete{isAccepted ? "" : ", not accepted"}</Badge>
        )}{" "}
        The chain of <Name of={chain.subject} />: {chainCounts(chain)}. Check that this is the entry that you
        asked about. {hasPayload && "The payload that you gave is that entry's. "}
        {!isAccepted &&
          "A prover could leave out any cause this way. Ask for evidence of the unproven causes, or choose “Accept an incomplete chain”."}
      </p>
      <Conclusions {...chainInWords(chain)} />
    </div>
  );
}

export function ChainMembers({ chain }: { readonly chain: ProvenChain }): JSX.Element {
  return (
    <>
      <Members title="Unproven causes" items={chain.unproven}>
        {(cause) => (
          <p>
            <Name of={cause} /> The prover says: {claimInWords(cause.claim)}.
          </p>
        )}
      </Members>
      <Members title="Entries" items={chain.entries}>
        {(entry) => <ProvenEntry entry={entry} />}
      </Members>
      <Members title="Erased causes" items={chain.erased}>
        {(cause) => (
          <p>
            <Name of={cause} /> Entry {count(cause.recordSequence)} records an erasure that covers it, at{" "}
            <Time ns={cause.erasedAtNs} /> by <Text of={cause.by} />
            {cause.reason !== "" && <Text of={`: ${cause.reason}`} />}
          </p>
        )}
      </Members>
      <Members title="Contexts" items={chain.contexts}>
        {(context) => (
          <details>
            <summary>
              <Text of={context.subject.record.contextId} />, generation {count(context.generation)}
            </summary>
            <dl class="facts">
              <SignatureFacts of={context} />
            </dl>
          </details>
        )}
      </Members>
    </>
  );
}

function Members<Item>({
  title,
  items,
  children: draw,
}: {
  readonly title: string;
  readonly items: readonly Item[];
  readonly children: (item: Item) => JSX.Element;
}): JSX.Element | null {
  const [shown, setShown] = useState(pageItems);
  return items.length === 0 ? null : (
    <section class="card page">
      <h2>{title}</h2>
      <ol class="members" aria-label={title}>
        {items.slice(0, shown).map((item) => (
          <li>{draw(item)}</li>
        ))}
      </ol>
      {items.length > shown && (
        <p>
          <button type="button" onClick={() => setShown(shown + pageItems)}>
            Show more ({count(items.length - shown)} left)
          </button>
        </p>
      )}
    </section>
  );
}

function ProvenEntry({ entry }: { readonly entry: ChainEntry }): JSX.Element {
  const { payload, causes, key, appendedAtNs } = entry;
  const metadata = shownMetadata(entry.metadata);
  return (
    <>
      <p class="heading">
        <Name of={entry} />
        <code>
          <Text of={key} />
        </code>
        <span class="muted">
          <Time ns={appendedAtNs} />
        </span>
      </p>
      <pre>
        <Text of={beginningOf(payload)} />
      </pre>
      {causes.length > 0 && (
        <p>
          <span class="muted">Caused by</span>{" "}
          {causes.map((cause, at) => (
            <>
              {at > 0 && ", "}
              <Text of={referenceText(cause)} />
            </>
          ))}
        </p>
      )}
      <details>
        <summary>Details</summary>
        <dl class="facts">
          <EntryFacts of={{ ...entry, metadata }} />
          <Fact name="Payload">
            <button type="button" onClick={() => save(referenceText(entry), new Blob([payload.slice()]))}>
              Save {size(payload.length)}
            </button>
          </Fact>
        </dl>
      </details>
    </>
  );
}

function beginningOf(payload: Uint8Array): string {
  try {
    const text = decodeUtf8(payload);
    return text.length <= payloadShownMax
      ? text
      : `${text.slice(0, payloadShownMax).toWellFormed()}… (${size(payload.length)} in all: save it under Details)`;
  } catch {
    return `(${size(payload.length)} that are not text: save them under Details)`;
  }
}

function Name({ of }: { readonly of: EntryReference }): JSX.Element {
  return (
    <strong>
      <Text of={referenceText(of)} />
    </strong>
  );
}
