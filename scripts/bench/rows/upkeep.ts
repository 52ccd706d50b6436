import type { Line } from "../line.ts";
import { median } from "../measure/statistics.ts";
import { type Ledger, startLedger } from "../peers/ledger.ts";
import { type Bench, type Row, scratchDirectory } from "../run/bench.ts";
import { runChild } from "../run/child.ts";

/** How backups and erasures grow with ten times the entries, and what another client notices of them. */
export const upkeep: Row = {
  name: "upkeep",
  needs: [],
  onRequest: true,
  run: async (bench): Promise<readonly Line[]> => {
    const small = await measure(bench, 50_000);
    const large = await measure(bench, 500_000);
    return [...large.commands].flatMap(([name, { ms, appendMs }]): Line[] => {
      const smallMs = small.commands.get(name)?.ms ?? Number.NaN;
      return [
        {
          what: `${name} of 500,000 entries`,
          ours: { value: ms, unit: "ms" },
          against: { name: "of 50,000", value: smallMs, unit: "ms" },
          bar: { score: { value: ms / smallMs, unit: "x" }, better: "less", atLeast: 13 },
        },
        {
          what: "p50 of another client's appends meanwhile",
          ours: { value: appendMs, unit: "ms" },
          against: { name: "before", value: large.idleMs, unit: "ms" },
        },
      ];
    });
  },
};

interface Timed {
  readonly ms: number;
  readonly appendMs: number;
}

async function measure(
  bench: Bench,
  entries: number,
): Promise<{ idleMs: number; commands: Map<string, Timed> }> {
  await using ledger = await startLedger(bench);
  await using place = await scratchDirectory(bench, "backup");
  await ledger.fill("c", entries);
  const { appendMs: idleMs } = await whileAppending(ledger, Bun.sleep(1000 * bench.seconds));
  const commands = new Map<string, Timed>();
  for (const words of [
    ["backup", place.path],
    ["backup", "verify", place.path],
    ["erase", "c"],
  ]) {
    const command = runChild([...bench.server, ...words, "--url", ledger.url]);
    commands.set(words.slice(0, -1).join(" "), await whileAppending(ledger, command));
  }
  return { idleMs, commands };
}

async function whileAppending({ url }: Ledger, work: Promise<unknown>): Promise<Timed> {
  const beganMs = performance.now();
  const done = work.then(() => true);
  const times: number[] = [];
  while (!(await Promise.race([done, Bun.sleep(10)]))) {
    const sentMs = performance.now();
    const answer = await fetch(`${url}/v1/contexts/other/entries?key=k`, { method: "POST", body: "x" });
    const text = await answer.text();
    if (!answer.ok) throw new Error(`Cannot append: ${text}`);
    times.push(performance.now() - sentMs);
  }
  return { ms: performance.now() - beganMs, appendMs: median(times) };
}
