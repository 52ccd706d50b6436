import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { once } from "node:events";
import { connect } from "node:http2";
import { connect as connectTcp } from "node:net";
import { compressionGzip } from "@connectrpc/connect-node";
import { limits } from "../../src/core/limits.ts";
import { gauge } from "../../src/core/memory-gauge.ts";
import {
  ampleMemoryBytes,
  divideMemory,
  memoryBytesMin,
  shares,
  sharesOf,
} from "../../src/core/memory-shares.ts";
import { ContextService } from "../../src/gen/converge/context/v1/context_pb.ts";
import { answerBudget, requestBudget } from "../../src/api/rpc/byte-budget.ts";
import { plainMessage } from "../../src/api/rpc/compression.ts";
import { cutStalledStreams, EventStream, onceEnded } from "../../src/api/rpc/http/event-stream.ts";
import { BodyReader, hasRoomForBody, letPass } from "../../src/api/rpc/http/received-body.ts";
import { ScanPool } from "../../src/answers/scan/scan-pool.ts";
import { createSystemClock } from "../../src/system/system-clock.ts";
import { frame, startListeners } from "../support/ledger-listeners.ts";
import { until } from "../support/until.ts";
import { RecordingSink } from "../support/ledger-sink.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";

const MiB = 2 ** 20;
const memory = { liveMib: 0, garbageMib: 0 };

function use(liveMib: number): void {
  memory.liveMib = liveMib;
  gauge.check();
}

beforeEach(() => {
  let nowMs = 0;
  divideMemory(256 * MiB);
  gauge.watch(256 * MiB, {
    usedBytes: () => (memory.liveMib + memory.garbageMib) * MiB,
    collect: () => (memory.garbageMib = 0),
    monotonicMs: () => (nowMs += 1000),
  });
  use(50);
});

afterEach(() => {
  divideMemory(ampleMemoryBytes);
  gauge.watch(Number.POSITIVE_INFINITY, undefined);
});

describe("the shares of memory", () => {
  test("have their full sizes with ample memory, and room for the largest batch with any", () => {
    expect(sharesOf(ampleMemoryBytes)).toEqual(sharesOf(2 ** 40));
    expect(sharesOf(ampleMemoryBytes).bodiesBytes).toBe(limits.bodiesBytesMax);
    expect(sharesOf(MiB)).toEqual(sharesOf(memoryBytesMin));
    expect(sharesOf(MiB).queuedBytes).toBeGreaterThan(1.5 * limits.batchBytesMax);
    expect(sharesOf(MiB).decompressions).toBe(1);
  });

  test("have their full sizes on a machine with 1 GB", () => {
    expect(sharesOf(900 * MiB)).toEqual(sharesOf(ampleMemoryBytes));
  });
});

test.each([
  [244, 183],
  [256, 192],
  [512, 336],
  [1024, 800],
])("a server with %d MiB drops compiled code above %d MiB", (limitMib, keptMib) => {
  const drops = [keptMib, keptMib + 1].map((usedMib) => {
    let isDropped = false;
    gauge.watch(limitMib * MiB, {
      usedBytes: () => usedMib * MiB,
      collect() {},
      dropCode: () => (isDropped = true),
      monotonicMs: () => 0,
    });
    gauge.check();
    return isDropped;
  });
  expect(drops).toEqual([false, true]);
});

test("the executable's pages take no room from calls", () => {
  const admitted = [384, 385].map((usedMib) => {
    gauge.watch(512 * MiB, { usedBytes: () => usedMib * MiB, collect() {}, monotonicMs: () => 0 });
    return gauge.hasRoom(MiB, "shared");
  });
  expect(admitted).toEqual([true, false]);
});

describe("a server with 2 GiB", () => {
  test("neither collects nor holds work back while a third is free", () => {
    let collections = 0;
    gauge.watch(2048 * MiB, {
      usedBytes: () => 1400 * MiB,
      collect: () => (collections += 1),
      monotonicMs: () => 0,
    });
    expect([gauge.hasRoom(MiB, "watch"), gauge.hasRoom(MiB, "shared"), collections]).toEqual([true, true, 0]);
  });

  test("leaves time for calls between long collections", () => {
    let [nowMs, collections] = [0, 0];
    const collect = (): void => {
      nowMs += 500;
      collections += 1;
    };
    gauge.watch(2048 * MiB, { usedBytes: () => 2000 * MiB, collect, monotonicMs: () => nowMs });
    for (let call = 0; call < 10; call += 1, nowMs += 200) gauge.hasRoom(2 * MiB, "alone");
    expect(collections).toBe(1);
  });
});

