import { median } from "../../measure/statistics.ts";
import { loads, type Metric, type Report, systemNames } from "../data.ts";
import { count, rounded, samplesOf, systemsWith } from "./figures.ts";

const [width, margin, barsLeft, barsWidth, rowHeight] = [720, 24, 150, 480, 26];
/** The chart has its own background, so that it looks the same on light and dark pages. */
const colours = {
  background: "#ffffff",
  border: "#d0d7de",
  text: "#1f2328",
  note: "#59636e",
  ledger: "#2f81f7",
  peer: "#afb8c1",
};

/** Returns an SVG with the appends a second of each system, for many writers and for one. */
export function renderChart(report: Report): string {
  const title = `Durable appends a second to ${count(report.sizes.contexts)} contexts`;
  const note = `Longer is better. Bars: the median of ${report.sizes.rounds} rounds. Lines: the slowest to the fastest round.`;
  const shapes = [
    text(margin, 34, title, 'font-size="17" font-weight="600"'),
    text(margin, 55, note, `fill="${colours.note}"`),
  ];
  const panels: readonly (readonly [string, Metric])[] = [
    [`${loads.callers} writers`, "manyWritersRate"],
    ["One writer", "oneWriterRate"],
  ];
  let top = 72;
  for (const [heading, metric] of panels) {
    const rows = bars(report, metric, top + rowHeight);
    shapes.push(text(margin, top + 16, heading, 'font-size="14" font-weight="600"'), ...rows);
    top += (rows.length + 1) * rowHeight + 12;
  }
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${top}" viewBox="0 0 ${width} ${top}" role="img" font-family="Helvetica, Arial, sans-serif" font-size="13" fill="${colours.text}">`,
    `<title>${title}</title>`,
    `<rect x="0.5" y="0.5" width="${width - 1}" height="${top - 1}" rx="8" fill="${colours.background}" stroke="${colours.border}"/>`,
    ...shapes,
    "</svg>\n",
  ].join("\n");
}

/** One row for each system, the fastest first. Each panel has its own scale, which begins at zero. */
function bars(report: Report, metric: Metric, top: number): readonly string[] {
  const rows = systemsWith(report, [metric])
    .map((system) => ({ system, samples: samplesOf(report, metric, system) ?? [] }))
    .toSorted((a, b) => median(b.samples) - median(a.samples));
  const highest = Math.max(...rows.flatMap(({ samples }) => samples));
  const lengthOf = (value: number): number => Math.round((barsWidth * value) / highest);
  return rows.map(({ system, samples }, index) => {
    const y = top + index * rowHeight;
    const [from, to] = [barsLeft + lengthOf(Math.min(...samples)), barsLeft + lengthOf(Math.max(...samples))];
    const [fill, weight] = system === "ledger" ? [colours.ledger, 600] : [colours.peer, 400];
    return [
      text(barsLeft - 10, y + 14, systemNames[system], `text-anchor="end" font-weight="${weight}"`),
      `<rect x="${barsLeft}" y="${y}" width="${lengthOf(median(samples))}" height="18" fill="${fill}"/>`,
      `<path d="M${from} ${y + 5}v8m0 -4H${to}m0 -4v8" fill="none" stroke="${colours.text}"/>`,
      text(to + 8, y + 14, rounded(median(samples)), `font-weight="${weight}"`),
    ].join("\n");
  });
}

function text(x: number, y: number, content: string, attributes: string): string {
  return `<text x="${x}" y="${y}" ${attributes}>${content}</text>`;
}
