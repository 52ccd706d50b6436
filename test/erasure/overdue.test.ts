import { expect, spyOn, test } from "bun:test";
import { parseRetention } from "../../src/core/retention.ts";
import { OverdueJobs } from "../../src/record/erasure/overdue-jobs.ts";
import { startUpkeep } from "../../src/record/erasure/upkeep.ts";
import { NoticeBoard } from "../../src/server/notice-board.ts";
import { ledgerWorld } from "../support/ledger-world.ts";
import { startServerProcess } from "../support/server-process.ts";
import { silentLog } from "../support/silent-log.ts";
import { until } from "../support/until.ts";
import { never } from "./erasing.ts";

const hourMs = 3_600_000;

/** A job with rounds every hour, whose clock moves only by `pass`. */
function hourlyJob() {
  let nowMs = 0;
  const overdue = new OverdueJobs({ monotonicMs: () => nowMs });
  const pass = (hours: number): void => void (nowMs += hours * hourMs);
  const round = (hours: number, signal = never): Promise<number> =>
    overdue.measured("job", async () => {
      pass(hours);
      return Math.max(0, 1 - hours) * hourMs;
    })(signal);
  return { overdue, pass, round, hoursBehind: () => (overdue.seconds()[0]?.[1] ?? NaN) / 3600 };
}

test("a job is not overdue while it rests, and is once its next round is late", async () => {
  const { pass, round, hoursBehind } = hourlyJob();
  await round(0);
  pass(1);
  expect(hoursBehind()).toBe(0);
  pass(2);
  expect(hoursBehind()).toBe(2);
});

test("a job stays overdue after a long round, until it has caught up", async () => {
  const { round, hoursBehind } = hourlyJob();
  await round(8);
  expect(hoursBehind()).toBe(8);
  await round(0);
  expect(hoursBehind()).toBe(0);
});

test("a round that fails or is stopped does not count, and nor does a restart of the job", async () => {
  const { overdue, pass, round, hoursBehind } = hourlyJob();
  const failing = overdue.measured("job", () => Promise.reject(new Error("no round")));
  pass(3);
  await expect(failing(never)).rejects.toThrow("no round");
  await round(0, AbortSignal.abort());
  expect(hoursBehind()).toBe(3);
});

test("a rule whose round hangs is overdue", async () => {
  const { ledger, clock } = ledgerWorld();
  const local = ledger.erasures;
  const round = Promise.withResolvers<void>();
  const expire = spyOn(local, "expire").mockImplementation(() => round.promise);
  const overdue = new OverdueJobs(clock);
  const rules = ["logs/*=30d"].flatMap((text) => parseRetention(text) ?? []);
  const notices = new NoticeBoard(silentLog, () => 0);
  const upkeep = startUpkeep({ local, peers: local, rules, clock, notices, overdue, log: silentLog });
  await clock.advance(1000);
  await until("the round has begun", () => expire.mock.calls.length === 1);
  await clock.advance(9000);
  expect(overdue.seconds()).toContainEqual(["retention-1", 10]);
  round.resolve();
  await upkeep.stop();
});

test("the metric has a task for each kind of rule that erases", async () => {
  await using server = await startServerProcess({
    flags: [
      ...["--retain", "logs/*=30d", "--retain", "held/*=forever", "--retain-idle", "idle/*=30d"],
      ...["--retain-conversations", "chats/*=30d", "--retain-traces", "otel/*=30d"],
    ],
  });
  const text = await (await fetch(`${server.url}/metrics`)).text();
  const series = text.matchAll(/^converge_ledger_retention_overdue_seconds\{task="(.+)"\} \d+$/gm);
  expect(Array.from(series, ([, task]) => task)).toEqual([
    "erasing",
    "retention-1",
    "retention-3",
    "retention-conversations",
    "retention-traces",
  ]);
});
