import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { finishLabel } from "../../src/core/finish-text.ts";
import { decodeUtf8, encodeUtf8 } from "../../src/core/utf8.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { jsonOf } from "../../src/readers/message.ts";
import { Messages } from "../conversation/messages.tsx";
import { FinishMark } from "../conversation/turn.tsx";
import { Fold, LongText } from "../payload/bounded.tsx";
import { unquoted } from "../payload/json.ts";
import { SpanEvents } from "../payload/span-events.tsx";
import { duration, eventsIn } from "../payload/spans.ts";
import { Tree } from "../payload/tree.tsx";
import { ProofBadge, useProofs } from "../proof/proofs.tsx";
import { count } from "../shell/format.ts";
import { Badge, Text, Time } from "../shell/parts.tsx";
import { conversationLink, entryLink, whyLink } from "../shell/router.ts";
import { tracePrefixOf } from "./links.ts";
import { Logs } from "./entry-lists.tsx";
import { recordOf, type TraceLog, type TraceSpan } from "./records.ts";
import { contentsOf, type Side } from "../../src/readers/formats/otel/span-contents.ts";

interface DetailProps {
  readonly contextId: string;
  readonly span: TraceSpan;
  /** Of the whole trace. */
  readonly logs: readonly TraceLog[];
}

const earlierShownMax = 1;
const openEventsMax = 5;

export function SpanDetail({ contextId, span, logs }: DetailProps): JSX.Element {
  const own = logs.filter(({ spanId }) => spanId === span.id);
  const { attributes, contents } = useMemo(() => {
    const record = recordOf(span.json);
    const events = own.map(({ entry }) => recordOf(entry.payload));
    return { attributes: record.attributes, contents: contentsOf(record, events) };
  }, [span, own.length]);
  const { input, output, failures } = contents;
  const isTool = span.kind === "tool";
  const hasContents = [input, output].some(
    ({ messages, value }) => messages.length > 0 || value !== undefined,
  );
  // A model's input is long, and would push its output out of sight.
  const isOutputFirst = span.kind === "llm";
  const inputSection = <Contents title={isTool ? "Arguments" : "Input"} of={input} />;
  const attributeCount = Object.keys(attributes).length;
  const tree = useMemo(() => <Tree of={jsonOf(attributes)} />, [attributes]);
  return (
    <>
      <div class="heading">
        <h2>
          <Text of={span.name} />
        </h2>
        {span.isError && <Badge tone="bad">failed</Badge>}
        <FinishMark of={[contents.finish, span.facts.finish].find(finishLabel)} />
        <EntrySource contextId={contextId} entry={span.entry} />
      </div>
      <Facts span={span} />
      {failures.map(({ message, stack }) => (
        <div class="problem span-failure">
          <Written of={message} />
          {stack && (
            <Fold head="Stack trace">
              <Written of={stack} />
            </Fold>
          )}
        </div>
      ))}
      {!isOutputFirst && inputSection}
      <Contents title={isTool ? "Result" : "Output"} of={output} />
      {isOutputFirst && inputSection}
      {!hasContents && (span.kind === "llm" || isTool) && (
        <p class="muted">
          This span has no input or output. Many instrumentations record them only when told to.
        </p>
      )}
      {own.length > 0 && (
        <section>
          <h3>Logs of this span</h3>
          <Logs contextId={contextId} logs={own} />
        </section>
      )}
      <Events span={span} areFolded={hasContents} />
      {attributeCount > 0 &&
        (hasContents ? (
          <Fold head={`All attributes (${count(attributeCount)})`}>{tree}</Fold>
        ) : (
          <section>
            <h3>Attributes</h3>
            {tree}
          </section>
        ))}
      <Fold head="As stored, with resource">
        <Tree of={span.json} />
      </Fold>
    </>
  );
}

export function EntrySource({
  contextId,
  entry,
}: {
  readonly contextId: string;
  readonly entry: Entry;
}): JSX.Element {
  const proofOf = useProofs(contextId, [entry]);
  return (
    <span class="span-source">
      <a href={entryLink(contextId, entry.sequence)}>Entry {`${entry.sequence}`} and evidence</a> ·{" "}
      {tracePrefixOf(contextId) !== undefined && (
        <>
          <a href={conversationLink(contextId, entry.sequence)}>In the conversation</a> ·{" "}
        </>
      )}
      <a href={whyLink(contextId, entry.sequence)}>Why</a> <ProofBadge state={proofOf(entry)} />
    </span>
  );
}

/** The input and the output may have been read from events, which then need not be open too. */
function Events({
  span,
  areFolded,
}: {
  readonly span: TraceSpan;
  readonly areFolded: boolean;
}): JSX.Element | null {
  const events = useMemo(() => eventsIn(span), [span]);
  if (events === undefined) return null;
  const opens = !areFolded && events.count <= openEventsMax;
  return (
    <section aria-label="Events">
      <h3>Events ({count(events.count)})</h3>
      <SpanEvents of={events.list} startNs={span.start} opens={opens} />
    </section>
  );
}

function Facts({ span }: { readonly span: TraceSpan }): JSX.Element {
  const { inputTokens, outputTokens, totalTokens } = span;
  const sides = [
    ...(inputTokens === undefined ? [] : [`${count(inputTokens)} in`]),
    ...(outputTokens === undefined ? [] : [`${count(outputTokens)} out`]),
  ].join(", ");
  const facts = {
    Duration: duration(span.length),
    Model: span.model,
    Tokens: totalTokens === undefined ? "" : `${count(totalTokens)}${sides && ` (${sides})`}`,
    Tool: span.tool,
    Service: span.service,
  };
  return (
    <dl class="span-facts">
      <div>
        <dt>Start</dt>
        <dd>
          <Time ns={span.start} />
        </dd>
      </div>
      {Object.entries(facts).map(
        ([name, value]) =>
          value && (
            <div>
              <dt>{name}</dt>
              <dd>
                <Text of={value} />
              </dd>
            </div>
          ),
      )}
    </dl>
  );
}

function Contents({ title, of }: { readonly title: string; readonly of: Side }): JSX.Element | null {
  return useMemo(() => {
    const { messages, value } = of;
    if (messages.length === 0 && value === undefined) return null;
    // Each call repeats the conversation so far.
    const turn = messages.findLastIndex(({ role }) => role === "user");
    const earlier = messages.slice(0, turn > earlierShownMax ? turn : 0);
    return (
      <section aria-label={title}>
        <h3>{title}</h3>
        {earlier.length > 0 && (
          <Fold head={`${count(earlier.length)} earlier messages`}>
            <Messages of={earlier} />
          </Fold>
        )}
        {messages.length > 0 ? (
          <Messages of={messages.slice(earlier.length)} />
        ) : (
          <div class="span-value">
            <Tree of={unquoted(jsonOf(value))} />
          </div>
        )}
      </section>
    );
  }, [of]);
}

function Written({ of }: { readonly of: string }): JSX.Element {
  return useMemo(() => <LongText of={encodeUtf8(of.toWellFormed())} read={decodeUtf8} />, [of]);
}
