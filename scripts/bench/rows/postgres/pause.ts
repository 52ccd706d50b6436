import { type Line, noneAllowed } from "../../line.ts";
import type { Ledger } from "../../peers/ledger.ts";
import { startDatabase, startLedgerOn } from "../../peers/postgres.ts";
import type { Bench } from "../../run/bench.ts";
import { fallibleUnaryLoad, warmUpMs } from "../../run/load.ts";
import { appends } from "./loads.ts";

const streams = 4;
const waitMsMax = 500;
const beforePauseMs = 250;

/** Two servers append to the same contexts and one is stopped, each in turn: the longest wait at the other. */
export async function pauseLines(bench: Bench): Promise<readonly Line[]> {
  await using database = await startDatabase(bench);
  await using first = await startLedgerOn(bench, database);
  await using second = await startLedgerOn(bench, database);
  // A shorter pause could not miss the goal.
  const pauseMs = Math.max(1000 * bench.seconds, 2 * waitMsMax);
  const load = async (at: Ledger) =>
    await fallibleUnaryLoad(bench, appends(at, "shared", streams, (beforePauseMs + pauseMs) / 1000));
  let [done, failed] = [0, 0];
  const longestWaitMs = async (measured: Ledger, other: Ledger): Promise<number> => {
    const [result] = await Promise.all([load(measured), load(other)]);
    done += result.done;
    failed += result.failed;
    return Math.max(result.max_us, result.unanswered_us ?? 0) / 1000;
  };
  await longestWaitMs(first, second);
  const [calm, paused]: [number[], number[]] = [[], []];
  for (let round = 0; round < bench.failovers; round++) {
    const [measured, other] = round % 2 === 0 ? [first, second] : [second, first];
    calm.push(await longestWaitMs(measured, other));
    using _ = pauseAfter(other, warmUpMs + beforePauseMs);
    paused.push(await longestWaitMs(measured, other));
  }
  const longest = { value: Math.max(...paused), unit: "ms" } as const;
  return [
    {
      what: "PostgreSQL: longest Append while another server of the same contexts is stopped",
      ours: longest,
      against: { name: "while it runs", value: Math.max(...calm), unit: "ms" },
      bar: { score: longest, better: "less", atLeast: waitMsMax },
      note: `${paused.length} times for ${pauseMs} ms`,
    },
    noneAllowed("calls that failed at the server that runs", failed, `${done} measured`),
  ];
}

/** The pause ends with the scope. */
function pauseAfter({ pid }: Ledger, ms: number): Disposable {
  const timer = setTimeout(() => process.kill(pid, "SIGSTOP"), ms);
  return {
    [Symbol.dispose]: () => {
      clearTimeout(timer);
      process.kill(pid, "SIGCONT");
    },
  };
}
