import { until } from "../../../test/support/until.ts";
import type { Line } from "../line.ts";
import { waitForIndex } from "../measure/search-index.ts";
import { percentile } from "../measure/statistics.ts";
import { openTab, type Tab } from "../peers/chromium.ts";
import { startDefaultLedger, startLedger } from "../peers/ledger.ts";
import { type Bench, scratchDirectory } from "../run/bench.ts";
import { updateLogOfLogs } from "./agents/ledger-state.ts";
import { Corpus } from "./search/corpus.ts";
import { InterleavedFill } from "./search/fill.ts";

const entriesEach = 10;
const folders = ["billing", "research", "support", "threads", "traces"];
const loads = 5;

/** The chart, the folders and every preview are there. */
const contextsAreShown = `document.querySelector(".activity .chart") && document.querySelector(".folders li")
  && document.querySelector(".recent-preview") && !document.querySelector(".recent-preview bdi:empty")`;
const hitIsShown = `document.querySelector("main mark")`;

/** The time from navigation until the page of contexts of a large ledger is complete, and until a search shows hits. */
export async function firstScreenLines(bench: Bench): Promise<Line[]> {
  await using data = await scratchDirectory(bench, "first-screen");
  const corpus = new Corpus();
  const entries = await fill(bench, data.path, corpus);
  await using ledger = await startDefaultLedger(bench, data.path);
  bench.log(`indexed ${entries} entries in ${(await waitForIndex(ledger, entries)).toFixed(1)} s`);
  await using page = await openTab(bench, `${ledger.url}/healthz`);
  const pages = [
    { name: "contexts", isShown: contextsAreShown, path: () => "?order=recent" },
    { name: "search", isShown: hitIsShown, path: () => `search?q=${corpus.question().join("+")}` },
  ];
  const lines: Line[] = [];
  for (const { name, isShown, path } of pages) {
    const times: number[] = [];
    for (let load = 0; load <= loads; load++)
      times.push(await timeToShow(page, `${ledger.url}/console/${path()}`, isShown));
    const [firstMs = Number.NaN, ...later] = times;
    const what = `Console, ${bench.agentContexts} contexts, ${entries} entries: ${name}`;
    lines.push(
      withinSecond(`${what}, first load`, firstMs),
      withinSecond(`${what}, p50`, percentile(later, 0.5)),
    );
  }
  return lines;
}

/** Returns the number of entries. */
async function fill(bench: Bench, directory: string, corpus: Corpus): Promise<number> {
  const contextIds = Array.from(
    { length: bench.agentContexts },
    (_, index) => `${folders[index % folders.length]}/${Bun.MD5.hash(String(index), "hex")}`,
  );
  {
    await using store = await InterleavedFill.open(directory, contextIds);
    for (let round = 0; round < entriesEach; round++) await store.add(contextIds.map(() => corpus.message()));
  }
  // The first update of the log of logs would otherwise run beside the measured loads.
  await using ledger = await startLedger(bench, directory);
  await updateLogOfLogs(ledger);
  return contextIds.length * entriesEach;
}

/** The page takes the time itself, so the interval of polling adds nothing. */
async function timeToShow(page: Tab, url: string, isShown: string): Promise<number> {
  await page.send("Page.enable");
  await page.evaluate("window.shownMs = undefined");
  const script = await page.send<{ identifier: string }>("Page.addScriptToEvaluateOnNewDocument", {
    source: `new MutationObserver((_, observer) => {
      if (!(${isShown})) return;
      window.shownMs = performance.now();
      observer.disconnect();
    }).observe(document, { childList: true, characterData: true, subtree: true })`,
  });
  await page.send("Page.navigate", { url });
  await until(url, () => page.evaluate("window.shownMs !== undefined"), 60_000);
  await page.send("Page.removeScriptToEvaluateOnNewDocument", script);
  return await page.evaluate("window.shownMs");
}

function withinSecond(what: string, value: number): Line {
  const time = { value, unit: "ms" } as const;
  return { what, ours: time, bar: { score: time, better: "less", atLeast: 1000 } };
}