describe("a server with 256 MiB", () => {
  test("refuses requests beyond its smaller pool", () => {
    const budget = requestBudget();
    for (let call = 0; call < 5; call += 1) budget.open().add(3 * MiB);
    expect(() => budget.open().add(3 * MiB)).toThrow("unfinished requests");
  });

  test("lets one call at a time be larger than its pool, beside small ones", () => {
    const [answers, requests] = [answerBudget(), requestBudget()];
    using get = answers.open();
    get.set(limits.answerBytesMax);
    answers.open().add(3 * MiB);
    expect(answers.held).toBe(limits.answerBytesMax + 3 * MiB);
    using load = requests.open();
    expect(() => load.set(limits.answerBytesMax)).toThrow("unfinished requests");
    load.close();
    get.close();
    load.set(limits.answerBytesMax);
  });

  test("admits a large call only alone when memory is short, and none when it is full", () => {
    const budget = requestBudget();
    use(180);
    budget.open().add(MiB);
    expect(() => budget.open().add(MiB)).toThrow("short of memory");
    use(230);
    expect(() => requestBudget().open().add(MiB)).toThrow("short of memory");
  });

  test("admits the turns of several chats together while memory is short", () => {
    const [budget, scans] = [requestBudget(), new ScanPool(createSystemClock())];
    const scan = (): void => scans.open(undefined, new AbortController().signal).hold("value", MiB / 2);
    use(180);
    for (const call of [() => budget.open().add(MiB / 2), scan]) {
      for (let admitted = 0; admitted < 3; admitted += 1) call();
      expect(call).toThrow("short of memory");
    }
  });

  test("drops compiled code only if a collection leaves little room, and seldom", () => {
    let [usedMib, nowMs, drops] = [0, 0, 0];
    const dropCode = (): number => (drops += 1);
    gauge.watch(256 * MiB, {
      usedBytes: () => usedMib * MiB,
      collect() {},
      dropCode,
      monotonicMs: () => nowMs,
    });
    const counts = [180, 200, 220, 240].map((mib) => {
      [usedMib, nowMs] = [mib, nowMs + 70_000];
      gauge.check();
      return drops;
    });
    expect(counts).toEqual([0, 1, 1, 2]);
  });

  test("ends a scan that needs more when memory is full", () => {
    const slot = new ScanPool(createSystemClock()).open(undefined, new AbortController().signal);
    use(230);
    expect(() => slot.hold("value", MiB)).toThrow("short of memory");
  });

  test("collects the bodies of refused calls", async () => {
    memory.garbageMib = 100;
    const pieces = [new Uint8Array(MiB)].values();
    await letPass(async () => pieces.next());
    expect(memory.garbageMib).toBe(0);
  });

  test("decompresses only what has room", async () => {
    const [short, long] = [Bun.gzipSync(new Uint8Array(10)), Bun.gzipSync(new Uint8Array(7 * MiB))];
    const { load } = ContextService.method;
    use(150);
    expect(await plainMessage(compressionGzip, short, load)).toHaveLength(10);
    await expect(plainMessage(compressionGzip, long, load)).rejects.toThrow("short of memory");
  });

  test("refuses appends and lets watches wait until there is room again", async () => {
    const { ledger, clock } = ledgerWorld();
    const payload = new Uint8Array(MiB);
    await append(ledger, "c", { payload });
    use(230);
    await expect(append(ledger, "c", { payload })).rejects.toThrow("short of memory");
    const sink = new RecordingSink();
    const asked = {
      contextId: "c",
      from: { sequence: 0 },
      key: "",
      heartbeatMs: 0,
      resets: true,
      proofs: false,
    };
    await expect(ledger.watch(asked, sink)).rejects.toThrow("short of memory");
    use(50);
    const watcher = await ledger.watch(asked, sink);
    use(230);
    watcher.wake();
    for (let round = 0; round < 5; round += 1) await clock.advance(250);
    expect(sink.sequences).toEqual([]);
    // Above the mark for pages, where caches alone may keep a server for good.
    use(160);
    for (let round = 0; round < 5; round += 1) await clock.advance(250);
    expect(sink.sequences).toEqual([1]);
  });

  test("lets pages trickle out while memory stays short, the small ones first", () => {
    let nowMs = 0;
    gauge.watch(256 * MiB, { usedBytes: () => 160 * MiB, collect() {}, monotonicMs: () => nowMs });
    expect([MiB, MiB].map((bytes) => gauge.hasRoomForPage(bytes))).toEqual([true, false]);
    nowMs += 600;
    expect([3 * MiB, MiB].map((bytes) => gauge.hasRoomForPage(bytes))).toEqual([false, true]);
  });

  test("cuts an event stream whose client takes nothing, but not one that is read slowly", async () => {
    const told: unknown[] = [];
    const open = (name: string): EventStream => {
      const stream = new EventStream({ onRoom() {}, onGone: () => told.push(name) });
      onceEnded(new Response(stream.body), (how) => told.push(how));
      stream.write(new Uint8Array(3 * MiB));
      return stream;
    };
    const [stalled, slow] = [open("stalled"), open("slow")];
    await slow.body.getReader().read();
    cutStalledStreams(performance.now() + limits.answerStalledMs + 1);
    expect(told).toEqual(["cut", "stalled"]);
    for (const stream of [stalled, slow]) stream.end();
  });

  test("counts small unfinished bodies when memory is short, and still reads whole ones", async () => {
    const budget = requestBudget();
    const bodies = new BodyReader(budget);
    const read = (sent: number): ReturnType<BodyReader["read"]> => {
      const body = new ReadableStream<Uint8Array>({
        start(controller) {
          controller.enqueue(new Uint8Array(sent));
          if (sent === 65_000) controller.close();
        },
      });
      return bodies.read(new Request("http://localhost/", { method: "POST", body }), 65_000, MiB);
    };
    use(180);
    const refused = await Promise.race(Array.from({ length: 400 }, () => read(60_000)));
    expect(refused.rest).toBeDefined();
    expect((await read(65_000)).rest).toBeUndefined();
  });

  test("counts a small unfinished gRPC request when memory is short, and refuses calls when it is full", async () => {
    await using server = await startListeners();
    const session = connect(`http://127.0.0.1:${server.grpcPort}`).on("error", () => {});
    const headers = {
      ":method": "POST",
      ":path": "/converge.context.v1.ContextService/Append",
      "content-type": "application/grpc",
    };
    const begin = (): ReturnType<typeof session.request> => session.request(headers).on("error", () => {});
    try {
      use(150);
      begin().write(frame(Buffer.alloc(5000)).subarray(0, 4000));
      await until("the request counts", () => server.requests.held === 4000);
      use(240);
      const [answer] = await once(begin(), "response");
      expect(decodeURIComponent(answer["grpc-message"])).toContain("short of memory");
    } finally {
      session.destroy();
    }
  });

  test("closes a gRPC connection beyond its share", async () => {
    Object.assign(shares, { grpcConnections: 1 });
    await using server = await startListeners();
    const greeting = async (): Promise<[boolean, () => void]> => {
      const socket = connectTcp(server.grpcPort, "127.0.0.1");
      const isGreeted = await new Promise<boolean>((resolve) => {
        socket
          .once("data", () => resolve(true))
          .once("close", () => resolve(false))
          .on("error", () => {});
      });
      return [isGreeted, () => socket.destroy()];
    };
    const results = [await greeting(), await greeting()];
    for (const [, close] of results) close();
    expect(results.map(([isGreeted]) => isGreeted)).toEqual([true, false]);
  });

  test("reads only short bodies when memory is full", () => {
    const posts = ["100", "60000"].map(
      (length) => new Request("http://localhost/", { method: "POST", headers: { "content-length": length } }),
    );
    expect(posts.map(hasRoomForBody)).toEqual([true, true]);
    use(230);
    expect(posts.map(hasRoomForBody)).toEqual([true, false]);
  });
});
