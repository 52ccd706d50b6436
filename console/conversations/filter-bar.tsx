import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import type { ConversationCounts } from "../../src/client/conversations.ts";
import { finishLabel } from "../../src/core/finish-text.ts";
import { useChoices } from "../filters/choices.ts";
import { type Chip, Chips, FilterRow } from "../filters/filter-row.tsx";
import { count } from "../shell/format.ts";
import type { Parent } from "../shell/parts.tsx";
import { periodName } from "../shell/period-name.ts";
import { changedLink, parameter } from "../shell/router.ts";
import { chipLabels, periodScope } from "./filters.ts";
import { sourceName } from "./source-names.ts";
import type { CountsState } from "./use-counts.ts";

const anyStatus = { failed: "", waiting: "", feedback: "" };
const statuses = [
  { name: "All", tally: "all", tone: "plain", query: anyStatus },
  { name: "Failed", tally: "failed", tone: "bad", query: { failed: "true" } },
  { name: "Waiting", tally: "waiting", tone: "warn", query: { waiting: "true" } },
  { name: "Flagged", tally: "flagged", tone: "plain", query: { feedback: "flagged" } },
] as const;
const fullCountLabels = { offered: "Count all", running: "Counting…", done: "Count again" } as const;

/** Returns `141`, or `at least 1,000` if counting has stopped there. */
export function tallyText(tally: ConversationCounts["all"] | undefined): string {
  if (tally === undefined || (tally.atLeast && tally.count === 0)) return "–";
  return (tally.atLeast ? "at least " : "") + count(tally.count);
}

export function FilterBar({
  counts,
  fullCount,
  children,
}: Parent & Pick<CountsState, "counts" | "fullCount">): JSX.Element {
  // The first counts of a scope go first, because the choices may take a while.
  const scope = periodScope();
  const counted = useRef<typeof scope>(undefined);
  if (counts !== undefined) counted.current = scope;
  const isCounted = JSON.stringify(counted.current) === JSON.stringify(scope);
  const choices = useChoices(isCounted ? scope : undefined, counts);
  return (
    <>
      <div class="filter-bar">
        <nav class="status-tabs" aria-label="Status">
          {statuses.map(({ name, tally, tone, query }) => (
            <a
              href={changedLink({ ...anyStatus, ...query })}
              aria-current={Object.entries(query).every(([key, value]) => parameter(key) === value)}
            >
              {name}{" "}
              <span class={`badge ${counts?.[tally]?.count ? tone : "plain"}`}>
                {tallyText(counts?.[tally])}
              </span>
            </a>
          ))}
        </nav>
        {fullCount && (
          <button
            type="button"
            class="full-count"
            aria-disabled={fullCount.state === "running"}
            onClick={fullCount.start}
          >
            {fullCountLabels[fullCount.state]}
          </button>
        )}
        <FilterRow choices={choices}>{children}</FilterRow>
      </div>
      <Chips of={chipsOfAddress()} />
    </>
  );
}

function chipsOfAddress(): Chip[] {
  return Object.entries(chipLabels)
    .filter(([name]) => parameter(name) !== "" && !(name === "feedback" && parameter(name) === "flagged"))
    .map(([name, label]) => ({
      name,
      label: name === "day" && parameter(name).includes("..") ? "Time" : label,
      text: chipText(name, parameter(name)),
    }));
}

function chipText(name: string, value: string): string {
  if (name === "source") return sourceName(value);
  if (name === "day") return periodName(value);
  if (name === "finish") return finishLabel(value) ?? value;
  return value === "-" && ["tool", "model", "error", "sender"].includes(name) ? "not named" : value;
}
