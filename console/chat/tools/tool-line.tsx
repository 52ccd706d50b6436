import type { ComponentChildren, JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { ToolCall, ToolResult } from "../../../src/readers/message.ts";
import { shortened } from "../../../src/core/json-view.ts";
import { Fold } from "../../payload/bounded.tsx";
import { count, durationText } from "../../shell/format.ts";
import { Badge, Text } from "../../shell/parts.tsx";
import type { CallState } from "./call-states.ts";
import type { DiffLine } from "./diff.ts";
import { readCall } from "./reading.ts";
import { ToolBody } from "./tool-body.tsx";

interface Props {
  readonly call?: ToolCall;
  readonly result: ToolResult | undefined;
  readonly state?: CallState | undefined;
  readonly durationMs: number | undefined;
  readonly opens: boolean;
  /** The links and the proof of the result. The proof stays in sight while the call is folded. */
  readonly source?: ComponentChildren;
}

/** A tool call as one line, which unfolds. */
export function ToolLine({ call, result, state, durationMs, opens, source }: Props): JSX.Element {
  const reading = useMemo(() => call && readCall(call), [call]);
  const hasFailed = result?.isError === true;
  const isWaiting = state === "waiting";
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
      {hasFailed && <Badge tone="bad">failed</Badge>}
      {result?.isRejected && <Badge tone="warn">rejected</Badge>}
      {isWaiting && <Badge tone="warn">waiting</Badge>}
      {state === "running" && <Badge tone="good">running</Badge>}
      {!result && state === "answered" && <span>result below</span>}
      {!result && state === undefined && <span>no result here</span>}
    </>
  );
  return (
    <div class={`tool-line${hasFailed ? " has-failed" : ""}${isWaiting ? " is-waiting" : ""}`}>
      <Fold head={head} opens={opens || hasFailed || isWaiting}>
        <ToolBody call={call} reading={reading} result={result} />
      </Fold>
      <span class="message-head">{source}</span>
    </div>
  );
}

function changesText(lines: readonly DiffLine[]): string {
  const { added, removed } = Object.groupBy(lines, ({ kind }) => kind);
  return [added && `+${count(added.length)}`, removed && `−${count(removed.length)}`]
    .filter(Boolean)
    .join(" ");
}
