/**
 * The rankings of a usage report. Each row leads to its conversations.
 *
 * @module
 */

import type { ComponentChildren, ComponentProps, JSX } from "preact";
import type { CallUsage, FailureGroup, Spender } from "../../src/client/usage.ts";
import { isOnlyStopped, modelLabel } from "../../src/core/money.ts";
import { withoutControls } from "../../src/core/utf8.ts";
import { count, counted } from "../shell/format.ts";
import { Money } from "../shell/money.tsx";
import { Badge, Duration, type Parent, Table, Text, Time } from "../shell/parts.tsx";
import { amendAddress, contextLink, parameters } from "../shell/router.ts";
import { callFilters, failureLink, listLink } from "./links.ts";
import { tokensText } from "./totals.tsx";

export type Columns = ComponentProps<typeof Table>["columns"];

interface RankingProps<Row> {
  readonly name: string;
  /** A control that completes the name. */
  readonly choice?: ComponentChildren;
  /** What the order is. */
  readonly hint?: string;
  readonly whenEmpty: string;
  readonly columns: Columns;
  readonly rows: readonly Row[];
  readonly shownAtFirst: number;
  readonly children: (row: Row) => ComponentChildren;
}

const callColumns: Columns = [
  ["Calls", "number"],
  ["Failed", "number"],
  ["Median", "number"],
  ["95% within", "number"],
];
const spendColumns: Columns = [
  ["Tokens", "number wide"],
  ["Cost", "number"],
];

export function Failures({ of: failures }: { readonly of: readonly FailureGroup[] }): JSX.Element {
  const columns: Columns = [
    "Failure",
    ["Count", "number"],
    ["First seen", "number"],
    ["Last seen", "number"],
  ];
  return (
    <Ranking
      name="Failures"
      hint="the most frequent first"
      whenEmpty="Nothing has failed."
      columns={columns}
      rows={failures}
      shownAtFirst={8}
    >
      {(failure) => (
        <>
          <th scope="row">
            <a href={failureLink(failure)}>
              <Text of={failure.name || failure.kind} />{" "}
              <span class="error-text">
                <Text of={failure.error} />
              </span>
            </a>{" "}
            {failure.routine && <Badge tone="plain">routine</Badge>}
          </th>
          <td class="number">{count(failure.count)}</td>
          <td class="number muted">
            <Time of={failure.firstSeen} relative />
          </td>
          <td class="number muted">
            <Time of={failure.lastSeen} relative />
          </td>
        </>
      )}
    </Ranking>
  );
}

export function Tools({ of: tools }: { readonly of: readonly CallUsage[] }): JSX.Element {
  return (
    <Ranking
      name="Tools"
      hint="the slowest first"
      whenEmpty="No tool was called."
      columns={["Tool", ...callColumns]}
      rows={tools}
      shownAtFirst={8}
    >
      {(tool) => <CallCells filter="tool" of={tool} slowest={tools[0]} />}
    </Ranking>
  );
}

export function Models({ of: models }: { readonly of: readonly CallUsage[] }): JSX.Element {
  return (
    <Ranking
      name="Models"
      hint="the slowest first"
      whenEmpty="No model was called."
      columns={["Model", ...callColumns, ...spendColumns]}
      rows={models}
      shownAtFirst={8}
    >
      {(model) => (
        <>
          <CallCells filter="model" of={model} slowest={models[0]} />
          <SpendCells of={model} />
        </>
      )}
    </Ranking>
  );
}

export function ExpensiveConversations({ of: spenders }: { readonly of: readonly Spender[] }): JSX.Element {
  return (
    <Ranking
      name="Most expensive conversations"
      whenEmpty="No conversation has a known cost."
      columns={["Conversation", ...spendColumns]}
      rows={spenders}
      shownAtFirst={10}
    >
      {(spender) => (
        <>
          <NameCell
            name={spender.title || spender.id}
            link={contextLink(spender.id, undefined, { view: "conversation" })}
          />
          <SpendCells of={spender} />
        </>
      )}
    </Ranking>
  );
}

export function ExpensiveUsers({ of: spenders }: { readonly of: readonly Spender[] }): JSX.Element {
  return (
    <Ranking
      name="Most expensive users"
      whenEmpty="No conversation with a known cost names its user."
      columns={["User", ["Conversations", "number"], ...spendColumns]}
      rows={spenders}
      shownAtFirst={10}
    >
      {(spender) => (
        <>
          <NameCell name={spender.id} link={listLink({ user: spender.id, sort: "cost" })} />
          <td class="number">{count(spender.conversations)}</td>
          <SpendCells of={spender} />
        </>
      )}
    </Ranking>
  );
}

