import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { compressionGzip } from "@connectrpc/connect-node";
import { limits } from "../../src/core/limits.ts";
import { gauge } from "../../src/core/memory-gauge.ts";
import { ampleMemoryBytes, divideMemory, memoryBytesMin, sharesOf } from "../../src/core/memory-shares.ts";
import { ContextService } from "../../src/gen/converge/context/v1/context_pb.ts";
import { answerBudget, requestBudget } from "../../src/rpc/byte-budget.ts";
import { plainMessage } from "../../src/rpc/compression.ts";
import { letPass } from "../../src/rpc/http/received-body.ts";
import { ScanPool } from "../../src/search/scan/scan-pool.ts";
import { createSystemClock } from "../../src/system/system-clock.ts";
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
    const terms = { key: "", heartbeatMs: 0, resets: true, proofs: false };
    (await ledger.watch({ contextId: "c", from: { sequence: 0 }, ...terms }, sink)).wake();
    for (let round = 0; round < 5; round += 1) await clock.advance(250);
    expect(sink.sequences).toEqual([]);
    use(50);
    for (let round = 0; round < 5; round += 1) await clock.advance(250);
    expect(sink.sequences).toEqual([1]);
  });
});
