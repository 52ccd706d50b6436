import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { isOverlapGap } from "../../src/core/parsed-sentences.ts";
import { Chart } from "../chart/chart.tsx";
import { periodName, timeUnits } from "../chart/periods.ts";
import { count, timeZone } from "../shell/format.ts";
import { Problem, Table, Text } from "../shell/parts.tsx";
import { go, searchLink } from "../shell/router.ts";
import { amountText, sizeOf } from "./amounts.ts";
import { type Counting, useCounting } from "./counting.ts";
import { FieldOptions } from "./field-options.tsx";
import { fieldLabel, namedFields, namedSums, ownFields, type Suggestions } from "./fields.ts";
import { Gaps } from "./gaps.tsx";
import {
  changed,
  type Changes,
  filtersSteps,
  isField,
  type Question,
  selectionParameters,
  valueOf,
} from "./question.ts";
import {
  barsMax,
  chosenUnit,
  countedUnit,
  narrowed,
  rangeOf,
  timeBars,
  type TimeRange,
} from "./time-bars.ts";

const groupings: ReadonlyMap<string, string> = new Map([
  ["", "over time"],
  ...timeUnits.map((unit) => [unit, `per ${unit}`] as const),
  ["day,step.model", "per day and model"],
  ...Array.from(namedFields, ([field, label]) => [field, `by ${label.toLowerCase()}`] as const),
]);
const valueRowsMax = 20;
const combinationRowsMax = 200;

interface TotalsProps {
  readonly question: Question;
  readonly suggestions: Suggestions;
  /** The fields of which the hits have numbers. */
  readonly summable: readonly string[];
}

/** Counts or sums of all entries that a question selects: over time, or by the values of a field. */
export function Totals({ question, suggestions, summable }: TotalsProps): JSX.Element {
  const [sum, groupBy] = [valueOf(question, "sum"), valueOf(question, "group_by")];
  const choose = (name: string, { value }: HTMLSelectElement): void =>
    go(searchLink(changed(question, { [name]: value, page: valueOf(question, "page") })));
  return (
    <section class="card totals" aria-label="Totals">
      <div class="totals-choice">
        <select aria-label="Add up" value={sum} onChange={(event) => choose("sum", event.currentTarget)}>
          <FieldOptions
            named={new Map([["", countedName(question)], ...namedSums])}
            found={[...summable, sum]}
          />
        </select>
        <select
          aria-label="Group"
          value={groupBy}
          onChange={(event) => choose("group_by", event.currentTarget)}
        >
          <FieldOptions named={groupings} found={[...ownFields(suggestions), groupBy]} />
        </select>
      </div>
      <Count key={JSON.stringify([sum, groupBy])} question={question} />
    </section>
  );
}

function countedName(question: Question): string {
  return filtersSteps(question) || valueOf(question, "group_by").includes("step.") ? "Steps" : "Entries";
}

function Count({ question }: { readonly question: Question }): JSX.Element {
  const range = useMemo(() => rangeOf(question, Date.now()), []);
  const [sum, groupBy] = [valueOf(question, "sum"), valueOf(question, "group_by")];
  const isOverTime = groupBy === "" || chosenUnit(question) !== undefined;
  const parameters = selectionParameters(question);
  parameters.set("group_by", isOverTime ? countedUnit(question, range) : groupBy);
  if (sum !== "") parameters.set("sum", sum);
  parameters.set("time_zone", timeZone);
  parameters.set("allow_gaps", "true");
  const counting = useCounting(`/v1/count?${parameters.toString()}`);
  const { overlaps = [], gaps = [] } = Object.groupBy(counting.gaps, (gap) =>
    isOverlapGap(gap) ? "overlaps" : "gaps",
  );
  const view = { question, counting, name: sum === "" ? countedName(question) : fieldLabel(sum) };
  return (
    <>
      <Progress counting={counting} hasCopies={question.has("q") && !filtersSteps(question)} />
      <Problem text={counting.problem} />
      <Gaps title="Some entries were not counted" gaps={gaps} />
      <Gaps title="The total may be too high" gaps={overlaps} />
      <Gaps title="The total may differ from what happened" gaps={counting.notices} />
      {overlaps.length > 0 && (
        <a href={searchLink(changed(question, { group_by: "step.source" }))}>Show the sums for each source</a>
      )}
      {isOverTime ? (
        <OverTime {...view} range={range} />
      ) : groupBy.includes(",") ? (
        <ByValues {...view} fields={groupBy.split(",")} />
      ) : (
        <ByValue {...view} field={groupBy} />
      )}
      {counting.skipped.units > 0n && (
        <p class="totals-note">
          Values that are not numbers, and were left out: {amountText(counting.skipped)}.
        </p>
      )}
    </>
  );
}

interface ProgressProps {
  readonly counting: Counting;
  /** Frameworks store a message many times. A search by words shows it once, and a count has every copy. */
  readonly hasCopies: boolean;
}

