import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { ProvenEvidence } from "../../src/client/evidence.ts";
import { hex } from "../../src/core/hex.ts";
import { inWords } from "../../src/core/tlog/in-words.ts";
import { EntryFacts, Fact } from "../proof/facts.tsx";
import { noWebCrypto } from "../proof/trusted-key.tsx";
import { useDownload } from "../shell/download.tsx";
import { count, size } from "../shell/format.ts";
import { useLoaded } from "../shell/loading.ts";
import { Badge, Heading, Problem, Text } from "../shell/parts.tsx";
import { isSavedCopy, pageLink } from "../shell/router.ts";
import { ChoiceFields } from "./choices.tsx";
import { Conclusions, SignatureFacts } from "./findings.tsx";
import { ChainMembers, ChainSummary } from "./proven-chain.tsx";
import { ConversationRecord, ConversationSummary } from "./proven-conversation.tsx";
import { type Choices, type Given, type Part, type Verdict, verdictOf } from "./verdict.ts";

export function VerifyPage(): JSX.Element {
  const { linkTo, outcome: savingOutcome } = useDownload();
  const [given, setGiven] = useState<Given>({});
  const [choices, setChoices] = useState<Choices>({});
  const clear = (): void => {
    setGiven({});
    setChoices({});
  };
  const give = (part: Part, value: Blob | string): void =>
    setGiven((before) => ({ ...before, [part]: value }));
  const { value: verdict, problem } = useLoaded<Verdict | undefined>(
    () => verdictOf(given, choices),
    [given, choices],
  );
  useLayoutEffect(() => takeDrops(give), []);
  const shared = { given, give };
  return (
    <>
      <Heading title="Verify evidence">
        <button type="button" class="at-end" onClick={clear}>
          Clear
        </button>
      </Heading>
      <Problem text={problem} />
      <div role="status">
        {verdict?.kind === "match" && <Proven evidence={verdict} hasPayload={Boolean(given.payload)} />}
        {verdict?.kind === "chain" && <ChainSummary verdict={verdict} hasPayload={Boolean(given.payload)} />}
        {verdict?.kind === "conversation" && <ConversationSummary verdict={verdict} />}
        {verdict?.kind === "refused" && (
          <p class="card">
            <Badge tone="bad">not accepted</Badge> The check fails: <Text of={verdict.message} />.
          </p>
        )}
        {given.evidence && given.key && !verdict && !problem && <p class="muted">Checking…</p>}
        {verdict?.kind === "mismatch" && (
          <p class="card">
            <Badge tone="bad">does not match</Badge> Nothing is proven: <Text of={verdict.message} />.
          </p>
        )}
        {!given.evidence !== !given.key && !problem && (
          <p class="muted">Now add the {given.key ? "evidence" : "key or policy"}.</p>
        )}
      </div>
      <p>
        Drop, choose or paste evidence, and a key or a policy that names witnesses. They are checked in this
        page, and sent nowhere.{" "}
        {!isSavedCopy && (
          <>
            <a {...linkTo({ name: "converge-ledger-verify.html", url: pageLink("verify") })}>
              Save this page
            </a>{" "}
            to verify without a server.
          </>
        )}
      </p>
      <div>{savingOutcome}</div>
      <Problem text={noWebCrypto && `Signatures cannot be checked: ${noWebCrypto}, or use a saved copy.`} />
      <div class="beside">
        <Field
          {...shared}
          part="evidence"
          label="Evidence"
          hint="A conversation (.html), an entry (.tlog-proof) or a .chain file"
        />
        <Field
          {...shared}
          part="key"
          label="Verifier key or policy"
          hint="The “key for verifiers” from the operator, or a policy"
        />
      </div>
      <details>
        <summary>Compare a payload {given.payload && <Badge tone="plain">in use</Badge>}</summary>
        <div class="beside">
          {" "}
          <Field
            {...shared}
            part="payload"
            label="Payload (optional)"
            hint="For an entry: its content, compared byte for byte"
          />
        </div>
      </details>
      <details>
        <summary>
          Special cases {Object.values(choices).some(Boolean) && <Badge tone="plain">in use</Badge>}
        </summary>
        <ChoiceFields
          choices={choices}
          choose={(change) => setChoices((before) => ({ ...before, ...change }))}
        />
      </details>
      {verdict?.kind === "chain" && <ChainMembers chain={verdict.chain} />}
      {verdict?.kind === "conversation" && <ConversationRecord verdict={verdict} />}
    </>
  );
}

