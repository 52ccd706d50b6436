import { expect, spyOn, test } from "bun:test";
import { append, appendMany } from "../support/ledger-world.ts";
import { until } from "../support/until.ts";
import { type IndexServer, IndexWorld, type ServerOptions } from "./index-world.ts";

interface Talk extends AsyncDisposable {
  readonly server: IndexServer;
  /** Appends an entry in each second, and returns the index's lag after each. */
  readonly lags: (seconds: number) => Promise<number[]>;
  readonly lagAfterSecond: () => Promise<number>;
}

/** Resolves just after a batch. */
async function talking(options: ServerOptions = {}): Promise<Talk> {
  const world = new IndexWorld();
  const server = world.start(options);
  await append(server.ledger, "c");
  await server.catchUp();
  const running = server.job.start();
  const timers = spyOn(world.clock, "after");
  async function lagAfterSecond(): Promise<number> {
    timers.mockClear();
    await world.clock.advance(1000);
    await until("the job waits", async () => {
      await world.clock.advance(0);
      return timers.mock.calls.some(([ms]) => ms === 1000);
    });
    const { usable, order } = await server.derived.snapshot();
    return order.end - (usable?.position ?? 0);
  }
  async function lags(seconds: number): Promise<number[]> {
    const seen: number[] = [];
    while (seen.length < seconds) {
      await append(server.ledger, "c", { payload: "word" });
      seen.push(await lagAfterSecond());
    }
    return seen;
  }
  await lags(2);
  return { server, lags, lagAfterSecond, [Symbol.asyncDispose]: () => running.stop() };
}

test("entries gather for ten seconds, or until the ledger is quiet", async () => {
  await using talk = await talking();
  expect(await talk.lags(12)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 0, 1, 2]);
  expect(await talk.lagAfterSecond()).toBe(0);
});

test("many bytes or many entries end the gathering", async () => {
  await using talk = await talking();
  await append(talk.server.ledger, "c", { payload: new Uint8Array(2 ** 20) });
  expect(await talk.lags(2)).toEqual([0, 1]);
  await appendMany(talk.server.ledger, "c", 1024);
  expect(await talk.lagAfterSecond()).toBe(0);
});

test("a search finds gathered entries, and none gather after it", async () => {
  await using talk = await talking();
  expect(await talk.lags(2)).toEqual([1, 2]);
  expect(await talk.server.hits("word")).toHaveLength(4);
  expect(await talk.lags(3)).toEqual([0, 0, 0]);
});

test.each([[{ builder: { gathers: false } }], [{ others: { doesUpkeep: true } }]])(
  "nothing gathers with %j",
  async (options) => {
    await using talk = await talking(options);
    expect(await talk.lags(3)).toEqual([0, 0, 0]);
  },
);

test("the job of an index that was never built does not follow each append", async () => {
  const world = new IndexWorld();
  const server = world.start({ onlyKeeps: true });
  const running = server.job.start();
  for (let second = 0; second < 10; second += 1) {
    await append(server.ledger, "c");
    await world.clock.advance(1000);
  }
  expect(server.calls).toEqual(["state", "order"]);
  await running.stop();
});