function Progress({ counting, hasCopies }: ProgressProps): JSX.Element {
  const { total, next, isRunning, resume, stop } = counting;
  const soFar = total.units === 0n ? "" : ` ${amountText(total)} so far`;
  const unfinished = isRunning ? `Counting…${soFar}` : `Incomplete: the count has paused.${soFar}`;
  return (
    <div class="totals-progress">
      <span role="status" class={next !== undefined && !isRunning ? "badge warn" : undefined}>
        {next === undefined ? `${amountText(total)} in total` : unfinished}
      </span>
      {hasCopies && <span class="totals-note">Totals count every stored copy; hits leave out repeats.</span>}
      {next !== undefined && (
        <button type="button" onClick={isRunning ? stop : resume}>
          {isRunning ? "Stop" : "Continue counting"}
        </button>
      )}
    </div>
  );
}

interface ViewProps {
  readonly question: Question;
  readonly counting: Counting;
  /** Of the counted or summed quantity. */
  readonly name: string;
}

function OverTime({ question, counting, name, range }: ViewProps & { range: TimeRange }): JSX.Element {
  const { unit, bars } = useMemo(() => timeBars(question, range, counting.groups), [counting.groups]);
  const title = `${name} per ${unit}`;
  const linkTo = (fromMs: number, toMs: number): string =>
    searchLink(changed(question, narrowed(range, fromMs, toMs)));
  const rows = bars.filter(({ value }) => value !== 0).toReversed();
  if (counting.next !== undefined && counting.groups.size === 0)
    return <p class="totals-placeholder">The chart appears when entries have been counted.</p>;
  return (
    <>
      <Chart name={title} bars={bars} onPick={(fromMs, toMs) => go(linkTo(fromMs, toMs))} />
      {bars.length === barsMax && (
        <p class="totals-note">
          Only the last {barsMax} {unit}s are shown. Choose a larger unit or a shorter time.
        </p>
      )}
      <details>
        <summary>Values as a table</summary>
        <Table name={title} columns={[`Time (${timeZone})`, [name, "number"]]}>
          {rows.map((bar) => (
            <tr>
              <th scope="row">
                <a href={linkTo(bar.fromMs, bar.toMs)}>{periodName(bar)}</a>
              </th>
              <td class="number">{count(bar.digits)}</td>
            </tr>
          ))}
        </Table>
      </details>
    </>
  );
}

function ByValue({ question, counting, name, field }: ViewProps & { field: string }): JSX.Element | null {
  const groups = useMemo(
    () =>
      [...counting.groups]
        .filter(([value, amount]) => value !== null || amount.units !== 0n)
        .toSorted(([, a], [, b]) => sizeOf(b) - sizeOf(a)),
    [counting.groups],
  );
  const largest = groups[0] && sizeOf(groups[0][1]);
  if (largest === undefined) return null;
  const only = (value: string): Changes => {
    if (isField(field)) return { [field]: value };
    return field === "context" ? { context: value, prefix: "" } : { context: "", prefix: value };
  };
  return (
    <>
      <Table name={`${name} by ${fieldLabel(field)}`} columns={[fieldLabel(field), [name, "number"]]}>
        {groups.slice(0, valueRowsMax).map(([value, amount]) => (
          <tr>
            <th scope="row">
              {value ? (
                <a href={searchLink(changed(question, { ...only(value), group_by: "" }))}>
                  <Text of={value} />
                </a>
              ) : (
                <span class="muted">{value === null ? "without this field" : "empty"}</span>
              )}
            </th>
            <td class="number totals-share">
              <span
                style={{ width: `${largest > 0 ? (100 * Math.max(0, sizeOf(amount))) / largest : 0}%` }}
              />
              {amountText(amount)}
            </td>
          </tr>
        ))}
      </Table>
      {groups.length > valueRowsMax && (
        <p class="totals-note">
          The largest {valueRowsMax} of {count(groups.length)} groups.
        </p>
      )}
    </>
  );
}

/** The last value of the first field comes first: the newest day. */
function ByValues({ counting, name, fields }: ViewProps & { fields: readonly string[] }): JSX.Element | null {
  const rows = Array.from(counting.groups, ([values, amount]) => ({
    values: JSON.parse(values ?? "[]") as (string | null)[],
    amount,
  })).toSorted(
    (a, b) => (b.values[0] ?? "").localeCompare(a.values[0] ?? "") || sizeOf(b.amount) - sizeOf(a.amount),
  );
  if (rows.length === 0) return null;
  const labels = fields.map((field) => (field === "day" ? `Day (${timeZone})` : fieldLabel(field)));
  return (
    <>
      <Table name={`${name} by ${labels.join(" and ")}`} columns={[...labels, [name, "number"]]}>
        {rows.slice(0, combinationRowsMax).map(({ values, amount }) => (
          <tr>
            {values.map((value) => (
              <td>{value === null ? <span class="muted">not reported</span> : <Text of={value} />}</td>
            ))}
            <td class="number">{amountText(amount)}</td>
          </tr>
        ))}
      </Table>
      {rows.length > combinationRowsMax && (
        <p class="totals-note">
          The first {combinationRowsMax} of {count(rows.length)} groups.
        </p>
      )}
    </>
  );
}
