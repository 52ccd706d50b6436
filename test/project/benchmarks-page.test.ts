import { expect, test } from "bun:test";
import { docsFolder, readReport } from "../../scripts/bench/report/files.ts";
import { renderChart } from "../../scripts/bench/report/page/chart.ts";
import { headlines } from "../../scripts/bench/report/page/headlines.ts";
import { renderPage } from "../../scripts/bench/report/page/page.ts";

const report = await readReport();

test("the page of the benchmarks and its chart are what `npm run bench -- --render` writes", async () => {
  expect(await Bun.file(`${docsFolder}/benchmarks.md`).text()).toBe(renderPage(report));
  expect(await Bun.file(`${docsFolder}/images/benchmarks.svg`).text()).toBe(renderChart(report));
});

test("the README has the headline figures of that run", async () => {
  const readme = await Bun.file(`${docsFolder}/../README.md`).text();
  expect(headlines(report).length).toBeGreaterThan(0);
  expect(headlines(report).filter((phrase) => !readme.includes(phrase))).toEqual([]);
});
