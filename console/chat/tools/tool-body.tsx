/**
 * The contents of an unfolded tool call.
 *
 * @module
 */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { ToolCall, ToolResult } from "../../../src/readers/message.ts";
import { partOf } from "../../../src/core/json-view.ts";
import { Fold, Paged, PlainText } from "../../payload/bounded.tsx";
import { Badge, Text } from "../../shell/parts.tsx";
import { ToolSides, Value } from "../../conversation/value.tsx";
import type { DiffLine } from "./diff.ts";
import { type CallReading, readOutput, type Task } from "./reading.ts";

interface Props {
  readonly call: ToolCall | undefined;
  readonly reading: CallReading | undefined;
  readonly result: ToolResult | undefined;
}

const linesStep = 200;
const lineLengthMax = 1000;
const lineTags = { added: "ins", removed: "del", kept: "span", heading: "b" } as const;
const terminalColours = new RegExp(String.raw`${"\u001b"}\[[\d;]*m`, "g");

export function ToolBody({ call, reading, result }: Props): JSX.Element {
  const stored = <ToolSides call={call} result={result} isOpen />;
  if (reading === undefined || reading.kind === "other") return stored;
  return (
    <>
      {reading.kind === "edit" && <Diff lines={reading.lines} />}
      {reading.kind === "plan" && <Plan tasks={reading.tasks} />}
      {reading.kind === "command" && (
        <div class="tool-command">
          <PlainText of={reading.command} />
        </div>
      )}
      {result && (reading.kind !== "plan" || result.isError) && <Printed of={result} />}
      <div class="other">
        <Fold head="As it is stored">{stored}</Fold>
      </div>
    </>
  );
}

function Diff({ lines }: { readonly lines: readonly DiffLine[] }): JSX.Element {
  const drawn = ({ kind, text }: DiffLine): JSX.Element => {
    const Tag = lineTags[kind];
    const line = text.length > lineLengthMax ? `${partOf(text, 0, lineLengthMax)}…` : text;
    return (
      <Tag>
        <Text of={line.replace(/\r$/, "")} />
      </Tag>
    );
  };
  return (
    <Paged
      of={lines}
      step={linesStep}
      show={(from, to) => [<div class="diff">{lines.slice(from, to).map(drawn)}</div>, lines.length]}
    />
  );
}

function Plan({ tasks }: { readonly tasks: readonly Task[] }): JSX.Element {
  return (
    <ol class="tool-plan">
      {tasks.map(({ text, status }) => (
        <li>
          <Text of={text} />{" "}
          <Badge tone={status === "completed" ? "good" : "plain"}>
            <Text of={status} />
          </Badge>
        </li>
      ))}
    </ol>
  );
}

function Printed({ of: { value } }: { readonly of: ToolResult }): JSX.Element {
  return useMemo(() => {
    const output = readOutput(value);
    const text = output?.text.replaceAll(terminalColours, "").trimEnd();
    return (
      <div class="tool-output">
        {text === undefined ? <Value of={value} isOpen /> : <PlainText of={text} />}
        {text === "" && <p class="muted">no output</p>}
        {output?.exitCode && (
          <p class="muted">
            exit code <Text of={output.exitCode} />
          </p>
        )}
      </div>
    );
  }, [value]);
}
