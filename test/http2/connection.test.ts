import { afterAll, describe, expect, spyOn, test } from "bun:test";
import * as fc from "fast-check";
import { limits } from "../../src/core/limits.ts";
import { headerBlock } from "../../src/api/http2/hpack.ts";
import { until } from "../support/until.ts";
import { echo, MemoryClient, ok } from "./memory-client.ts";
import {
  ACK,
  bodyOf,
  CONTINUATION,
  DATA,
  END,
  END_HEADERS,
  endings,
  GOAWAY,
  grant,
  HEADERS,
  headers,
  hex,
  opening,
  PADDED,
  PING,
  post,
  PRIORITY,
  raw,
  RESET,
  settings,
  times,
  u32,
  WINDOW,
  zeros,
} from "./raw-frames.ts";

// Rates must not depend on the speed of the machine.
let nowMs = 1000;
const clock = spyOn(performance, "now").mockImplementation(() => nowMs);
afterAll(() => clock.mockRestore());

const MiB = 1024 * 1024;
const ping = raw(PING, 0, 0, Buffer.from("12345678"));
const shortHeaders = (id: number, flags = 0): Buffer => raw(HEADERS, END_HEADERS | flags, id, hex("838684"));
const repeated = (count: number, frame: Buffer): Buffer => Buffer.alloc(count * frame.length, frame);
const fullWindow = (id: number): Buffer =>
  repeated(limits.grpcStreamWindowBytes / 16_384, raw(DATA, 0, id, zeros(16_384)));
const wideOpen = [settings(4, 2 ** 30), grant(0, 2 ** 30)];
const pattern = (length: number, seed: number): Buffer => Buffer.alloc(length, `${seed} abcdefghijk`);

test("any split of the bytes gives the same requests and answers", async () => {
  const parts = fc.array(
    fc.record({ id: fc.constantFrom(1, 3, 5), size: fc.oneof(fc.nat(20), fc.nat(16_000)), pad: fc.nat(255) }),
    { maxLength: 20, size: "max" },
  );
  const cuts = fc.array(fc.oneof(fc.nat(12), fc.nat(100_000)), { maxLength: 100, size: "max" });
  await fc.assert(
    fc.property(parts, cuts, async (sent, sizes) => {
      const data = sent.map(({ id, size, pad }) =>
        raw(DATA, PADDED, id, Buffer.of(pad), pattern(size, pad), zeros(pad)),
      );
      const all = Buffer.concat([
        opening,
        ...wideOpen,
        times(3, (id) => headers(id, [...post, ["x", `${id}`]], 0, 20)),
        ...data,
        times(3, (id) => raw(DATA, END, id)),
      ]);
      let at = 0;
      const client = new MemoryClient(echo, zeros(0));
      const got = await client.send(...[...sizes, all.length].map((size) => all.subarray(at, (at += size))));
      expect(client.streams.map((stream) => stream.header("x"))).toEqual(["1", "3", "5"]);
      expect(endings(got)).toEqual(["answer", "answer", "answer"]);
      for (const id of [1, 3, 5])
        expect(bodyOf(got, id)).toEqual(
          Buffer.concat(sent.filter((one) => one.id === id).map(({ size, pad }) => pattern(size, pad))),
        );
    }),
  );
});

