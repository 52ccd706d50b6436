/**
 * The four figures of a period, each against the period before.
 *
 * @module
 */

import type { JSX } from "preact";
import type { UsageReport, UsageTotals } from "../../src/client/usage.ts";
import { callsWithoutPrice } from "../../src/core/money.ts";
import { costNote, costText } from "../shell/cost-text.ts";
import { count, durationText, localTime, shareText } from "../shell/format.ts";
import { listLink } from "./links.ts";

interface Reading {
  readonly value: number;
  readonly text: string;
  /** A sum that lacks calls tells no direction. */
  readonly isPartial?: boolean;
}

interface Figure {
  readonly name: string;
  readonly filters: Readonly<Record<string, string>>;
  readonly isRiseBad: boolean;
  readonly read: (totals: UsageTotals) => Reading | undefined;
  readonly noteOf: (totals: UsageTotals) => string;
}

const figures: readonly Figure[] = [
  {
    name: "Conversations",
    filters: {},
    isRiseBad: false,
    read: ({ conversations }) => ({ value: conversations, text: count(conversations) }),
    noteOf: ({ inputTokens, outputTokens }) =>
      (inputTokens ?? outputTokens) === undefined
        ? ""
        : `${tokensText(inputTokens)} tokens in, ${tokensText(outputTokens)} out`,
  },
  {
    name: "Failure rate",
    filters: { failed: "true" },
    isRiseBad: true,
    read({ conversations, failedConversations }) {
      const value = failedConversations / conversations;
      return conversations === 0 ? undefined : { value, text: shareText(failedConversations, conversations) };
    },
    // The comparison and `usage --check`, whose link leads here, have the rate of turns.
    noteOf: ({ conversations, failedConversations, outcomes }) =>
      `${count(failedConversations)} of ${count(conversations)} failed${
        outcomes?.turns ? `; ${shareText(outcomes.failedTurns, outcomes.turns)} of turns` : ""
      }`,
  },
  {
    name: "Cost",
    filters: { sort: "cost" },
    isRiseBad: false,
    read: ({ spend }) =>
      spend?.total === undefined
        ? undefined
        : { value: spend.total, text: costText(spend), isPartial: callsWithoutPrice(spend) > 0 },
    noteOf: ({ spend }) => costNote(spend),
  },
  {
    name: "Time to answer",
    filters: { sort: "duration" },
    isRiseBad: true,
    read: ({ timeToAnswer: times }) => times && { value: times.medianMs, text: durationText(times.medianMs) },
    noteOf: ({ timeToAnswer: times }) =>
      times === undefined ? "" : `median; 95% within ${durationText(times.p95Ms)}`,
  },
];

export function tokensText(tokens: number | undefined): string {
  return tokens === undefined ? "–" : count(tokens);
}

export function Totals({ report: { totals, previous } }: { readonly report: UsageReport }): JSX.Element {
  return (
    <ul class="usage-totals" aria-label="Totals">
      {figures.map((figure) => (
        <li>
          <a class="card" {...(totals.conversations > 0 ? { href: listLink(figure.filters) } : {})}>
            <span class="muted">{figure.name}</span>
            <strong>{withSmallWords(figure.read(totals)?.text ?? "–")}</strong>
            {previous !== undefined && <Change figure={figure} totals={totals} previous={previous} />}
            <small class="muted">{figure.noteOf(totals)}</small>
          </a>
        </li>
      ))}
    </ul>
  );
}

/** Sets the words around a cost, such as "about", smaller than its amount. */
function withSmallWords(text: string): JSX.Element | string {
  const [before, amount, after] = text.split(/(\$\S+)/);
  if (amount === undefined) return text;
  return (
    <>
      <small>{before}</small>
      {amount}
      <small>{after}</small>
    </>
  );
}

function Change(props: {
  readonly figure: Figure;
  readonly totals: UsageTotals;
  readonly previous: UsageTotals;
}): JSX.Element | null {
  const { figure, totals, previous } = props;
  const [now, before] = [figure.read(totals), figure.read(previous)];
  if (before === undefined) return null;
  const { since, until } = previous;
  const title = since && until && `${localTime(since)} to ${localTime(until)}\n${figure.noteOf(previous)}`;
  if (now === undefined || now.text === before.text || now.isPartial || before.isPartial)
    return (
      <span class="badge" title={title}>
        before: {before.text}
      </span>
    );
  const hasRisen = now.value > before.value;
  const tone = hasRisen ? "bad" : "good";
  return (
    <span class={`badge ${figure.isRiseBad ? tone : ""}`} title={title}>
      <span aria-hidden="true">{hasRisen ? "↑" : "↓"}</span> {hasRisen ? "up" : "down"} from {before.text}
    </span>
  );
}
