import type { JSX } from "preact";
import type { ConversationSummary } from "../../src/client/conversations.ts";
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
  "Last active",
  ["Turns", "number"],
  ["Tokens", "number"],
  "Failures",
] as const;

/** Adapters and tracers both end a context's id with that of the thread or session. */
function nameOf({ id }: ConversationSummary): string {
  return id.slice(id.lastIndexOf("/") + 1);
}

/** Tells whether two are probably one conversation, once stored and once traced. */
export function areTwins(one: ConversationSummary, other: ConversationSummary): boolean {
  return nameOf(one) === nameOf(other) && (one.source === "otel") !== (other.source === "otel");
}

export function ConversationTable({ of, query }: TableProps): JSX.Element {
  const named = Map.groupBy(of, nameOf);
  const row = (summary: ConversationSummary): JSX.Element => {
    const { id, source, user, firstQuestion, turns, failures, updated, erasedEntries, problem } = summary;
    const tokens = summary.inputTokens + summary.outputTokens;
    const twin = named.get(nameOf(summary))?.find((other) => areTwins(summary, other));
    return (
      <tr key={id} class={summary.failed ? "failed-trace" : ""}>
        <th scope="row">
          <a href={contextLink(id, undefined, { view: "conversation" })}>
            <Text of={summary.title || firstQuestion || "No question is stored"} />
          </a>
          <p class="remark">
            {source && `${sourceNames[source] ?? source} · `}
            <Text of={id} /> {erasedEntries > 0 && <Badge tone="warn">partly erased</Badge>}
          </p>
          {twin && (
            <p class="remark">
              Probably the same conversation as <Text of={twin.id} />, once stored and once traced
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
        <td class="muted">{updated && <Time ns={BigInt(updated.getTime()) * 1_000_000n} />}</td>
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
