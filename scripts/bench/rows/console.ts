import { chromium, type Page } from "playwright-core";
import { createLedgerClient } from "../../../src/client/ledger-client.ts";
import { type Line, noneAllowed } from "../line.ts";
import { residentBytes } from "../measure/resident-bytes.ts";
import { observeEntries } from "../measure/shown-entries.ts";
import { percentile } from "../measure/statistics.ts";
import { startLedger } from "../peers/ledger.ts";
import { type Row, scratchDirectory } from "../run/bench.ts";

const largeBytes = 4 * 2 ** 20;
const large = `{"document":"${"some words ".repeat(largeBytes / 10).slice(0, largeBytes - 15)}"}`;

/** The page of a long and busy context in Chromium, through a crash of the server; and that of one with only large payloads. */
export const consolePage: Row = {
  name: "console",
  needs: ["chromium"],
  onRequest: true,
  run: async (bench) => {
    await using data = await scratchDirectory(bench, "console");
    await using servers = new AsyncDisposableStack();
    const ledger = servers.use(await startLedger(bench, data.path));
    const client = createLedgerClient({ url: ledger.url, onRetry: () => {} });
    const phaseMs = 5000 * bench.seconds;
    await ledger.fill("long", 1_000_000);
    for (let count = 0; count < 100; count++) await client.append("large", "documents", large);

    /** Appends 200 entries a second, every 400th of 4 MiB. Returns the last sequence. */
    const write = async (forMs: number): Promise<number> => {
      const beganMs = performance.now();
      for (let batch = 0; batch < forMs / 100; batch++) {
        await Bun.sleep(Math.max(0, beganMs + 100 * batch - performance.now()));
        const entries = Array.from({ length: 20 }, (_, index) => ({
          key: "facts",
          payload: index + (batch % 20) === 0 ? large : { batch, index },
        }));
        await client.appendBatch("long", entries);
      }
      return await ledger.latestSequence("long");
    };
    const crash = async (): Promise<void> => {
      await Bun.sleep(phaseMs);
      process.kill(ledger.pid, "SIGKILL");
      await Bun.sleep(1000);
      servers.use(await startLedger(bench, data.path, ["--http", `127.0.0.1:${ledger.ports.connect}`]));
    };
    return [
      ...(await measure("1M entries, 200/s, kill -9", `${ledger.url}/console/c/long`, async (page) => {
        const [latest] = await Promise.all([write(3 * phaseMs), crash()]);
        await page.locator(`a.sequence[href*="/${latest}/"]`).waitFor();
        return (await Promise.all([scroll(page, phaseMs), write(phaseMs)]))[0];
      })),
      ...(await measure("all of 4 MiB", `${ledger.url}/console/c/large`, async (page) => {
        await page.locator("button", { hasText: "Unfold all" }).click();
        return await scroll(page, phaseMs);
      })),
    ];
  },
};

/** Turns the wheel, and returns the times between frames. */
async function scroll(page: Page, forMs: number): Promise<number[]> {
  await page.evaluate(`{
    window.frameTimes = [];
    const frame = (time) => frameTimes.push(time) && requestAnimationFrame(frame);
    requestAnimationFrame(frame);
  }`);
  for (const endMs = performance.now() + forMs; performance.now() < endMs; await Bun.sleep(30))
    await page.mouse.wheel(0, 150);
  return await page.evaluate("frameTimes.slice(1).map((time, index) => time - frameTimes[index])");
}

async function measure(name: string, url: string, use: (page: Page) => Promise<number[]>): Promise<Line[]> {
  await using browser = await chromium.launch({
    executablePath: Bun.which("chromium") ?? "",
    args: ["--disable-gpu"],
  });
  const page = await browser.newPage();
  await page.goto(url);
  await page.locator(".sequence").first().waitFor();
  const shown = await observeEntries(page);
  const tab = await page.context().newCDPSession(page);
  const { processInfo } = await (await browser.newBrowserCDPSession()).send("SystemInfo.getProcessInfo");
  const renderers = processInfo.filter(({ type }) => type === "renderer");
  const [resident, heap]: [number[], number[]] = [[], []];
  let isUsed = true;
  const sample = async (): Promise<void> => {
    for (; isUsed; await Bun.sleep(100)) {
      // Spare renderers are smaller, and may have ended.
      resident.push(
        Math.max(...(await Promise.all(renderers.map(({ id }) => residentBytes(id).catch(() => 0))))),
      );
      heap.push((await tab.send("Runtime.getHeapUsage")).usedSize);
    }
  };
  const [frames] = await Promise.all([use(page).finally(() => (isUsed = false)), sample()]);
  const { seen, missed, doubled, rowsMax } = await shown();
  const peak = { value: percentile(resident, 1) / 1e6, unit: "MB" } as const;
  const what = `Console, ${name}:`;
  return [
    {
      what: `${what} renderer, peak`,
      ours: peak,
      against: { name: "when opened", value: (resident[0] ?? 0) / 1e6, unit: "MB" },
      bar: { score: peak, better: "less", atLeast: 300 },
    },
    { what: `${what} JS heap, peak`, ours: { value: percentile(heap, 1) / 1e6, unit: "MB" } },
    ...[50, 99].map((part): Line => ({
      what: `${what} frame while scrolling, p${part}`,
      ours: { value: percentile(frames, part / 100), unit: "ms" },
    })),
    noneAllowed(`${what} missed or doubled`, missed + doubled, `${seen} shown, at most ${rowsMax} at once`),
  ];
}
