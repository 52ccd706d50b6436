import type { JSX } from "preact";
import { roughly } from "../shell/format.ts";

export function Figures({ of }: { readonly of: Readonly<Record<string, string>> }): JSX.Element {
  return (
    <dl class="figures">
      {Object.entries(of).map(([name, value]) => (
        <div class="card">
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

export const pointsMax = 60;

interface ChartProps {
  readonly name: string;
  readonly unit: string;
  /** Oldest first; NaN where there was nothing to measure. */
  readonly points: readonly number[];
}

export function Chart({ name, unit, points }: ChartProps): JSX.Element {
  const top = Math.max(0, ...points.filter(Number.isFinite));
  const last = points.at(-1) ?? Number.NaN;
  const bars = points.map((value, index) =>
    value > 0 ? `M${pointsMax - points.length + index + 0.5} 100v${(-100 * value) / top}` : "",
  );
  return (
    <figure class="card rate">
      <figcaption>
        <span class="muted">{name}</span>{" "}
        <strong>{Number.isFinite(last) ? `${roughly(last)} ${unit}` : "–"}</strong>
      </figcaption>
      <svg viewBox={`0 0 ${pointsMax} 100`} preserveAspectRatio="none" aria-hidden="true">
        <path d={bars.join("")} />
      </svg>
      <small class="muted">
        One bar a second while this page is open. Highest: {roughly(top)} {unit}
      </small>
    </figure>
  );
}