type Give = (part: Part, value: Blob | string) => void;

/** One file belongs to the field that it is dropped on; others are told apart by their names. Returns how to stop. */
function takeDrops(give: Give): () => void {
  const stop = new AbortController();
  const take = (event: DragEvent): void => {
    if (!event.dataTransfer?.types.includes("Files")) return;
    event.preventDefault();
    const { files } = event.dataTransfer;
    const field = files.length === 1 ? (event.target as Element).closest("section[id]") : null;
    for (const file of files) {
      const other = /\.v?key\b|(?:^|[.-])policy$/.test(file.name) ? "key" : "payload";
      give(
        (field?.id as Part | undefined) ??
          (/\.tlog-proof|\.chain(?: \(\d+\))?$|\.html?$/.test(file.name) ? "evidence" : other),
        file,
      );
    }
  };
  for (const type of ["dragover", "drop"] as const) addEventListener(type, take, { signal: stop.signal });
  return () => stop.abort();
}

interface FieldProps {
  readonly part: Part;
  readonly label: string;
  readonly hint: string;
  readonly given: Given;
  readonly give: Give;
}

function Field({ part, label, hint, given, give }: FieldProps): JSX.Element {
  const value = given[part];
  const input = useRef<HTMLInputElement>(null);
  // The control names the file that counts: also a dropped one, and none after a paste.
  useLayoutEffect(() => {
    const chosen = new DataTransfer();
    if (value instanceof File) chosen.items.add(value);
    if (input.current !== null) input.current.files = chosen.files;
  }, [value]);
  return (
    <section class="card page" id={part}>
      <label>
        {label}
        <textarea
          rows={3}
          spellcheck={false}
          placeholder={value ? "Read from the file below" : hint}
          value={typeof value === "string" ? value : ""}
          onInput={({ currentTarget }) => give(part, currentTarget.value)}
        />
      </label>
      <input
        ref={input}
        type="file"
        aria-label={`File of the ${part}`}
        onChange={({ currentTarget }) => give(part, currentTarget.files?.[0] ?? "")}
        // Choosing the same file again counts as cancelling, although its contents may have changed.
        onCancel={({ currentTarget }) => give(part, currentTarget.files?.[0] ?? value ?? "")}
      />
    </section>
  );
}

function Proven({
  evidence,
  hasPayload,
}: {
  readonly evidence: ProvenEvidence;
  readonly hasPayload: boolean;
}): JSX.Element {
  const { subject, cosigners = [] } = evidence;
  const { kind, record } = subject;
  return (
    <div class="card page">
      <p>
        <Badge tone="good">{cosigners.length > 0 ? "cosigned" : "signed"}</Badge> The owner of this key has
        signed a history in which the context{" "}
        <strong>
          <Text of={record.contextId} />
        </strong>{" "}
        has{" "}
        {kind === "entry"
          ? `this entry as number ${count(record.sequence)}.`
          : `this root up to entry ${count(record.size)}.`}{" "}
        {kind === "entry" &&
          (hasPayload ? "The payload that you gave is the entry's." : "No payload was compared.")}
      </p>
      <Conclusions {...inWords(evidence, kind === "entry")} />
      <dl class="facts">
        {kind === "entry" ? (
          <>
            <EntryFacts of={record} />
            <Fact name="Payload" text={`${size(record.payloadBytes)}, SHA-256 ${hex(record.payloadHash)}`} />
          </>
        ) : (
          <Fact name="Root" text={hex(record.root)} />
        )}
        <SignatureFacts of={evidence} />
      </dl>
    </div>
  );
}
