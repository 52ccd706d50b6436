import type { JSX } from "preact";
import type { ConversationSummary } from "../../src/client/conversations.ts";
import { roughDuration } from "../../src/core/time-text.ts";
import { count } from "../shell/format.ts";
import { Badge, Table, Text, Time } from "../shell/parts.tsx";
import { contextLink, conversationsLink } from "../shell/router.ts";
import { sourceNames } from "./source-names.ts";

interface TableProps {
  readonly of: readonly ConversationSummary[];
  /** The filters that the link of a user keeps. */
  readonly query: Readonly<Record<string, string>>;
}

const columns = [
  "First question",
  "User",
  "Started",
  ["Duration", "number"],
  ["Turns", "number"],
  ["Tokens", "number"],
  "Failures",
] as const;

function Outcome({ of }: { readonly of: ConversationSummary }): JSX.Element | null {
  const text = of.waitsFor || of.lastError || of.lastAnswer;
  if (text === "") return null;
  return (
    <p class="outcome">
      {of.waitsFor ? <Badge tone="warn">Waits for</Badge> : of.lastError && <Badge tone="bad">Error</Badge>}{" "}
      <Text of={text} />
    </p>
  );
}

export function ConversationTable({ of, query }: TableProps): JSX.Element {
  const row = (summary: ConversationSummary): JSX.Element => {
    const { id, source, user, firstQuestion, turns, failures, started, erasedEntries, problem } = summary;
    const tokens = summary.inputTokens + summary.outputTokens;
    return (
      <tr key={id} class={summary.failed ? "failed-trace" : ""}>
        <th scope="row">
          <a href={contextLink(id, undefined, { view: "conversation" })}>
            <Text of={summary.title || firstQuestion || "No question is stored"} />
          </a>
          <Outcome of={summary} />
          <p class="remark">
            {source && `${sourceNames[source] ?? source} · `}
            <Text of={id} /> {erasedEntries > 0 && <Badge tone="warn">partly erased</Badge>}
          </p>
          {summary.twins.length > 0 && (
            <p class="remark">
              Also <Text of={summary.twins.join(", ")} />
            </p>
          )}
          {problem && (
            <p class="notice warn">
              <Text of={`Incomplete: ${problem}.`} />
            </p>
          )}
        </th>
        <td>
          {user && (
            <a href={conversationsLink({ ...query, user })}>
              <Text of={user} />
            </a>
          )}
        </td>
        <td class="muted">{started && <Time ns={BigInt(started.getTime()) * 1_000_000n} />}</td>
        <td class="number">{roughDuration(summary.durationMs)}</td>
        <td class="number" data-unit={turns === 1 ? "turn" : "turns"}>
          {count(turns)}
        </td>
        <td class="number" data-unit="tokens">
          {tokens > 0 && count(tokens)}
        </td>
        <td>{failures > 0 && <Badge tone="bad">{count(failures)} failed</Badge>}</td>
      </tr>
    );
  };
  return (
    <div class="trace-table conversation-table">
      <Table name="Conversations" columns={columns}>
        {of.map(row)}
      </Table>
    </div>
  );
}