describe("answers", () => {
  test("use the client's windows to the last byte, and no further", async () => {
    const steps = fc.array(
      fc.tuple(
        fc.constantFrom<"initial" | 0 | 1 | 3>("initial", 0, 1, 3),
        fc.integer({ min: 1, max: 90_000 }),
      ),
      { maxLength: 15, size: "max" },
    );
    const total = 150_000;
    await fc.assert(
      fc.property(steps, async (changes) => {
        const client = new MemoryClient();
        for (const id of [1, 3] as const) {
          const stream = client.open();
          stream.respond(ok);
          for (let at = 0; at < total; at += 50_000)
            stream.write(pattern(total, id).subarray(at, at + 50_000));
          stream.end();
        }
        let initial = 65_535;
        const windows = { 0: 65_535, 1: 0, 3: 0 };
        for (const [what, bytes] of [...changes, [0, MiB], ["initial", MiB]] as const) {
          if (what === "initial") initial = bytes;
          else windows[what] += bytes;
          const got = await client.send(what === "initial" ? settings(4, bytes) : grant(what, bytes));
          windows[0] -= bodyOf(got).length;
          expect(windows[0]).toBeGreaterThanOrEqual(0);
          for (const id of [1, 3] as const) {
            const { length } = bodyOf(got, id);
            windows[id] -= length;
            if (length > 0) expect(initial + windows[id]).toBeGreaterThanOrEqual(0);
            if (windows[0] > 0 && initial + windows[id] > 0)
              expect(bodyOf(client.frames, id)).toEqual(pattern(total, id));
          }
        }
        expect(endings(client.frames)).toEqual(["answer", "answer"]);
      }),
      { numRuns: 50 },
    );
  });

  test("that are ready together leave in one write", async () => {
    const client = new MemoryClient(echo);
    const got = await client.send(times(100, (id) => [shortHeaders(id), raw(DATA, END, id, zeros(9))]));
    expect([endings(got).length, client.writes, client.connection.streams]).toEqual([100, 1, []]);
  });

  test("wait for a socket that is full, and a small one passes a large one", async () => {
    const client = new MemoryClient();
    await client.send(...wideOpen);
    client.isReading = false;
    for (const bytes of [4 * MiB, 1]) {
      const stream = client.open();
      stream.respond(ok);
      stream.write(zeros(bytes));
    }
    const got = await client.send();
    expect([bodyOf(got, 1).length <= MiB / 8, bodyOf(got, 3).length]).toEqual([true, 1]);
    client.isReading = true;
    client.connection.sender.drained();
    await client.send();
    expect(bodyOf(client.frames, 1).length).toBe(4 * MiB);
  });

  test("that a client takes as fast as they come leave turns to others", async () => {
    const client = new MemoryClient();
    await client.send(...wideOpen);
    const stream = client.open();
    stream.respond(ok);
    stream.onDrain = () => client.writes < 100 && stream.write(zeros(65_536));
    stream.onDrain();
    await new Promise(setImmediate);
    expect(client.writes).toBeLessThan(30);
    client.connection.lost();
  });

  test("to very many connections leave turns to others", async () => {
    const clients = Array.from({ length: 1000 }, () => new MemoryClient());
    const written = (): number => clients.filter(({ writes }) => writes > 0).length;
    await new Promise(setImmediate);
    expect(written()).toBeLessThan(500);
    const other = new MemoryClient();
    await new Promise((resolve) => process.nextTick(resolve));
    expect(other.writes).toBe(1);
    await until("all have their write", () => written() === clients.length);
  });

  test("confirm a smaller header table once, and continue long headers", async () => {
    const client = new MemoryClient();
    await client.send(settings(1, 0));
    const stream = client.open();
    stream.respond(ok);
    stream.end(headerBlock([["x", "y".repeat(20_000)]]));
    expect((await client.send()).map(({ type, flags, payload }) => [type, flags, payload[0]])).toEqual([
      [HEADERS, END_HEADERS, 0x20],
      [HEADERS, END, 0],
      [CONTINUATION, END_HEADERS, 0x79],
    ]);
  });
});

describe("a request", () => {
  test("gets more window only when it is read, and is reset beyond its window", async () => {
    const client = new MemoryClient();
    await client.send();
    const { body } = client.open();
    expect(await client.send(fullWindow(1))).toEqual([]);
    body.read({ data() {}, end() {} });
    const grants = (await client.send()).filter(({ type }) => type === WINDOW);
    for (const id of [0, 1])
      expect(grants.reduce((sum, one) => sum + (one.id === id ? one.payload.readUInt32BE() : 0), 0)).toBe(
        MiB,
      );
    body.pause(true);
    expect(await client.send(fullWindow(1))).toEqual([]);
    const got = await client.send(raw(DATA, 0, 1, zeros(1)));
    expect([endings(got), got.some(({ type, id }) => type === WINDOW && id === 0)]).toEqual([
      ["reset FLOW_CONTROL"],
      true,
    ]);
  });

  test("that was answered early may end short, which frees its place and wakes its client", async () => {
    const client = new MemoryClient();
    const stream = client.open([...post, ["content-length", "9000000"]]);
    stream.respond(ok);
    stream.end();
    expect(endings(await client.send(fullWindow(1), fullWindow(1)))).toEqual(["answer"]);
    expect(await client.send(raw(DATA, END, 1))).toMatchObject([{ type: PING }]);
    expect(client.connection.streams).toEqual([]);
  });

  test("that was answered early, like many others, does not flood its client with pings", async () => {
    const client = new MemoryClient((stream) => stream.respond(ok) && stream.end());
    await client.send(times(1201, shortHeaders));
    const pings = await client.send(times(1200, (id) => raw(DATA, END, id)));
    expect(pings.length).toBe(1);
    const reply = raw(PING, ACK, 0, pings[0]?.payload ?? zeros(0));
    expect(await client.send(reply, raw(DATA, END, 2401))).toMatchObject([{ type: PING }]);
  });

  test("that repeats its token has the first one, and other headers are joined", () => {
    const twice = ["a", "b"].flatMap((value) => Object.entries({ authorization: value, via: value }));
    const stream = new MemoryClient().open([...post, ...twice]);
    expect([stream.header("authorization"), stream.header("via")]).toEqual(["a", "a, b"]);
  });

  test("that waits is kept in few pieces, however small its frames", async () => {
    const client = new MemoryClient();
    const { body } = client.open();
    await client.send(...Array<Buffer>(3000).fill(raw(DATA, 0, 1, zeros(1))));
    const sizes: number[] = [];
    body.read({ data: ({ length }) => sizes.push(length), end() {} });
    expect(sizes).toEqual([1024, 1024, 952]);
  });

  test("that is reset or lost is closed, and never complete", async () => {
    const told: unknown[] = [];
    const client = new MemoryClient((stream) => {
      stream.body.read({ data() {}, end: () => told.push("end") });
      stream.onClose((code) => told.push(code));
    });
    await client.send(times(2, shortHeaders), raw(RESET, 0, 1, u32(0)), raw(DATA, END, 1));
    client.connection.lost();
    expect(told).toEqual([0, 8]);
  });
});

