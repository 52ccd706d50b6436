import { afterEach, describe, expect, jest, test } from "bun:test";
import { createSocket, type Socket } from "node:dgram";
import { until } from "../../support/until.ts";
import { StallClock, stallMsMin, Timers } from "../../../src/cluster/membership/timers.ts";

const made: Timers[] = [];

function makeTimers(clock = new StallClock(() => performance.now())): { clock: StallClock; timers: Timers } {
  const timers = new Timers(clock);
  made.push(timers);
  return { clock, timers };
}

afterEach(() => {
  for (const timers of made.splice(0)) timers.close();
  jest.useRealTimers();
});

/** Makes timers on a fake event loop. `pass` lets it turn for so long; `stall` moves the time while it does not turn. */
function onFakeLoop(): { timers: Timers; nowMs(): number; pass(ms: number): void; stall(ms: number): void } {
  jest.useFakeTimers();
  let nowMs = 0;
  return {
    timers: makeTimers(new StallClock(() => nowMs)).timers,
    nowMs: () => nowMs,
    pass(ms) {
      for (let step = 0; step < ms; step += 1) {
        nowMs += 1;
        jest.advanceTimersByTime(1);
      }
    },
    stall(ms) {
      nowMs += ms;
    },
  };
}

/** Holds the event loop. */
function block(ms: number): void {
  const endMs = performance.now() + ms;
  while (performance.now() < endMs);
}

describe("Timers", () => {
  test("ring in the order of their times, those of one time in the order they were set, none too early", async () => {
    // Time stands still until all are set, however long that takes.
    let beganMs = Number.POSITIVE_INFINITY;
    const { clock, timers } = makeTimers(new StallClock(() => Math.max(0, performance.now() - beganMs)));
    const rung: { number: number; afterMs: number; atMs: number }[] = [];
    // A fixed permutation of many delays, with repetitions.
    const delays = Array.from({ length: 500 }, (_, index) => ((index * 7919) % 101) / 2);
    for (const [number, afterMs] of delays.entries())
      timers.after(afterMs, () => rung.push({ number, afterMs, atMs: clock.nowMs() }));
    beganMs = performance.now();
    await until("all timers", () => rung.length === delays.length);
    expect(rung.filter(({ afterMs, atMs }) => atMs < afterMs)).toEqual([]);
    const inOrder = rung.toSorted((one, other) => one.afterMs - other.afterMs || one.number - other.number);
    expect(rung).toEqual(inOrder);
  });

  test("of one time ring in the order they were set", async () => {
    let realMs = 0;
    const { timers } = makeTimers(new StallClock(() => realMs));
    const rung: number[] = [];
    for (let number = 0; number < 50; number += 1) timers.after(5, () => rung.push(number));
    realMs = 5;
    await until("all timers", () => rung.length === 50);
    expect(rung).toEqual(Array.from({ length: 50 }, (_, number) => number));
  });

  test("set while others ring wait for a later turn", async () => {
    const { timers } = makeTimers();
    const turns: number[] = [];
    let turn = 0;
    timers.after(0, () => {
      timers.after(0, () => turns.push(turn));
      turns.push(turn);
      setImmediate(() => (turn += 1));
    });
    await until("both", () => turns.length === 2);
    expect(turns).toEqual([0, 1]);
  });

  test("cancelled do not ring, nor do any once closed", async () => {
    const { timers } = makeTimers();
    const rung: string[] = [];
    const cancel = timers.after(1, () => rung.push("cancelled"));
    timers.after(2, () => {
      rung.push("closer");
      timers.close();
    });
    timers.after(2, () => rung.push("after close"));
    cancel();
    cancel();
    await until("the last", () => rung.length > 0);
    timers.after(0, () => rung.push("set after close"));
    await new Promise((resolve) => setTimeout(resolve, 20));
    expect(rung).toEqual(["closer"]);
  });

  test("use one timeout, which wakes once a second if nothing is due", async () => {
    const real = globalThis.setTimeout;
    const waits: number[] = [];
    const running = new Set<unknown>();
    const realClear = globalThis.clearTimeout;
    globalThis.setTimeout = ((ring: () => void, ms: number) => {
      waits.push(ms);
      const timeout = real(() => {
        running.delete(timeout);
        ring();
      }, ms);
      running.add(timeout);
      return timeout;
    }) as typeof setTimeout;
    globalThis.clearTimeout = ((timeout: Timer | undefined) => {
      running.delete(timeout);
      realClear(timeout);
    }) as typeof clearTimeout;
    try {
      const { timers } = makeTimers(new StallClock(() => 0));
      for (const afterMs of [50_000, 10_000, 500, 200, 30_000]) timers.after(afterMs, () => undefined);
      expect(running.size).toBe(1);
      expect(waits).toEqual([1000, 500, 200]);
      timers.close();
      expect(running.size).toBe(0);
    } finally {
      globalThis.setTimeout = real;
      globalThis.clearTimeout = realClear;
    }
  });
});

