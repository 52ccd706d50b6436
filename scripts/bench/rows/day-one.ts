import { type Line, noneAllowed } from "../line.ts";
import { alternate } from "../measure/alternate.ts";
import { median } from "../measure/statistics.ts";
import { ccusageDaily, type DailyTokens } from "../peers/ccusage.ts";
import { type Bench, type Row, scratchDirectory } from "../run/bench.ts";
import { runMeasuredChild, startChild } from "../run/child.ts";
import { type History, writeHistory } from "./day-one/history.ts";
import { mcpLines } from "./day-one/mcp-answers.ts";

type Command = readonly string[];

const sessions = 100;

/** The first day with a coding agent's history: the sync, the usage report, and recall. */
export const dayOne: Row = {
  name: "day-one",
  needs: [],
  onRequest: true,
  async run(bench) {
    await using home = await scratchDirectory(bench, "day-one");
    const history = await writeHistory(home.path, sessions);
    // Other variables could name the real folders of the agents.
    const atHome = ["env", "-i", `PATH=${process.env["PATH"]}`, `HOME=${home.path}`];
    const memory = [...atHome, ...bench.server, "memory"];
    const lines = [
      await syncLine(bench, memory, history),
      ...(await usageLines(bench, memory, atHome, history)),
    ];

    await using served = startChild(memory);
    const [url] = await served.line(/http:\S+(?=\/console)/);
    const token = (await Bun.file(`${home.path}/.converge-ledger/admin.token`).text()).trim();
    return [...lines, ...(await mcpLines({ url, token }, history))];
  },
};

async function syncLine({ rounds }: Bench, memory: Command, { bytes }: History): Promise<Line> {
  const syncMs = async (): Promise<number> => (await runMeasuredChild([...memory, "sync"])).cpuMs;
  const firstMs = await syncMs();
  const laterMs: number[] = [];
  while (laterMs.length < rounds) laterMs.push(await syncMs());
  return {
    what: `CPU of a sync of ${Math.round(bytes / 1e6)} MB with nothing new`,
    ours: { value: median(laterMs), unit: "ms" },
    against: { name: "the first", value: firstMs, unit: "ms" },
    bar: {
      score: { value: (100 * median(laterMs)) / firstMs, unit: "%" },
      better: "less",
      atLeast: 5,
      aim: 1,
    },
  };
}

async function usageLines(bench: Bench, memory: Command, atHome: Command, history: History): Promise<Line[]> {
  const what = "CPU of memory usage, for all time";
  const first = await ledgerDaily(memory);
  const lines: Line[] = [
    differenceLine("the generated ones", first.tokens, history.tokens),
    { what: `${what}, first run`, ours: { value: first.cpuMs, unit: "ms" } },
  ];
  if (Bun.which("ccusage") === null) {
    bench.log("day-one: the comparison is skipped, not installed: ccusage");
    return lines;
  }
  const { ours, theirs, ratio } = await alternate(
    bench.rounds,
    async () => (await ledgerDaily(memory)).cpuMs,
    async () => (await ccusageDaily(atHome)).cpuMs,
  );
  return [
    ...lines,
    {
      what,
      ours: { value: ours, unit: "ms" },
      against: { name: "ccusage", value: theirs, unit: "ms" },
      bar: { score: { value: ratio, unit: "x" }, better: "less", atLeast: 0.5, aim: 0.2 },
    },
    differenceLine("those of ccusage", first.tokens, (await ccusageDaily(atHome)).tokens),
  ];
}

async function ledgerDaily(memory: Command): Promise<DailyTokens> {
  const { stdout, cpuMs } = await runMeasuredChild([...memory, "usage", "--during", "all", "--json"]);
  const { days } = JSON.parse(stdout) as { days: { day: string; tokens?: number }[] };
  const tokens = new Map<string, number>();
  for (const row of days) tokens.set(row.day, (tokens.get(row.day) ?? 0) + (row.tokens ?? 0));
  return { tokens, cpuMs };
}

function differenceLine(name: string, ours: DailyTokens["tokens"], theirs: DailyTokens["tokens"]): Line {
  const days = [...new Set([...ours.keys(), ...theirs.keys()])];
  const differing = days.filter((day) => ours.get(day) !== theirs.get(day));
  return noneAllowed(`Days whose tokens differ from ${name}`, differing.length, `of ${days.length}`);
}