describe("a connection", () => {
  test("serves the calls that began before GOAWAY, and ends with the last", async () => {
    const client = new MemoryClient(echo);
    client.open();
    client.connection.goAway();
    expect([endings(await client.send(shortHeaders(3))), client.isEnded]).toEqual([
      ["goaway NO_ERROR", "reset REFUSED"],
      false,
    ]);
    expect([endings(await client.send(raw(DATA, END, 1))), client.isEnded]).toEqual([["answer"], true]);
  });

  test("ends after its last call if the client says GOAWAY", async () => {
    const client = new MemoryClient(echo);
    await client.send(shortHeaders(1), raw(GOAWAY, 0, 0, zeros(8)));
    expect(client.isEnded).toBe(false);
    expect([endings(await client.send(raw(DATA, END, 1))), client.isEnded]).toEqual([
      ["answer", "goaway NO_ERROR"],
      true,
    ]);
  });

  test.each<[string, number, (id: number) => Buffer[]]>([
    ["pings", limits.grpcIdleFramesMax, () => [ping]],
    ["priorities", limits.grpcIdleFramesMax, (id) => [raw(PRIORITY, 0, id, zeros(5))]],
    ["empty DATA frames", limits.grpcIdleFramesMax, () => [raw(DATA, 0, 1)]],
    ["SETTINGS", limits.grpcSettingsMax - 1, () => [settings(4, 1)]],
    [
      "cancelled calls",
      limits.grpcCancelledCallsMax,
      (id) => [shortHeaders(id + 2), raw(RESET, 0, id + 2, u32(8))],
    ],
    [
      "calls that the server must reset",
      limits.grpcCancelledCallsMax,
      (id) => [shortHeaders(id + 2), grant(id + 2, 0)],
    ],
  ])("ends after too many %s", async (_, count, make) => {
    const client = new MemoryClient();
    await client.send(shortHeaders(1), times(count, make));
    expect(client.isEnded).toBe(false);
    expect(endings(await client.send(...make(2 * count + 1)))).toEqual(["goaway CALM"]);
  });

  test("ends if its calls together send more than its window", async () => {
    const client = new MemoryClient();
    const count = limits.grpcConnectionWindowBytes / limits.grpcStreamWindowBytes;
    await client.send(times(count + 1, shortHeaders));
    for (let at = 1; at <= count; at += 1) client.connection.receive(fullWindow(2 * at + 1));
    expect(await client.send()).toEqual([]);
    expect(endings(await client.send(raw(DATA, 0, 1, zeros(1))))).toEqual(["goaway FLOW_CONTROL"]);
  });

  test("may ping with every call", async () => {
    const client = new MemoryClient(echo);
    await client.send(
      repeated(limits.grpcIdleFramesMax, ping),
      times(100, (id) => [shortHeaders(id, END), ping]),
    );
    expect(client.isEnded).toBe(false);
  });

  test.each([true, false])("may ping slowly for ever only if it reads the replies: %p", async (isReading) => {
    const client = Object.assign(new MemoryClient(), { isReading });
    for (let second = 0; second < 13; second += 1) {
      nowMs += 1000;
      await client.send(repeated(limits.grpcIdleFramesPerSecondMax, ping));
    }
    expect(client.isEnded).toBe(!isReading);
  });
});
