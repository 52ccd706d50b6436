/**
 * Stacked bars over time, each a link. The legend has the figures of the bar under the pointer or the focus.
 *
 * @module
 */

import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import { moveFocus, scaleMark } from "../chart/chart.tsx";
import type { Measure } from "./day-bars.ts";

export interface PlotBar {
  /** For screen readers: its time and its figure. */
  readonly label: string;
  readonly tick: string;
  readonly link: string;
  /** One for each colour, from the bottom up. Undefined if the bar has a figure that is not known. */
  readonly amounts: readonly number[] | undefined;
}

interface PlotProps {
  readonly name: string;
  readonly bars: readonly PlotBar[];
  /** Returns the top of the scale for the highest bar. */
  readonly topOf: (highest: number) => number;
  readonly scaleText: (amount: number) => string;
  /** The classes of the colours. */
  readonly colours: readonly string[];
  /** Gets the index of a bar, or undefined for the whole period. */
  readonly legendOf: (index: number | undefined) => ComponentChildren;
}

const ticksMax = 8;
const dollars = new Intl.NumberFormat("en", {
  style: "currency",
  currency: "USD",
  maximumFractionDigits: 12,
  trailingZeroDisplay: "stripIfInteger",
});

export function spendScaleText(measure: Measure): PlotProps["scaleText"] {
  return (amount) => (measure === "cost" ? dollars.format(amount) : scaleMark(amount));
}

/** It is one stop of the Tab key. */
export function Plot({ name, bars, topOf, scaleText, colours, legendOf }: PlotProps): JSX.Element {
  const [focused, setFocused] = useState(Infinity);
  const [shown, show] = useState<number>();
  const tabStop = Math.min(focused, bars.length - 1);
  const top = topOf(
    Math.max(...bars.map(({ amounts = [] }) => amounts.reduce((sum, part) => sum + part, 0))),
  );
  const tickStep = Math.ceil(bars.length / ticksMax);
  return (
    <div class="day-chart">
      <div class="chart">
        <div class="chart-scale" aria-hidden="true">
          {[top, top / 2, 0].map((amount) => (
            <span>{scaleText(amount)}</span>
          ))}
        </div>
        <div
          class="stacks"
          role="toolbar"
          aria-label={name}
          onKeyDown={moveFocus}
          onPointerLeave={() => show(undefined)}
        >
          {bars.map(({ label, tick, link, amounts }, at) => (
            <a
              href={link}
              aria-label={label}
              tabIndex={at === tabStop ? 0 : -1}
              onPointerEnter={() => show(at)}
              onFocus={() => {
                setFocused(at);
                show(at);
              }}
              onBlur={() => show(undefined)}
            >
              {amounts?.map(
                (amount, colour) =>
                  amount > 0 && (
                    <span class={colours[colour]} style={{ height: `${(100 * amount) / top}%` }} />
                  ),
              ) ?? "–"}
              {at % tickStep === 0 && <small class={at % (2 * tickStep) === 0 ? "" : "wide"}>{tick}</small>}
            </a>
          ))}
        </div>
      </div>
      <ul class="day-legend" aria-label="Legend">
        {legendOf(shown)}
      </ul>
    </div>
  );
}
