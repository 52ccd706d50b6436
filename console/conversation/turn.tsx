/**
 * One message of a span or a payload, with the results of its tool calls.
 *
 * @module
 */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { writesMarkdown } from "../markdown/by-model.ts";
import { hasMarkdown, Markdown } from "../markdown/markdown.tsx";
import { Fold, Paged, PlainText } from "../payload/bounded.tsx";
import { finishExplanation, finishLabel } from "../../src/core/finish-text.ts";
import { shortened } from "../../src/core/json-view.ts";
import { Branch } from "../payload/tree.tsx";
import { count } from "../shell/format.ts";
import { Badge, Duration, Text, Time } from "../shell/parts.tsx";
import { Attached } from "./attachment.tsx";
import type { Message, Part, ToolCall, ToolResult } from "../../src/readers/message.ts";
import type { Turn } from "../../src/readers/turns.ts";
import { ToolSides } from "./value.tsx";

const partsStep = 30;
/** Longer instructions begin folded. */
const openSystemLengthMax = 600;

export function TurnView({ of: { message, parts, answers } }: { readonly of: Turn }): JSX.Element {
  const { role, model, tokens, timeNs, durationMs, finish } = message;
  const [isSource, setSource] = useState(false);
  const shown = (part: Part): JSX.Element => {
    if (part.kind === "result") return <Tool result={part} />;
    if (part.kind !== "call") return <Content of={part} role={role} foldsInstructions isSource={isSource} />;
    return <Tool call={part} result={answers.get(part)?.result} />;
  };
  return (
    <div class={role === "user" ? "message asks" : "message"}>
      <div class="message-head">
        <b>
          <Text of={shortened(role)} />
        </b>
        <FinishMark of={finish} />
        {timeNs !== undefined && <Time ns={timeNs} />}
        {model && <Text of={shortened(model)} />}
        {tokens && <span>{tokensText(tokens.input, tokens.output)}</span>}
        {durationMs !== undefined && <Duration ms={durationMs} />}
        <span class="source">
          {isFormatted(message) && (
            <button type="button" aria-pressed={isSource} onClick={() => setSource(!isSource)}>
              Source
            </button>
          )}
        </span>
      </div>
      <Parts of={parts} finish={finish} shown={shown} />
    </div>
  );
}

/** Marks an answer that is cut, filtered, refused or empty. */
export function FinishMark({ of: finish }: { readonly of: string | undefined }): JSX.Element | null {
  const label = finishLabel(finish);
  return label === undefined ? null : (
    <span class="badge warn" title={finishExplanation(finish)}>
      {label}
    </span>
  );
}

export function Parts({
  of: parts,
  finish,
  shown,
}: {
  readonly of: readonly Part[];
  readonly finish: string | undefined;
  readonly shown: (part: Part) => JSX.Element;
}): JSX.Element {
  if (parts.length === 0) return <p class="remark">{finishExplanation(finish) ?? "The message is empty."}</p>;
  return (
    <Paged
      of={shown}
      step={partsStep}
      show={(from, to) => [<div class="message-parts">{parts.slice(from, to).map(shown)}</div>, parts.length]}
    />
  );
}

export function isFormatted({ role, parts }: Message): boolean {
  const isMarked = (part: Part): boolean =>
    (part.kind === "text" || part.kind === "reasoning") && hasMarkdown(part.text);
  return writesMarkdown(role) && parts.some(isMarked);
}

export function tokensText(input: number, output: number): string {
  return `${count(input)} tokens in, ${count(output)} out`;
}

interface ContentProps {
  readonly of: Exclude<Part, ToolCall | ToolResult>;
  readonly role: string;
  /** Folds a long text of the role `system`. */
  readonly foldsInstructions?: boolean;
  readonly isSource: boolean;
}

export function Content({ of: part, role, foldsInstructions, isSource }: ContentProps): JSX.Element {
  if (part.kind === "file") return <Attached of={part} />;
  if (part.kind === "data") return <Branch name={shortened(part.label)} of={part.value} />;
  if (part.kind === "notice")
    return (
      <div class={part.isError ? "notice bad" : "notice plain"}>
        <PlainText of={part.text} />
      </div>
    );
  const { kind, text } = part;
  const Prose = writesMarkdown(role) && !isSource ? Markdown : PlainText;
  const prose = (
    <div class="prose">
      <Prose of={text} />
    </div>
  );
  const isFolded = foldsInstructions && role === "system" && text.length > openSystemLengthMax;
  if (kind === "text" && !isFolded) return prose;
  const head = (
    <>
      <b>{kind === "text" ? "Instructions" : "Reasoning"}</b> <Text of={shortened(text)} />
    </>
  );
  return (
    <div class="other">
      <Fold head={head}>{prose}</Fold>
    </div>
  );
}

interface ToolProps {
  readonly call?: ToolCall;
  readonly result: ToolResult | undefined;
}

function Tool({ call, result }: ToolProps): JSX.Element {
  return (
    <div class={result?.isError ? "tool-use has-failed" : "tool-use"}>
      <div class="message-head">
        <span>
          {call ? "Calls " : "Result of "}
          <b class="json-name">
            <Text of={shortened(call?.name || result?.name || "a tool")} />
          </b>
        </span>
        {result?.isError && <Badge tone="bad">failed</Badge>}
        {result?.isRejected && <Badge tone="warn">rejected</Badge>}
        {!result && <span>no result here</span>}
      </div>
      <ToolSides call={call} result={result} />
    </div>
  );
}
