/**
 * Bars over time. The chart is one stop of the Tab key; arrow keys, Home and End move between its bars.
 *
 * @module
 */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { count } from "../shell/format.ts";
import { type Period, periodName } from "./periods.ts";

export interface Bar extends Period {
  readonly value: number;
}

interface ChartProps {
  /** Oldest first, with a bar of 0 for each empty period: see `periodsOf`. */
  readonly bars: readonly Bar[];
  /** Such as "Entries per day". */
  readonly name: string;
  readonly onPick: (fromMs: number, toMs: number) => void;
}

const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const day = new Intl.DateTimeFormat("en", { month: "short", day: "numeric", timeZone: "UTC" });
const month = new Intl.DateTimeFormat("en", { month: "short", year: "numeric", timeZone: "UTC" });
const dayMs = 86_400_000;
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
        <span>{high > 0 && compact.format(high)}</span>
        <span>{compact.format(low)}</span>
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

function barName(bar: Bar): string {
  return `${periodName(bar)}: ${count(bar.value)}`;
}

/** Ticks of hours and minutes do not tell the day. */
function daysOf(bars: readonly Bar[]): string {
  const [first, last] = [bars[0], bars.at(-1)];
  if (first === undefined || last === undefined || first.toMs - first.fromMs >= dayMs) return "";
  return `${day.formatRange(first.fromMs, last.fromMs)}, UTC`;
}

function tickName({ fromMs, toMs }: Period): string {
  if (toMs - fromMs >= 28 * dayMs) return month.format(fromMs);
  return fromMs % dayMs === 0 ? day.format(fromMs) : new Date(fromMs).toISOString().slice(11, 16);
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
