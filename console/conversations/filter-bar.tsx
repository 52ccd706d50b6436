import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import type { ConversationCounts } from "../../src/client/conversations.ts";
import { withoutControls } from "../../src/core/utf8.ts";
import { count } from "../shell/format.ts";
import { Text } from "../shell/parts.tsx";
import { changedLink, go, parameter } from "../shell/router.ts";
import { chipLabels } from "./filters.ts";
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

/** Returns `141`, or `1,000+` if counting has stopped there. */
export function tallyText(tally: ConversationCounts["all"] | undefined): string {
  if (tally === undefined || (tally.atLeast && tally.count === 0)) return "–";
  return count(tally.count) + (tally.atLeast ? "+" : "");
}

export function FilterBar({ counts, fullCount }: Pick<CountsState, "counts" | "fullCount">): JSX.Element {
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
        <AgentChoice agents={counts?.agents ?? []} />
      </div>
      <Chips />
    </>
  );
}

function AgentChoice({ agents }: { readonly agents: readonly string[] }): JSX.Element {
  const chosen = parameter("agent");
  // The choices stay in their places while one of them narrows the counts, so that the arrow keys can pass through them.
  const seen = useRef(new Set<string>()).current;
  for (const agent of ["", ...agents, chosen]) seen.add(agent);
  return (
    <label class="agent-choice">
      Agent
      <select
        value={chosen}
        onChange={({ currentTarget }) => go(changedLink({ agent: currentTarget.value }))}
      >
        {Array.from(seen, (agent) => (
          <option key={agent} value={agent}>
            {agent === "" ? "All" : withoutControls(agent)}
          </option>
        ))}
      </select>
    </label>
  );
}

function chipText(name: string, value: string): string {
  if (name === "source") return sourceName(value);
  return value === "-" && ["tool", "model", "error"].includes(name) ? "not named" : value;
}

function Chips(): JSX.Element | null {
  const chips = Object.entries(chipLabels)
    .map(([name, label]) => ({ name, label, value: parameter(name) }))
    .filter(({ name, value }) => value !== "" && !(name === "feedback" && value === "flagged"));
  if (chips.length === 0) return null;
  return (
    <nav class="chips" aria-label="Filters">
      {chips.map(({ name, label, value }) => (
        <a class="chip chosen" href={changedLink({ [name]: "" })} title="Remove this filter">
          <span>
            <span class="unseen">Remove </span>
            <span class="muted">{label}:</span> <Text of={chipText(name, value)} />
          </span>
          <span aria-hidden="true">×</span>
        </a>
      ))}
    </nav>
  );
}