/** Tells if the address has the list with this name unfolded, and returns how to change that. */
export function unfolding(name: string): [showsAll: boolean, toggle: () => void] {
  const others = parameters("all").filter((each) => each !== name);
  const showsAll = parameters("all").includes(name);
  return [showsAll, () => amendAddress({ all: showsAll ? others : [...others, name] })];
}

export function Ranking<Row>({
  name,
  choice,
  hint,
  whenEmpty,
  columns,
  rows,
  shownAtFirst,
  children,
}: RankingProps<Row>): JSX.Element {
  const [showsAll, toggle] = unfolding(name);
  return (
    <section class="titled ranking">
      <div class="heading">
        <h2>{name}</h2>
        {choice}
        {rows.length > 1 && <small class="muted">{hint}</small>}
        {rows.length > shownAtFirst && (
          <button type="button" class="at-end" onClick={toggle}>
            {showsAll ? "Show fewer" : `Show all ${count(rows.length)}`}
            <span class="unseen"> {name.toLowerCase()}</span>
          </button>
        )}
      </div>
      {rows.length === 0 ? (
        whenEmpty !== "" && <p class="card muted">{whenEmpty}</p>
      ) : (
        <Table name={name} columns={columns}>
          {(showsAll ? rows : rows.slice(0, shownAtFirst)).map((row) => (
            <tr>{children(row)}</tr>
          ))}
        </Table>
      )}
    </section>
  );
}

function NameCell({ name, link }: Readonly<Record<"name" | "link", string>>): JSX.Element {
  return (
    <th scope="row" class="one-line">
      <a href={link} title={withoutControls(name)}>
        <Text of={name || "(no name)"} />
      </a>
    </th>
  );
}

/** The list does not know which model is behind a deployment, so each name has its own link and count. */
function JoinedNames({ of: model }: { readonly of: CallUsage }): JSX.Element {
  const parts = model.parts.toSorted((a, b) => Number(b.name === model.name) - Number(a.name === model.name));
  return (
    <th scope="row" class="one-line joined-names">
      {parts.map(({ name, calls }, at) => (
        <div>
          {at > 0 && <span class="muted">with </span>}
          <a href={listLink(callFilters("model", name))} title={withoutControls(name)}>
            <Text of={name} />
          </a>{" "}
          <small class="muted">{counted(calls, "call")}</small>
        </div>
      ))}
    </th>
  );
}

function CallCells(props: {
  readonly filter: "tool" | "model";
  readonly of: CallUsage;
  readonly slowest: CallUsage | undefined;
}): JSX.Element {
  const { name, calls, failures, durations, spend, parts } = props.of;
  const share = (durations?.medianMs ?? 0) / (props.slowest?.durations?.medianMs || 1);
  const measured = `Measured in ${count(durations?.measured ?? 0)} of ${count(calls)} calls`;
  return (
    <>
      {parts.length > 0 ? (
        <JoinedNames of={props.of} />
      ) : (
        <NameCell name={modelLabel(name, spend)} link={listLink(callFilters(props.filter, name))} />
      )}
      <td class="number">{count(calls)}</td>
      <td class={`number ${failures > 0 ? "error-text" : "muted"}`}>{count(failures)}</td>
      <td class="number" title={measured}>
        <Meter share={share}>
          <Duration ms={durations?.medianMs} />
        </Meter>
      </td>
      <td class="number" title={measured}>
        <Duration ms={durations?.p95Ms} />
      </td>
    </>
  );
}

function SpendCells({ of: { tokens, spend } }: { readonly of: CallUsage | Spender }): JSX.Element {
  return (
    <>
      <td class="number wide">{tokensText(tokens)}</td>
      <td class="number">
        {isOnlyStopped(spend) ? <span class="muted">stopped</span> : <Money of={spend} />}
      </td>
    </>
  );
}

function Meter({ share, children }: Parent & { readonly share: number }): JSX.Element {
  return (
    <div class="share-meter">
      <i class="wide" style={{ width: `${100 * share}%` }} />
      {children}
    </div>
  );
}
