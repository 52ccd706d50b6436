import type { ComponentChildren, JSX } from "preact";
import { useMemo } from "preact/hooks";
import { denialText, type Notice, type ToolCall, type ToolResult } from "../../../src/readers/message.ts";
import { shortened } from "../../../src/core/json-view.ts";
import { Fold } from "../../payload/bounded.tsx";
import { count, durationText } from "../../shell/format.ts";
import { Badge, type Parent, Text } from "../../shell/parts.tsx";
import type { CallState } from "./call-states.ts";
import type { DiffLine } from "./diff.ts";
import { readCall } from "./reading.ts";
import { ToolBody } from "./tool-body.tsx";

/** Children stand above the arguments. */
interface Props extends Parent {
  readonly call?: ToolCall;
  readonly result: ToolResult | undefined;
  readonly state?: CallState | undefined;
  /** The last request or answer, if the call has waited for a person. */
  readonly lastPause?: Notice["pause"];
  readonly durationMs: number | undefined;
  readonly opens: boolean;
  /** The links and the proof of the result. The proof stays in sight while the call is folded. */
  readonly source?: ComponentChildren;
}

/** A tool call as one line, which unfolds. */
export function ToolLine(props: Props): JSX.Element {
  const { call, result, state, lastPause, durationMs, opens, source, children } = props;
  const reading = useMemo(() => call && readCall(call), [call]);
  const hasFailed = result?.isError === true;
  const isWaiting = state === "waiting" && lastPause?.isAnswer !== true;
  const isRejected = result?.isRejected === true || lastPause?.approval === "rejected";
  const repeatsRejection = lastPause?.approval === "rejected" && result !== undefined && isDenialText(result);
  const head = (
    <>
      <span class="tool-gist">
        {!call && "Result of "}
        <b>
          <Text of={shortened(call?.name || result?.name || "a tool")} />
        </b>
        {reading && (
          <>
            (<Text of={reading.gist} />)
          </>
        )}
      </span>
      {reading?.kind === "edit" && <span> {changesText(reading.lines)}</span>}
      {durationMs !== undefined && <span> · {durationText(durationMs)}</span>}{" "}
      {lastPause?.approval === "approved" && <Badge tone="good">approved</Badge>}
      {hasFailed && <Badge tone="bad">failed</Badge>}
      {isRejected && <Badge tone="warn">rejected</Badge>}
      {isWaiting && <Badge tone="warn">waiting</Badge>}
      {state === "running" && !isRejected && <Badge tone="good">running</Badge>}
      {!result && state === "answered" && <span>result below</span>}
      {!result && state === undefined && !isRejected && (
        <span>{lastPause?.isAnswer === false ? "not answered" : "no result here"}</span>
      )}
    </>
  );
  return (
    <div class={`tool-line${hasFailed ? " has-failed" : ""}${isWaiting ? " is-waiting" : ""}`}>
      <Fold head={head} opens={opens || hasFailed || isWaiting || lastPause !== undefined}>
        {children}
        <ToolBody call={call} reading={reading} result={repeatsRejection ? undefined : result} />
      </Fold>
      <span class="message-head">{source}</span>
    </div>
  );
}

function isDenialText({ isRejected, value }: ToolResult): boolean {
  return isRejected === true && new TextDecoder().decode(value) === JSON.stringify(denialText);
}

function changesText(lines: readonly DiffLine[]): string {
  const { added, removed } = Object.groupBy(lines, ({ kind }) => kind);
  return [added && `${count(added.length)} added`, removed && `${count(removed.length)} removed`]
    .filter(Boolean)
    .join(", ");
}
