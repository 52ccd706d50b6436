import { expect, test } from "bun:test";
import { NoticeBoard } from "../../src/server/notice-board.ts";
import { allJobs, startJob } from "../../src/system/tasks/background-job.ts";
import { LedgerClock, outcomeOf } from "../support/ledger-clock.ts";
import { silentLog } from "../support/silent-log.ts";

const backoff = { firstMs: 100, maxMs: 300 };

test.each([
  [{}, [0, 20, 40]],
  [{ firstDelayMs: 5 }, [5, 25, 45]],
])("a job with %j runs again after the delay that a run returns", async (first, expected) => {
  const clock = new LedgerClock();
  const times: number[] = [];
  const run = async (): Promise<number> => {
    times.push(clock.monotonicMs());
    return 20;
  };
  const job = startJob({ clock, run, ...first });
  await clock.advance(50);
  await job.stop();
  expect([times, clock.pending]).toEqual([expected, 0]);
});

test("failures back off and raise a notice; a success ends both", async () => {
  const clock = new LedgerClock();
  const notices = new NoticeBoard(silentLog, () => 0);
  const seen: [atMs: number, notice: string | undefined][] = [];
  const run = async (): Promise<number> => {
    if (seen.push([clock.monotonicMs(), notices.checks()[0]?.detail]) === 5) return 10;
    throw new Error(`run ${seen.length}`);
  };
  const notice = { notices, name: "job", afterFailures: 3, detail: String };
  const job = startJob({ clock, run, retry: { backoff, notice } });
  await clock.advance(1010);
  await job.stop();
  expect(seen).toEqual([
    [0, undefined],
    [100, undefined],
    [300, undefined],
    [600, "Error: run 3"],
    [900, "Error: run 4"],
    [910, undefined],
    [1010, undefined],
  ]);
});

test.each([
  ["without a retry policy", {}],
  ["that the policy does not retry", { retry: { backoff, isRetried: () => false } }],
])("a failure %s crashes the job, and a group with it", async (_, policy) => {
  const clock = new LedgerClock();
  const healthy = startJob({ clock, run: async () => 10 });
  const group = allJobs([
    healthy,
    startJob({ clock, run: () => Promise.reject(new Error("bug")), ...policy }),
  ]);
  expect([await group.crashed, clock.pending]).toEqual([new Error("bug"), 1]);
  await group.stop();
  expect(clock.pending).toBe(0);
});

test.each(["resolve", "reject"] as const)("stop() aborts the run and waits for it to %s", async (how) => {
  const clock = new LedgerClock();
  const end = Promise.withResolvers<number>();
  const signals: AbortSignal[] = [];
  const run = (signal: AbortSignal): Promise<number> => {
    signals.push(signal);
    return end.promise;
  };
  const job = startJob({ clock, run });
  const stopped = job.stop();
  expect([await outcomeOf(stopped), signals[0]?.aborted]).toEqual(["still waiting", true]);
  end[how](10);
  await stopped;
  expect([await outcomeOf(job.crashed), clock.pending]).toEqual(["still waiting", 0]);
});
