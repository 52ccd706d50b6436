/**
 * Bars over time. The chart is one stop of the Tab key; arrow keys, Home and End move between its bars.
 *
 * @module
 */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { count, localTime, timeZone } from "../shell/format.ts";
import { type Bar, type Period, periodName, periodOf, unitOf } from "./periods.ts";

interface ChartProps {
  /** Oldest first, with a bar of 0 for each empty period: see `periodsOf`. */
  readonly bars: readonly Bar[];
  /** Such as "Entries per day". */
  readonly name: string;
  readonly onPick: (fromMs: number, toMs: number) => void;
}

const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const day = new Intl.DateTimeFormat("en", { month: "short", day: "numeric" });
const month = new Intl.DateTimeFormat("en", { month: "short", year: "numeric" });
const ticksMax = 5;

export function Chart({ bars, name, onPick }: ChartProps): JSX.Element {
  const [focusedMs, setFocusedMs] = useState<number>();
  const [shownMs, setShownMs] = useState<number>();
  const values = bars.map(({ value }) => value);
  const [low, high] = [Math.min(0, ...values), Math.max(0, ...values)];
  const percent = (value: number): string => `${(100 * value) / (high - low || 1)}%`;
  const tabStop = bars.find(({ fromMs }) => fromMs === focusedMs) ?? bars.at(-1);
  const shown = bars.find(({ fromMs }) => fromMs === shownMs);
  const tickStep = Math.ceil(bars.length / ticksMax);
  return (
    <div class="chart">
      <p class="chart-caption" aria-hidden="true">
        <span>{name}</span>
        {shown ? <strong>{barName(shown)}</strong> : <span>{daysOf(bars)}</span>}
      </p>
      <div class="chart-scale" aria-hidden="true">
        <span>{high > 0 && scaleMark(high)}</span>
        <span>{scaleMark(low)}</span>
      </div>
      <div
        class="chart-bars"
        role="toolbar"
        aria-label={name}
        onKeyDown={moveFocus}
        onPointerLeave={() => setShownMs(undefined)}
      >
        {bars.map((bar) => (
          <button
            key={bar.fromMs}
            type="button"
            aria-label={barName(bar)}
            tabIndex={bar === tabStop ? 0 : -1}
            onClick={() => onPick(bar.fromMs, bar.toMs)}
            onPointerEnter={() => setShownMs(bar.fromMs)}
            onFocus={() => {
              setFocusedMs(bar.fromMs);
              setShownMs(bar.fromMs);
            }}
            onBlur={() => setShownMs(undefined)}
          >
            {bar.value !== 0 && (
              <span
                style={{
                  height: percent(Math.abs(bar.value)),
                  bottom: percent(Math.min(0, bar.value) - low),
                }}
              />
            )}
          </button>
        ))}
      </div>
      <div class="chart-ticks" aria-hidden="true">
        {bars.map(
          (bar, index) =>
            index % tickStep === 0 && (
              <span style={{ width: `${(100 * Math.min(tickStep, bars.length - index)) / bars.length}%` }}>
                {index + tickStep <= bars.length && tickName(bar)}
              </span>
            ),
        )}
      </div>
    </div>
  );
}

/** Returns `1.2M`. The bars have the exact values. */
export function scaleMark(value: number): string {
  return compact.format(value);
}

function barName(bar: Bar): string {
  return `${periodName(bar)}: ${count(bar.digits ?? bar.value)}`;
}

/** Ticks of hours and minutes do not tell the day. */
function daysOf(bars: readonly Bar[]): string {
  const [first, last] = [bars[0], bars.at(-1)];
  if (first === undefined || last === undefined || !["minute", "hour"].includes(unitOf(first)))
    return timeZone;
  return `${day.formatRange(first.fromMs, last.fromMs)}, ${timeZone}`;
}

function tickName(bar: Period): string {
  const { fromMs } = bar;
  if (unitOf(bar) === "month") return month.format(fromMs);
  return periodOf(fromMs, "day").fromMs === fromMs
    ? day.format(fromMs)
    : localTime(new Date(fromMs)).slice(11, 16);
}

export function moveFocus(event: KeyboardEvent): void {
  const bar = event.target as HTMLElement;
  const targets: Readonly<Record<string, Element | null | undefined>> = {
    ArrowLeft: bar.previousElementSibling,
    ArrowRight: bar.nextElementSibling,
    Home: bar.parentElement?.firstElementChild,
    End: bar.parentElement?.lastElementChild,
  };
  const target = targets[event.key];
  // Alt with an arrow is the browser's Back and Forward.
  if (!(target instanceof HTMLElement) || event.altKey || event.metaKey) return;
  event.preventDefault();
  target.focus();
}
