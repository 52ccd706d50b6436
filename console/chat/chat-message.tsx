/**
 * One message on the page of its conversation, with its tool calls and its feedback.
 *
 * @module
 */

import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import type { ViewMessage } from "../../src/answers/transcript/view-items.ts";
import { type Part, type ToolCall, toolDurationOf } from "../../src/readers/message.ts";
import { isFailure, messagesOfTurn, type Turn, turnOf } from "../../src/readers/turns.ts";
import { finishLabel } from "../../src/core/finish-text.ts";
import { shortened } from "../../src/core/json-view.ts";
import type { Row } from "../context/rows.ts";
import { Content, FinishMark, isFormatted, Parts, tokensText } from "../conversation/turn.tsx";
import { Fold } from "../payload/bounded.tsx";
import { counted } from "../shell/format.ts";
import { Money } from "../shell/money.tsx";
import { Badge, Duration, type Parent, Text, Time } from "../shell/parts.tsx";
import { showsNumbers } from "../shell/preferences.ts";
import { type MessageFeedback, useFeedbackParts } from "./feedback.tsx";
import { Approval } from "./tools/approval.tsx";
import type { CallState } from "./tools/call-states.ts";
import { ToolLine } from "./tools/tool-line.tsx";

interface Props extends Parent {
  readonly of: Turn;
  /** Returns the links and the proof state of the entry that a message came from. */
  readonly source: (message: ViewMessage) => ComponentChildren;
  readonly isMarked?: boolean;
  readonly isCause?: boolean;
  readonly opensCalls: boolean;
  readonly callStates?: ReadonlyMap<ToolCall, CallState>;
  readonly pauses?: Row["pauses"];
  readonly why?: { readonly isAsked: boolean; readonly toggle: () => void };
  readonly input?: { readonly isAsked: boolean; readonly toggle: () => void } | undefined;
  /** True if the input that is shown lacks this message. */
  readonly isUnsent?: boolean;
  readonly feedback?: MessageFeedback;
}

const droppedLabels = { removed: "removed from the history", branch: "on an abandoned branch" } as const;
const historyLabels = { turn: "only in a history", example: "an example" } as const;

export function ChatMessage(props: Props): JSX.Element {
  const { of: turn, source, isMarked = false, isCause, opensCalls, callStates, children } = props;
  const { why, input, isUnsent, pauses } = props;
  const { parts, answers } = turn;
  const message = turn.message as ViewMessage;
  const { role, dropped, fromHistory } = message;
  const wordings = messagesOfTurn(turn).flatMap(({ earlier = [] }) => earlier);
  const [isSource, setSource] = useState(false);
  const feedback = useFeedbackParts(props.feedback);
  const shown = (part: Part): JSX.Element => {
    if (part.kind === "result") return <ToolLine result={part} durationMs={undefined} opens={opensCalls} />;
    if (part.kind !== "call") return <Content of={part} role={role} isSource={isSource} />;
    const [answer, paused] = [answers.get(part), pauses?.get(part)];
    return (
      <ToolLine
        call={part}
        result={answer?.result}
        state={callStates?.get(part)}
        lastPause={paused?.at(-1)?.notice.pause}
        durationMs={answer && toolDurationOf(answer.message, answer.result)}
        opens={opensCalls}
        source={
          answer && answer.message.sequence !== message.sequence && source(answer.message as ViewMessage)
        }
      >
        {paused && <Approval of={paused} source={(each) => source(each as ViewMessage)} />}
      </ToolLine>
    );
  };
  const classes = [
    "message",
    role === "user" && "asks",
    role === "assistant" && parts.at(-1)?.kind === "text" && "answers",
    dropped && "dropped",
    isCause && "is-cause",
    isUnsent && "is-unsent",
    input?.isAsked && "is-asked",
    (finishLabel(message.finish) !== undefined || hasFailure(turn)) && "is-notable",
  ];
  return (
    <div
      class={classes.filter(Boolean).join(" ")}
      aria-current={isMarked}
      tabIndex={isMarked ? -1 : undefined}
    >
      <div class="message-head">
        <b>
          <Text of={shortened(role)} />
        </b>
        {isCause && <Badge tone="warn">cause</Badge>}
        {isUnsent && <Badge tone="warn">not sent</Badge>}
        {dropped && <Badge tone="warn">{droppedLabels[dropped]}</Badge>}
        {fromHistory && <Badge tone="warn">{historyLabels[fromHistory]}</Badge>}
        {wordings.length > 0 && <Badge tone="warn">rewritten</Badge>}
        <FinishMark of={message.finish} />
        <CallFacts of={message} />
        <span class="source">
          {isFormatted(message) && (
            <button type="button" class="quiet" aria-pressed={isSource} onClick={() => setSource(!isSource)}>
              Source
            </button>
          )}
          {input && (
            <button
              type="button"
              class="quiet input-button"
              aria-haspopup="dialog"
              aria-expanded={input.isAsked}
              onClick={input.toggle}
            >
              Input
            </button>
          )}
          {showsNumbers.value && message.messageId && <Text of={`id ${shortened(message.messageId)}`} />}
          {source(message)}
          {why && (
            <button type="button" class="quiet" aria-pressed={why.isAsked} onClick={why.toggle}>
              Why
            </button>
          )}
          {feedback.buttons}
        </span>
      </div>
      <Parts of={parts} finish={message.finish} shown={shown} />
      {wordings.map((wording) => (
        <div class="other" key={wording.sequence}>
          <Fold head={<b>Earlier wording</b>}>
            <ChatMessage of={turnOf(wording)} source={source} opensCalls />
          </Fold>
        </div>
      ))}
      {children}
      {feedback.below}
    </div>
  );
}

function hasFailure({ parts, answers }: Turn): boolean {
  return parts.some(isFailure) || answers.values().some(({ result }) => result.isError);
}

function CallFacts({ of }: { readonly of: ViewMessage }): JSX.Element {
  const { role, model, tokens, timeNs, durationMs, spend } = of;
  return (
    <span class="call-facts">
      {/* The question of its turn has the date. */}
      {timeNs !== undefined && <Time ns={timeNs} withoutDate={role !== "user"} />}
      {model && <Text of={shortened(model)} />}
      {durationMs !== undefined && <Duration ms={durationMs} />}
      {tokens && (
        <span title={tokensText(tokens.input, tokens.output)}>
          {counted(tokens.input + tokens.output, "token")}
        </span>
      )}
      {spend?.total !== undefined && <Money of={spend} />}
    </span>
  );
}
