/**
 * One message, with the results of its tool calls.
 *
 * @module
 */

import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import { hasMarkdown, Markdown } from "../markdown/markdown.tsx";
import { Fold, Paged, PlainText } from "../payload/bounded.tsx";
import { shortened } from "../../src/core/json-view.ts";
import { Branch } from "../payload/tree.tsx";
import { count } from "../shell/format.ts";
import { Badge, Text, Time } from "../shell/parts.tsx";
import { Attached } from "./attachment.tsx";
import type { Message, Part, ToolCall, ToolResult } from "../../src/conversations/message.ts";
import { messagesOfTurn, type Turn, turnOf } from "../../src/conversations/turns.ts";
import { Value } from "./value.tsx";

/** Returns the links and the proof state of the entry that a message came from. */
export type Aside = (message: Message) => ComponentChildren;

interface TurnProps {
  readonly of: Turn;
  readonly aside?: Aside | undefined;
  readonly isMarked?: boolean;
}

const partsStep = 30;
/** Longer instructions begin folded. */
const openSystemLengthMax = 600;
const droppedLabels = { removed: "removed from the history", branch: "on an abandoned branch" } as const;

export function TurnView({ of: turn, aside, isMarked = false }: TurnProps): JSX.Element {
  const { message, parts, answers } = turn;
  const { role, model, tokens, timeNs, durationMs, dropped, isSideCall } = message;
  const wordings = messagesOfTurn(turn).flatMap(({ earlier = [] }) => earlier);
  const [isSource, setSource] = useState(false);
  const shown = (part: Part): JSX.Element => {
    if (part.kind === "result") return <Tool result={part} />;
    if (part.kind !== "call") return <Content of={part} role={role} isSource={isSource} />;
    const answer = answers.get(part);
    const source = answer && answer.message.sequence !== message.sequence && aside?.(answer.message);
    return <Tool call={part} result={answer?.result} source={source} />;
  };
  return (
    <div
      class={`message${role === "user" ? " asks" : ""}${dropped ? " dropped" : ""}`}
      aria-current={isMarked}
      tabIndex={isMarked ? -1 : undefined}
    >
      <div class="message-head">
        <b>
          <Text of={shortened(role)} />
        </b>
        {dropped && <Badge tone="warn">{droppedLabels[dropped]}</Badge>}
        {wordings.length > 0 && <Badge tone="warn">rewritten</Badge>}
        {isSideCall && <span>side call</span>}
        {timeNs !== undefined && <Time ns={timeNs} />}
        {model && <Text of={shortened(model)} />}
        {tokens && <span>{tokensText(tokens.input, tokens.output)}</span>}
        {durationMs !== undefined && <span>{count(Math.round(durationMs))} ms</span>}
        <span class="source">
          {parts.some(
            (part) => (part.kind === "text" || part.kind === "reasoning") && hasMarkdown(part.text),
          ) && (
            <button type="button" aria-pressed={isSource} onClick={() => setSource(!isSource)}>
              Source
            </button>
          )}
          {aside?.(message)}
        </span>
      </div>
      {parts.length === 0 && <p class="remark">The message is empty.</p>}
      <Paged
        of={shown}
        step={partsStep}
        show={(from, to) => [
          <div class="message-parts">{parts.slice(from, to).map(shown)}</div>,
          parts.length,
        ]}
      />
      {wordings.map((wording) => (
        <div class="other" key={wording.sequence}>
          <Fold head={<b>Earlier wording</b>}>
            <TurnView of={turnOf(wording)} aside={aside} />
          </Fold>
        </div>
      ))}
    </div>
  );
}

export function tokensText(input: number, output: number): string {
  return `${count(input)} tokens in, ${count(output)} out`;
}

interface ContentProps {
  readonly of: Exclude<Part, ToolCall | ToolResult>;
  readonly role: string;
  readonly isSource: boolean;
}

function Content({ of: part, role, isSource }: ContentProps): JSX.Element {
  if (part.kind === "file") return <Attached of={part} />;
  if (part.kind === "data") return <Branch name={shortened(part.label)} of={part.value} />;
  if (part.kind === "notice")
    return (
      <div class={part.isError ? "notice bad" : "notice plain"}>
        <PlainText of={part.text} />
      </div>
    );
  const { kind, text } = part;
  const prose = <div class="prose">{isSource ? <PlainText of={text} /> : <Markdown of={text} />}</div>;
  if (kind === "text" && (role !== "system" || text.length <= openSystemLengthMax)) return prose;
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
  readonly source?: ComponentChildren;
}

function Tool({ call, result, source }: ToolProps): JSX.Element {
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
        {source && <span class="source">result: {source}</span>}
      </div>
      <div class="tool-sides">
        {call && (
          <div>
            <p class="remark">Arguments</p>
            <Value of={call.arguments} />
          </div>
        )}
        {result && (
          <div>
            {call && <p class="remark">Result</p>}
            <Value of={result.value} />
          </div>
        )}
      </div>
    </div>
  );
}
