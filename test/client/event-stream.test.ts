import { expect, spyOn, test } from "bun:test";
import { Code, ConnectError } from "@connectrpc/connect";
import { streamEvents } from "../../src/client/event-stream.ts";

const policy = {
  attemptsMax: Infinity,
  retryMs: 30_000,
  backoff: { firstMs: 1, maxMs: 1 },
  random: () => 0,
  onRetry: () => {},
};

/** The first two calls break off. The second lasts a minute, with or without the server's heartbeats. */
async function eventsAfterTwoBreaks(hasHeartbeats: boolean): Promise<unknown[]> {
  let [nowMs, calls] = [0, 0];
  using _ = spyOn(performance, "now").mockImplementation(() => nowMs);
  async function* open(): AsyncGenerator<{ event: { case: string | undefined } }> {
    calls += 1;
    for (let seconds = 0; calls === 2 && seconds < 60; seconds += 10) {
      nowMs += 10_000;
      if (hasHeartbeats) yield { event: { case: undefined } };
    }
    if (calls <= 2) throw new ConnectError("the connection was closed", Code.Unavailable);
    yield { event: { case: "outcome" } };
  }
  const explain = (error: unknown): never => {
    throw error;
  };
  const stream = { name: "erasure", remedy: "", open, explain, policy, restarts: true };
  return await Array.fromAsync(streamEvents(stream, undefined));
}

test("an erasure outlasts two restarts between which the server has answered for longer than retryMs", async () => {
  expect(await eventsAfterTwoBreaks(true)).toEqual([{ case: "outcome" }]);
});

test("an erasure is given up once the server has been silent for retryMs", async () => {
  await expect(eventsAfterTwoBreaks(false)).rejects.toThrow("the connection was closed");
});