describe("after a stall timers", () => {
  async function socket(): Promise<Socket> {
    const opened = createSocket("udp4");
    await new Promise<void>((resolve) => opened.bind(0, "127.0.0.1", resolve));
    return opened;
  }

  test("ring after what the sockets received in it was read", async () => {
    const { clock, timers } = makeTimers();
    const [receiver, sender] = [await socket(), await socket()];
    const events: string[] = [];
    receiver.on("message", () => events.push("packet"));
    timers.after(30, () => events.push("timer"));
    sender.send("x", receiver.address().port, "127.0.0.1");
    block(400);
    await until("both", () => events.length === 2);
    expect(events).toEqual(["packet", "timer"]);
    expect(clock.takeStalledMs()).toBeGreaterThan(200);
    receiver.close();
    sender.close();
  });

  test("that were not due before it keep their distance", () => {
    const loop = onFakeLoop();
    const rung: [string, number][] = [];
    loop.timers.after(20, () => rung.push(["first", loop.nowMs()]));
    loop.timers.after(320, () => rung.push(["second", loop.nowMs()]));
    loop.stall(500);
    loop.pass(400);
    const [first, second] = rung;
    expect([first?.[0], second?.[0]]).toEqual(["first", "second"]);
    // Both were due when the loop went on. The first rings after a rest of 20 ms, the second does not ring with it.
    expect((second?.[1] ?? 0) - (first?.[1] ?? 0)).toBeGreaterThan(200);
  });

  test("ring all the same if the event loop stalls all the time", async () => {
    const { timers } = makeTimers();
    let rung = 0;
    let isOver = false;
    const stall = (): void => {
      block(230);
      if (!isOver) setTimeout(stall, 0);
    };
    timers.after(1, () => {
      rung += 1;
      timers.after(1, () => (rung += 1));
    });
    stall();
    try {
      await until("both timers", () => rung === 2);
    } finally {
      isOver = true;
    }
  });
});

function clockAt(startMs: number): { clock: StallClock; pass(ms: number): number } {
  let realMs = startMs;
  const clock = new StallClock(() => realMs);
  return {
    clock,
    pass: (ms) => {
      realMs += ms;
      return clock.nowMs();
    },
  };
}

describe("StallClock", () => {
  test("goes as long as nothing is expected", () => {
    const { clock, pass } = clockAt(1000);
    expect([clock.nowMs(), pass(50), pass(100_000)]).toEqual([1000, 1050, 101_050]);
    expect([clock.stoodMs, clock.takeStalledMs()]).toEqual([0, 0]);
  });

  test("goes on when a turn is a little late", () => {
    const { clock, pass } = clockAt(0);
    clock.expectTurn(1000);
    expect(pass(1000 + stallMsMin - 1)).toBe(1000 + stallMsMin - 1);
    expect(clock.stoodMs).toBe(0);
  });

  test("stands still from the moment a turn was due", () => {
    const { clock, pass } = clockAt(0);
    clock.expectTurn(1000);
    expect(pass(900)).toBe(900);
    expect(pass(3000)).toBe(1000);
    expect([clock.stoodMs, clock.takeStalledMs(), clock.takeStalledMs()]).toEqual([2900, 2900, 0]);
    clock.expectTurn(1500);
    expect(pass(400)).toBe(1400);
  });

  test("counts a stall once, whoever reads it how often", () => {
    const { clock, pass } = clockAt(0);
    clock.expectTurn(100);
    pass(5000);
    expect([pass(1), pass(10), pass(100)]).toEqual([101, 111, 211]);
    expect(clock.takeStalledMs()).toBe(4900);
  });

  test("never goes back: who was late and read it went on until then", () => {
    const { clock, pass } = clockAt(0);
    clock.expectTurn(100);
    expect([pass(250), pass(1000), pass(150)]).toEqual([250, 250, 400]);
    expect(clock.takeStalledMs()).toBe(1000);
  });

  test("adds up several stalls until they are taken", () => {
    const { clock, pass } = clockAt(0);
    clock.expectTurn(100);
    pass(600);
    clock.expectTurn(200);
    pass(1100);
    expect([clock.nowMs(), clock.takeStalledMs(), clock.stoodMs]).toEqual([200, 1500, 1500]);
  });
});

test("Timers ring in order although a ringing one cancels most others", async () => {
  const timers = new Timers(new StallClock(() => performance.now()));
  const rung: number[] = [];
  timers.after(1, () => {
    for (const [number, cancel] of cancels.entries()) if (number % 100 !== 0) cancel();
  });
  const cancels = Array.from({ length: 300 }, (_, number) => timers.after(1, () => rung.push(number)));
  await new Promise<void>((resolve) => timers.after(1, resolve));
  timers.close();
  expect(rung).toEqual([0, 100, 200]);
});
