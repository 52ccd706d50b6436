import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { timeZone } from "./format.ts";
import { submitted } from "./parts.tsx";
import { periodName, periodNames } from "./period-name.ts";
import { changedLink, go, periodChoice } from "./router.ts";

const otherDays = "other days";
const dayMs = 86_400_000;

/** The period of the top bar. */
export function PeriodChoice(): JSX.Element {
  const [asksForDays, setAsksForDays] = useState(false);
  const choose = (during: string): void => {
    setAsksForDays(during === otherDays);
    if (during !== otherDays) go(changedLink({ during, day: "" }));
  };
  const chooseDays = submitted((field, form) => {
    form.parentElement?.querySelector("select")?.focus();
    const [first = "", last = ""] = [field("first"), field("last")].toSorted();
    const dayAfter = new Date(Date.parse(last) + dayMs).toISOString().slice(0, 10);
    choose(first === last ? first : `${first}..${dayAfter}`);
  });
  return (
    <div class="menu period" onKeyDown={({ key }) => key === "Escape" && setAsksForDays(false)}>
      <select
        aria-label="Period"
        value={asksForDays ? otherDays : periodChoice.value}
        onChange={({ currentTarget }) => choose(currentTarget.value)}
      >
        {[...new Set([...periodNames.keys(), periodChoice.value])].map((value) => (
          <option key={value} value={value}>
            {periodName(value)}
          </option>
        ))}
        <option value={otherDays}>Other days…</option>
      </select>
      {asksForDays && (
        <form class="menu-items" onSubmit={chooseDays}>
          <label>
            First day ({timeZone})
            <input type="date" name="first" min="1970-01-02" max="2200-01-01" required />
          </label>
          <label>
            Last day ({timeZone})
            <input type="date" name="last" min="1970-01-02" max="2200-01-01" required />
          </label>
          <p>
            <button class="primary">Choose</button>
          </p>
        </form>
      )}
    </div>
  );
}
