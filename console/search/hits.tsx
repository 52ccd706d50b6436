import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { FoundEntry, SearchHit } from "../../src/client/search.ts";
import { frameworkOf } from "../../src/readers/formats/recognise.ts";
import { parseCauses, parseReference } from "../../src/core/causes.ts";
import { authorMetadataName, causesMetadataName } from "../../src/core/entry.ts";
import type { StepFields } from "../../src/readers/rows/step-field-names.ts";
import { parseQueryText } from "../../src/indexes/search/text/query-text.ts";
import { duration } from "../payload/spans.ts";
import { count } from "../shell/format.ts";
import { useLoaded } from "../shell/loading.ts";
import { Badge, Text, Time } from "../shell/parts.tsx";
import { contextLink, conversationLink, entryLink, whyLink } from "../shell/router.ts";
import { ledger } from "../shell/server.ts";
import { spanFields } from "./fields.ts";
import { markedPieces } from "./marks.ts";

interface HitsProps {
  readonly hits: readonly SearchHit[];
  /** The server has accepted these words. */
  readonly words: string;
}

export function Hits({ hits, words }: HitsProps): JSX.Element {
  const terms = new Set(parseQueryText(words).words);
  return (
    <ol class="hits card flush" aria-label="Hits">
      {hits.map((hit) => (
        <li key={nameOf(hit)}>
          <Hit hit={hit} terms={terms} words={words} />
        </li>
      ))}
    </ol>
  );
}

function nameOf({ context, entry }: SearchHit): string {
  return `${context}@${entry.sequence}`;
}

interface Marking {
  readonly terms: ReadonlySet<string>;
}

function Hit({
  hit,
  terms,
  words,
}: Marking & Pick<HitsProps, "words"> & { readonly hit: SearchHit }): JSX.Element {
  const { context, entry, excerpt, steps = [], before, after } = hit;
  const span = useSpanFields(hit);
  const author = entry.metadata[authorMetadataName];
  const causeCount = parseCauses(entry.metadata[causesMetadataName]).length;
  const step = steps.find((each) => "step.error" in each) ?? steps[0];
  const name = step === undefined ? (span.get("span.name") ?? "") : stepTitle(step);
  // A framework's keys, such as write::1f20, say nothing to a reader.
  const isOfConversation = step !== undefined || frameworkOf(entry) !== undefined;
  const place = isOfConversation
    ? conversationLink(context, entry.sequence, { words })
    : contextLink(context, entry.sequence, span.size > 0 ? {} : { words });
  // The head of other hits shows their context already.
  const conversation = name !== "" || hit.conversation !== context ? hit.conversation : undefined;
  const text = excerpt.startsWith(`${name} · `) ? excerpt.slice(`${name} · `.length) : excerpt;
  // A framework's bookkeeping has no text, and its copies repeat the hit. Spans are stored in order of arrival.
  // The notes beside a note are about other things.
  const neighbour = (nearestFirst: readonly FoundEntry[]): JSX.Element | undefined => {
    const found = nearestFirst.find((other) => other.excerpt !== "" && other.excerpt !== excerpt);
    if (found === undefined || span.size > 0 || entry.key === "note") return undefined;
    return (
      <a class="hit-neighbour" href={contextLink(context, found.entry.sequence)}>
        <Marked text={found.excerpt} terms={terms} />
      </a>
    );
  };
  return (
    <>
      <div class="hit-head">
        <a class="hit-place" href={place}>
          {name === "" ? <Text of={context} /> : <Marked text={name} terms={terms} />}
        </a>
        {(step !== undefined || span.size > 0) && <Facts span={span} step={step} />}
        <Replacement hit={hit} />
        <Time ns={entry.appendedAtNs} />
      </div>
      {neighbour(before.toReversed())}
      <p class="hit-text">
        {text === "" ? <span class="muted">No text</span> : <Marked text={text} terms={terms} />}
      </p>
      {neighbour(after)}
      <div class="hit-foot">
        {span.size > 0 ? (
          <Text of={span.has("span.service") ? `span of ${span.get("span.service")}` : "span"} />
        ) : (
          !isOfConversation && <Text of={entry.key} />
        )}
        {conversation !== undefined && (
          <a class="hit-conversation" href={conversationLink(context, entry.sequence)}>
            Conversation <Text of={conversation} />
          </a>
        )}
        {author !== undefined && <Text of={`by ${author}`} />}
        <span class="hit-links">
          <a href={entryLink(context, entry.sequence)}>Entry {String(entry.sequence)}</a>
          <a class={causeCount > 0 ? "hit-causes" : undefined} href={whyLink(context, entry.sequence)}>
            {causeCount === 0 ? "Why" : `Why: ${causeCount} direct ${causeCount === 1 ? "cause" : "causes"}`}
          </a>
        </span>
      </div>
    </>
  );
}

function Replacement({ hit }: { readonly hit: SearchHit }): JSX.Element | null {
  const current = parseReference(hit.replacedBy ?? "");
  if (current === undefined) return null;
  return (
    <a class="hit-replacement" href={entryLink(current.contextId, BigInt(current.sequence))}>
      <Badge tone="warn">
        <Text of={`${hit.retired === true ? "Retired" : "Replaced"} by ${hit.replacedBy}`} />
      </Badge>
    </a>
  );
}

/** A large entry comes without its payload, so a large span is read once more. */
function useSpanFields(hit: SearchHit): ReadonlyMap<string, string> {
  const { context, entry, shortened } = hit;
  const { value } = useLoaded(
    async (signal) => {
      if (!shortened || entry.key !== "span") return undefined;
      const options = { after: entry.sequence - 1n, limit: 1, signal };
      const [whole] = await Array.fromAsync(ledger.get(context, options));
      return whole && spanFields(whole);
    },
    [hit],
  );
  return useMemo(() => value ?? spanFields(entry), [value, entry]);
}

function stepTitle({ "step.kind": kind, "step.tool": tool, "step.model": model }: StepFields): string {
  if (kind === "user") return "User's message";
  return kind === "run"
    ? "Failed run"
    : (tool ?? model ?? (kind === "tool" ? "Tool call" : "Model's answer"));
}

interface FactsProps {
  readonly span: ReadonlyMap<string, string>;
  readonly step: StepFields | undefined;
}

function Facts({ span, step }: FactsProps): JSX.Element {
  const fact = (name: string): string | undefined => (step ? step[`step.${name}`] : span.get(`span.${name}`));
  const [status, durationMs, tokens] = [fact("status"), span.get("span.duration_ms"), fact("total_tokens")];
  return (
    <>
      <Badge tone={status === "error" ? "bad" : "plain"}>{status}</Badge>
      {durationMs !== undefined && <span>{duration(Number(durationMs) * 1e6)}</span>}
      {tokens !== undefined && <span>{count(Number(tokens))} tokens</span>}
    </>
  );
}

function Marked({ text, terms }: Marking & { readonly text: string }): JSX.Element {
  return (
    <span class="marked">
      {markedPieces(text, terms).map((piece, index) =>
        index % 2 === 0 ? (
          <Text of={piece} />
        ) : (
          <mark>
            <Text of={piece} />
          </mark>
        ),
      )}
    </span>
  );
}
