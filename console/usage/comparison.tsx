/**
 * The table that compares the values of a label, such as releases. Each figure leads to its conversations.
 *
 * @module
 */

import type { JSX } from "preact";
import type { LabelValueUsage, UsageReport } from "../../src/client/usage.ts";
import { labelOf } from "../../src/core/labels.ts";
import { withoutControls } from "../../src/core/utf8.ts";
import { labelText } from "../filters/label-menu.tsx";
import { costNote, turnCostText } from "../shell/cost-text.ts";
import { count, counted, durationText, shareText } from "../shell/format.ts";
import { Remarks } from "../shell/lists.tsx";
import { Badge, Text, Time } from "../shell/parts.tsx";
import { changedLink, go, parameter } from "../shell/router.ts";
import { Endings } from "./endings.tsx";
import { failureLink, type Filters, listLink } from "./links.ts";
import { type Columns, Ranking, unfolding } from "./tables.tsx";

const newFailuresAtFirst = 5;
const figureColumns: Columns = [
  ["First seen", "number wide"],
  ["Turns", "number"],
  ["Failed", "number"],
  ["Thumbs down", "number"],
  ["Cost a turn", "number"],
  ["95% within", "number"],
];

/** Unless the address names a label, the server compares releases if there are two. */
export function Comparison({ report }: { readonly report: UsageReport }): JSX.Element | null {
  const { comparison, labelNames } = report;
  if (comparison === undefined && labelNames.length === 0) return null;
  const name = comparison?.label ?? "";
  const chosen = parameter("compare_by") || name;
  const choice = (
    <select
      aria-label="Label to compare by"
      value={chosen}
      onChange={({ currentTarget }) => go(changedLink({ compare_by: currentTarget.value }))}
    >
      {Array.from(new Set(chosen === "" ? ["", ...labelNames] : [...labelNames, chosen]), (each) => (
        <option key={each} value={each}>
          {withoutControls(each) || "Choose a label"}
        </option>
      ))}
    </select>
  );
  return (
    <div class="page comparison">
      <Ranking
        name="Compare by"
        choice={choice}
        hint="the newest first"
        whenEmpty={comparison === undefined ? "" : "No turn has this label."}
        columns={["Value", ...figureColumns]}
        rows={comparison?.values ?? []}
        shownAtFirst={5}
      >
        {(usage) => <ValueCells of={usage} label={labelOf(name, usage.value)} />}
      </Ranking>
      <Remarks name="About the comparison" tone="muted" texts={comparison?.notices ?? []} />
    </div>
  );
}

interface ValueProps {
  readonly of: LabelValueUsage;
  readonly label: string;
}

function ValueCells({ of: usage, label }: ValueProps): JSX.Element {
  const { turns = 0, failedTurns = 0, thumbsDown = 0 } = usage.outcomes ?? {};
  const times = usage.timeToAnswer;
  const name = withoutControls(labelText(label));
  const cell = (text: string, unit: string, filters: Filters | false, title?: string): JSX.Element => (
    <td class="number" title={title}>
      {filters === false ? (
        <span class="muted">{text}</span>
      ) : (
        <a
          href={listLink({ label, ...filters })}
          class={filters["failed"] && "error-text"}
          aria-label={`${text} ${unit}, ${name}`}
        >
          {text}
        </a>
      )}
    </td>
  );
  return (
    <>
      <th scope="row" class="compared">
        <a class="one-line" href={listLink({ label })} title={name}>
          {usage.value === "" ? <i>not set</i> : <Text of={usage.value} />}
        </a>
        <Endings of={usage.outcomes} label={label} />
        <NewFailures of={usage} label={label} />
      </th>
      <td class="number muted first-seen">
        {usage.seenBefore ? "earlier" : <Time of={usage.firstSeen} relative />}
      </td>
      {cell(
        count(turns),
        turns === 1 ? "turn" : "turns",
        {},
        `In ${counted(usage.conversations, "conversation")}`,
      )}
      {cell(
        shareText(failedTurns, turns),
        "failed",
        failedTurns > 0 && { failed: "true" },
        `${count(failedTurns)} of ${counted(turns, "turn")}, in ${counted(usage.failedConversations, "conversation")}`,
      )}
      {cell(
        count(thumbsDown),
        `${thumbsDown === 1 ? "thumb" : "thumbs"} down`,
        thumbsDown > 0 && { feedback: "down" },
      )}
      {cell(
        turnCostText(usage.spend, turns),
        "a turn",
        usage.spend?.total !== undefined && { sort: "cost" },
        costNote(usage.spend),
      )}
      {cell(
        times ? durationText(times.p95Ms) : "–",
        "for 95%",
        times !== undefined && { sort: "duration" },
        times && `Median: ${durationText(times.medianMs)}`,
      )}
    </>
  );
}

function NewFailures({ of: { newFailures, newFailureCount = 0 }, label }: ValueProps): JSX.Element | null {
  if (newFailures.length === 0) return null;
  const [showsAll, toggle] = unfolding(label);
  const folded = newFailures.length - newFailuresAtFirst;
  const unlisted = newFailureCount - newFailures.length;
  return (
    <ul class="new-failures" aria-label="New failures">
      {(showsAll ? newFailures : newFailures.slice(0, newFailuresAtFirst)).map((failure) => (
        <li>
          <Badge tone="bad">new</Badge>
          <a class="one-line" href={failureLink(failure, label)} title={withoutControls(failure.error)}>
            <Text of={failure.name || failure.kind} />{" "}
            <span class="error-text">
              <Text of={failure.error} />
            </span>
          </a>
          <span class="muted">{failure.count === 1 ? "once" : `${count(failure.count)} times`}</span>
        </li>
      ))}
      {showsAll && unlisted > 0 && <li class="muted">{count(unlisted)} more are not listed</li>}
      {folded > 0 && (
        <li>
          <button type="button" aria-expanded={showsAll} onClick={toggle}>
            {showsAll ? "Show fewer" : counted(folded + unlisted, "more new failure")}
          </button>
        </li>
      )}
    </ul>
  );
}
