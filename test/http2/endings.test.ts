import { afterEach, beforeEach, expect, jest, test } from "bun:test";
import { limits } from "../../src/core/limits.ts";
import { echo, MemoryClient, ok } from "./memory-client.ts";
import { ACK, DATA, END, endings, GOAWAY, headers, PING, post, raw, RESET, zeros } from "./raw-frames.ts";

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

/** Lets time pass, and returns how streams have ended in it. */
async function after(client: MemoryClient, ms: number): Promise<string[]> {
  const before = client.frames.length;
  jest.advanceTimersByTime(ms);
  await client.send();
  return endings(client.frames.slice(before));
}

async function refusedUpload(): Promise<MemoryClient> {
  const client = new MemoryClient((stream) => stream.respond(ok) && stream.end());
  expect(endings(await client.send(headers(1)))).toEqual(["answer"]);
  return client;
}

test("a refused upload is reset after a silence, which frees its place", async () => {
  const client = await refusedUpload();
  expect(await after(client, limits.refusedRequestSilenceMs - 1)).toEqual([]);
  expect(await after(client, 1)).toEqual(["reset NO_ERROR"]);
  expect(client.connection.streams).toEqual([]);
});

test("a refused upload that keeps coming is let pass, but not for ever", async () => {
  const client = await refusedUpload();
  let passedMs = 0;
  for (; passedMs < 60_000 && client.connection.streams.length > 0; passedMs += 1000) {
    await client.send(raw(DATA, 0, 1, zeros(1)));
    await after(client, 1000);
  }
  expect(passedMs).toBeWithin(limits.refusedRequestMsMax, limits.refusedRequestMsMax + 3000);
});

test("a refused upload that its client ends is not reset", async () => {
  const client = await refusedUpload();
  await client.send(raw(DATA, END, 1));
  await after(client, 60_000);
  expect(client.frames.filter(({ type }) => type === RESET)).toEqual([]);
});

test("a stop serves the calls that arrive until the client has seen the first GOAWAY", async () => {
  const client = new MemoryClient(echo);
  await client.send();
  client.connection.announceGoAway();
  const [first, ping] = await client.send();
  expect([first?.type, first?.payload.readUInt32BE(0), ping?.type]).toEqual([GOAWAY, 2 ** 31 - 1, PING]);
  expect([endings(await client.send(headers(1, post, END))), client.isEnded]).toEqual([["answer"], false]);
  const [second] = await client.send(raw(PING, ACK, 0, ping?.payload ?? zeros(0)));
  expect([second?.type, second?.payload.readUInt32BE(0), client.isEnded]).toEqual([GOAWAY, 1, true]);
});
