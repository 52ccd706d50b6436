import { afterAll, expect, test } from "bun:test";
import { isReleaseTier } from "../../../support/release-tier.ts";
import { startServerProcess } from "../../../support/server-process.ts";
import { sized, sizedLimitMs } from "../../../support/sized.ts";
import { testSeed } from "../../../support/test-seed.ts";
import { until } from "../../../support/until.ts";
import { withoutIndex } from "../../without-index.ts";
import type { LoggedCall } from "./model.ts";
import { ChatOwner } from "./random/chat-owner.ts";
import { RandomSession } from "./random/random-session.ts";
import { nextMoment } from "./truth.ts";

const server = await startServerProcess(withoutIndex);
afterAll(() => server[Symbol.asyncDispose]());
const firstSeed = testSeed(1);
const seeds = Array.from({ length: sized(isReleaseTier ? 30 : 5, 300) }, (_, at) => firstSeed + at);
const [periodCount, operationsOfPeriod] = [4, 5];

interface Period {
  readonly since: Date;
  readonly until: Date;
  readonly calls: readonly LoggedCall[];
}

test.each(seeds)(
  "after random operations the store has what the SDK's chat holds, and each period its tokens, seed %d",
  async (seed) => {
    const owner = new ChatOwner(server.url, `chat-${seed}`);
    const session = new RandomSession(seed, owner);
    try {
      const periods: Period[] = [];
      while (periods.length < periodCount) periods.push(await runPeriod(session, owner));
      expectApprovedToolsRanOnce(session);
      const { reportedCalls } = session.assistant;
      for (const period of periods) {
        const calls = period.calls.filter((call) => reportedCalls.includes(call));
        const sum = (kind: "input" | "output"): number =>
          calls.reduce((all, { tokens }) => all + (tokens?.[kind] ?? 0), 0);
        expect(await owner.tokensDuring(period.since, period.until)).toEqual({
          input: sum("input"),
          output: sum("output"),
        });
      }
    } catch (error) {
      console.error(`The operations of seed ${seed}: ${session.log.join(" ")}`);
      throw error;
    }
  },
  sizedLimitMs(120_000),
);

/** A follower watches meanwhile, and must end with what its store loads. */
async function runPeriod(session: RandomSession, owner: ChatOwner): Promise<Period> {
  const [since, firstCall] = [await nextMoment(), session.assistant.calls.length];
  const [store, following] = [owner.newStore(), new AbortController()];
  let followed: unknown;
  const follower = (async (): Promise<void> => {
    for await (const messages of store.follow(session.id, { signal: following.signal })) followed = messages;
  })();
  try {
    for (let count = 0; count < operationsOfPeriod; count++) await session.step();
    const last = await store.load(session.id);
    await until("a follower has the current branch", () => Bun.deepEquals(followed, last));
  } finally {
    following.abort();
    await follower;
  }
  return { since, until: await nextMoment(), calls: session.assistant.calls.slice(firstCall) };
}

function expectApprovedToolsRanOnce({ assistant: { toolRuns, calls }, approved }: RandomSession): void {
  expect(toolRuns).toEqual([...new Set(toolRuns)]);
  const payments = calls.flatMap(({ toolCalls }) => toolCalls).filter(({ tool }) => tool === "pay");
  expect(payments.filter(({ id }) => toolRuns.includes(id) && !approved.has(id))).toEqual([]);
}
