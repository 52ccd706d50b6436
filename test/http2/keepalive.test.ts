import { expect, test } from "bun:test";
import type { KeepaliveFailure } from "../../src/api/http2/keepalive.ts";
import { MemoryClient, ok } from "./memory-client.ts";
import { ACK, DATA, grant, PING, raw, type RawFrame, settings, zeros } from "./raw-frames.ts";

const MiB = 1024 * 1024;
/** Two minutes. */
const stalledChecks = 8;
const echoOf = (ping: RawFrame | undefined): Buffer => raw(PING, ACK, 0, ping?.payload ?? zeros(0));
const pingsOf = (frames: readonly RawFrame[]): RawFrame[] => frames.filter(({ type }) => type === PING);

function checks({ connection }: MemoryClient, count: number): (KeepaliveFailure | undefined)[] {
  return Array.from({ length: count }, () => connection.keepalive.check());
}

/** A client that was sent an answer and then a ping. Returns the pings within the answer, and the one behind it. */
async function pingedBehind(bytes: number, window = 2 ** 31 - 1) {
  const client = new MemoryClient();
  await client.send(settings(4, window), grant(0, 2 ** 30));
  const stream = client.open();
  stream.respond(ok);
  stream.write(zeros(bytes));
  const within = pingsOf(await client.send());
  checks(client, 1);
  const [behind] = pingsOf(await client.send());
  return { client, within, behind };
}

test("the echo of the server's ping is a sign of life, and no other", async () => {
  const client = new MemoryClient();
  const ping = raw(PING, 0, 0, Buffer.from("12345678"));
  expect((await client.send(ping)).at(-1)).toMatchObject({ flags: ACK, payload: ping.subarray(9) });
  checks(client, 1);
  const [asked] = await client.send(raw(PING, ACK, 0, zeros(8)), grant(0, 1));
  expect(checks(client, 1)).toEqual(["silent"]);
  await client.send(echoOf(asked));
  expect(checks(client, 1)).toEqual([undefined]);
});

test("an upload that goes on is a sign of life, but no trickle", async () => {
  const client = new MemoryClient();
  client.open();
  checks(client, 1);
  for (const bytes of [16_384, 16_384, 100]) {
    await client.send(raw(DATA, 0, 1, zeros(bytes)));
    expect(checks(client, 1)).toEqual([bytes > 100 ? undefined : "silent"]);
  }
});

/** Returns how many minutes pass until a client that does nothing is cut. */
function minutesUntilStalled(client: MemoryClient): number {
  return (checks(client, 1000).indexOf("stalled") + 1) / 4;
}

test("a client that takes nothing of its backlog is cut after two minutes", async () => {
  expect(minutesUntilStalled((await pingedBehind(MiB)).client)).toBe(2);
});

test.each<[string, (client: MemoryClient, within: RawFrame[]) => unknown]>([
  [
    "echoes the pings within the data, as nginx does",
    (client, within) => client.send(echoOf(within.shift())),
  ],
  ["opens a window, as HAProxy does", (client) => client.send(grant(1, 16_384))],
  ["makes room in the socket", ({ connection }) => connection.drained()],
])("a client with a backlog is alive while it %s", async (_, takeBytes) => {
  const { client, within } = await pingedBehind(MiB);
  for (let round = 0; round < 5; round += 1) {
    await takeBytes(client, within);
    expect(checks(client, stalledChecks)).toEqual(Array<undefined>(stalledChecks).fill(undefined));
  }
  expect(minutesUntilStalled(client)).toBeWithin(0.25, 5);
});

test("a proxy that has taken much at once gets time to pass it on, an hour at most", async () => {
  for (const [bytes, minutes] of [
    [600_000, 12],
    [100 * MiB, 62],
  ] as const) {
    const { client } = await pingedBehind(MiB, 65_535);
    await client.send(grant(1, bytes));
    expect(minutesUntilStalled(client)).toBe(minutes);
  }
});

test("a few bytes ahead of a ping, or a backlog that was read, give a client no more time", async () => {
  const few = await pingedBehind(100);
  expect(checks(few.client, 1)).toEqual(["silent"]);
  const { client, behind } = await pingedBehind(MiB);
  await client.send(echoOf(behind));
  expect(checks(client, 2)).toEqual([undefined, "silent"]);
});

test("a client with an ordinary window gets no pings within its data", async () => {
  expect((await pingedBehind(MiB, 4 * MiB)).within).toEqual([]);
});
