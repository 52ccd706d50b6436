import { describe, expect, test } from "bun:test";
import type { ChildSpec, SupervisionEvent } from "../../src/system/supervisor/spec.ts";
import { SupervisionTree } from "../../src/system/supervisor/supervision-tree.ts";
import { FakeClock, settled } from "./fake-clock.ts";
import { ScriptedWorker } from "./scripted-worker.ts";
import { uncaught } from "./uncaught.ts";

const boom = new Error("boom");

function setUp(children: readonly ChildSpec[]) {
  const clock = new FakeClock();
  const events: SupervisionEvent[] = [];
  const { within, fail } = uncaught();
  const tree = new SupervisionTree(
    { name: "root", children },
    { clock, within, onEvent: (event) => events.push(event) },
  );
  const statuses = () => tree.state().children.map(({ name, status }) => `${name} ${status}`);
  return { clock, events, tree, statuses, fail };
}

function abc(policy = {}) {
  const story: string[] = [];
  const [a, b, c] = ["a", "b", "c"].map((name) => new ScriptedWorker(name, story, policy)) as [
    ScriptedWorker,
    ScriptedWorker,
    ScriptedWorker,
  ];
  return { story, a, b, c, specs: [a.spec, b.spec, c.spec] };
}

test("An error that nobody catches in what a child has left behind is told, and the next life goes on", async () => {
  const events: SupervisionEvent[] = [];
  const lives: ((error: Error) => void)[] = [];
  const clock = new FakeClock();
  const tree = new SupervisionTree(
    { name: "root", children: [new ScriptedWorker("a").spec] },
    {
      clock,
      onEvent: (event) => events.push(event),
      within: (_path, failed, start) => {
        lives.push(failed);
        return start();
      },
    },
  );
  await tree.start();
  lives[0]?.(new Error("first"));
  await clock.advance(100);
  lives[0]?.(boom);
  expect(events.at(-1)).toEqual({ kind: "stop-failed", path: "root/a", error: boom });
  expect(tree.state().children[0]).toMatchObject({ restarts: 1, lastError: "first" });
  await tree.stop();
});

describe("start()", () => {
  test("starts the children in order, each after the one before runs", async () => {
    const { story, specs } = abc();
    const { tree, statuses } = setUp(specs);
    await tree.start();
    expect(story).toEqual(["start a", "start b", "start c"]);
    expect(statuses()).toEqual(["a running", "b running", "c running"]);
    expect(tree.state().status).toBe("running");
  });

  test("rejects and stops what runs if a child cannot start", async () => {
    const { story, b, specs } = abc();
    b.starts = [boom];
    const { tree, clock } = setUp(specs);
    await expect(tree.start()).rejects.toBe(boom);
    expect(story).toEqual(["start a", "start b", "stop a"]);
    expect(tree.state()).toMatchObject({ status: "failed", lastError: "boom" });
    expect(clock.pending).toBe(0);
  });

  test("rejects if a child throws before its first await", async () => {
    const worker = new ScriptedWorker("a", [], {
      start: () => {
        throw boom;
      },
    });
    await expect(setUp([worker.spec]).tree.start()).rejects.toBe(boom);
  });

  test("gives up a child that takes longer than startTimeoutMs and aborts its signal", async () => {
    const a = new ScriptedWorker("a");
    a.starts = ["never"];
    const { tree, clock, events } = setUp([a.spec]);
    const start = tree.start();
    start.catch(() => {});
    await clock.advance(999);
    expect(a.signals[0]?.aborted).toBe(false);
    await clock.advance(1);
    expect(a.signals[0]?.aborted).toBe(true);
    await clock.advance(500);
    await expect(start).rejects.toThrow("a did not start within 1000 ms");
    expect(events).toMatchObject([{ kind: "stop-failed", path: "root/a" }]);
  });

  test("stops a child that comes after its start was given up", async () => {
    const late = Promise.withResolvers<void>();
    const inner = new ScriptedWorker("a");
    const { tree, clock } = setUp([
      {
        ...inner.spec,
        start: async (context) => {
          await late.promise;
          return inner.spec.start(context);
        },
      },
    ]);
    const start = tree.start();
    start.catch(() => {});
    await clock.advance(1500);
    await expect(start).rejects.toThrow();
    late.resolve();
    await settled();
    expect(inner.aliveMax).toBe(1);
    expect(inner.alive).toBe(0);
  });
});

describe("stop()", () => {
  test("stops the children in reverse order, once", async () => {
    const { story, specs } = abc();
    const { tree, statuses } = setUp(specs);
    await tree.start();
    story.length = 0;
    await Promise.all([tree.stop(), tree.stop()]);
    await tree.stop();
    expect(story).toEqual(["stop c", "stop b", "stop a"]);
    expect(statuses()).toEqual(["a stopped", "b stopped", "c stopped"]);
    expect(tree.state().status).toBe("stopped");
  });

  test("goes on after stopTimeoutMs, and after a stop that throws, and reports both", async () => {
    const { a, b, c, specs } = abc();
    const { tree, clock, events } = setUp(specs);
    await tree.start();
    c.stops = "never";
    b.stops = boom;
    events.length = 0;
    const stop = tree.stop();
    await clock.advance(500);
    await stop;
    expect(a.alive).toBe(0);
    expect(events.filter(({ kind }) => kind === "stop-failed")).toEqual([
      { kind: "stop-failed", path: "root/c", error: new Error("c did not stop within 500 ms") },
      { kind: "stop-failed", path: "root/b", error: boom },
    ]);
  });

  test("before the start leaves nothing to start", async () => {
    const { story, specs } = abc();
    const { tree } = setUp(specs);
    await tree.stop();
    await expect(tree.start()).rejects.toThrow("stopped while starting");
    expect(story).toEqual([]);
  });

  test("during the start ends the start", async () => {
    const { story, b, specs } = abc();
    b.starts = ["never"];
    const { tree, clock } = setUp(specs);
    const start = tree.start();
    start.catch(() => {});
    await settled();
    const stop = tree.stop();
    await clock.advance(500);
    await stop;
    await expect(start).rejects.toThrow();
    expect(story).toEqual(["start a", "start b", "stop a"]);
    expect(clock.pending).toBe(0);
  });

  test("during the wait before a restart starts nothing any more", async () => {
    const { story, b, specs } = abc();
    const { tree, clock, statuses } = setUp(specs);
    await tree.start();
    b.crash(boom);
    await settled();
    expect(statuses()).toEqual(["a running", "b backing-off", "c running"]);
    story.length = 0;
    await tree.stop();
    await clock.advance(10_000);
    expect(story).toEqual(["stop c", "stop a"]);
    expect(clock.pending).toBe(0);
  });
});

describe("a crash", () => {
  test("restarts the child after the wait while its siblings go on", async () => {
    const { story, b, specs } = abc();
    const { tree, clock, statuses, events } = setUp(specs);
    await tree.start();
    story.length = 0;
    events.length = 0;
    b.crash(boom);
    await clock.advance(99);
    expect(story).toEqual(["stop b"]);
    await clock.advance(1);
    expect(story).toEqual(["stop b", "start b"]);
    expect(statuses()).toEqual(["a running", "b running", "c running"]);
    expect(tree.state().children[1]).toMatchObject({ restarts: 1, lastError: "boom", sinceMs: 0 });
    expect(events).toEqual([
      { kind: "crashed", path: "root/b", error: boom },
      { kind: "backing-off", path: "root/b", delayMs: 100 },
      { kind: "restarted", path: "root/b", tookMs: 0 },
    ]);
  });

  test("doubles the wait up to maxMs, and forgets crashes older than withinMs", async () => {
    const a = new ScriptedWorker("a");
    const { tree, clock, events } = setUp([a.spec]);
    await tree.start();
    for (let i = 0; i < 3; i += 1) {
      a.crash(boom);
      await clock.advance(250);
    }
    await clock.advance(10_000);
    a.crash(boom);
    await clock.advance(250);
    const delays = events.flatMap((event) => (event.kind === "backing-off" ? [event.delayMs] : []));
    expect(delays).toEqual([100, 200, 250, 100]);
    expect(tree.state().children[0]).toMatchObject({ status: "running", restarts: 4 });
  });

  test("in a restart counts like any other", async () => {
    const a = new ScriptedWorker("a");
    const { tree, clock, events } = setUp([a.spec]);
    await tree.start();
    a.starts = [new Error("port taken"), "never", "ok"];
    a.crash(boom);
    await clock.advance(100 + 200 + 1000 + 500 + 250);
    expect(events.flatMap((event) => (event.kind === "crashed" ? [event.error.message] : []))).toEqual([
      "boom",
      "port taken",
      "a did not start within 1000 ms",
    ]);
    expect(tree.state().children[0]).toMatchObject({ status: "running", restarts: 3 });
  });

  test("that comes before the start was noticed is not lost", async () => {
    const a = new ScriptedWorker("a");
    const { tree, clock } = setUp([
      {
        ...a.spec,
        start: async (context) => ({
          ...(await a.spec.start(context)),
          ...(a.alive === 1 && a.signals.length === 2 ? { crashed: Promise.resolve(boom) } : {}),
        }),
      },
    ]);
    await tree.start();
    a.crash(boom);
    await clock.advance(100);
    expect(a.signals).toHaveLength(2);
    await clock.advance(200);
    expect(a.signals).toHaveLength(3);
    expect(tree.state().children[0]).toMatchObject({ status: "running", restarts: 2 });
  });

  const ends: [string, (worker: ScriptedWorker) => void, string][] = [
    ["a rejection of crashed", (worker) => worker.reject("torn"), "torn"],
  ];
  for (const [name, end, message] of ends) {
    test(`is also ${name}`, async () => {
      const a = new ScriptedWorker("a");
      const { tree, clock } = setUp([a.spec]);
      await tree.start();
      end(a);
      await clock.advance(100);
      expect(tree.state().children[0]).toMatchObject({ status: "running", restarts: 1, lastError: message });
    });
  }

  test("counts once, however the child says it", async () => {
    const a = new ScriptedWorker("a", [], { maxRestarts: 1 });
    const { tree, clock, events, fail } = setUp([a.spec]);
    await tree.start();
    a.reject(boom);
    a.crash(boom);
    fail("root/a", boom);
    await clock.advance(100);
    expect(events.filter(({ kind }) => kind === "crashed")).toHaveLength(1);
    expect(tree.state().children[0]).toMatchObject({ status: "running", restarts: 1 });
  });

  test("of a former life is nothing to the next", async () => {
    const a = new ScriptedWorker("a");
    const { tree, clock, fail } = setUp([a.spec]);
    await tree.start();
    const { crash, reject } = a;
    fail("root/a", boom);
    await clock.advance(100);
    crash(boom);
    reject(boom);
    await clock.advance(1000);
    expect(tree.state().children[0]).toMatchObject({ status: "running", restarts: 1 });
  });

  test("after the stop began is nothing", async () => {
    const { a, b, specs } = abc();
    const { tree, clock, events } = setUp(specs);
    await tree.start();
    const stop = tree.stop();
    a.crash(boom);
    b.reject(boom);
    await stop;
    await clock.advance(1000);
    expect(events.map(({ kind }) => kind)).toEqual([
      ...Array(3).fill("started"),
      ...Array(3).fill("stopped"),
    ]);
  });

  test("never leaves two lives of one child side by side", async () => {
    const a = new ScriptedWorker("a", [], { maxRestarts: 100 });
    const { tree, clock, fail } = setUp([a.spec]);
    await tree.start();
    for (let i = 0; i < 20; i += 1) {
      a.crash(boom);
      fail("root/a", boom);
      await clock.advance(i * 20);
    }
    await clock.advance(1000);
    expect(a.aliveMax).toBe(1);
    expect(a.alive).toBe(1);
  });
});

describe("too many crashes", () => {
  test("stop all children and crash the tree", async () => {
    const { story, a, b, c, specs } = abc();
    const { tree, clock, events, statuses } = setUp(specs);
    await tree.start();
    for (let i = 0; i < 3; i += 1) {
      b.crash(boom);
      await clock.advance(250);
    }
    story.length = 0;
    b.crash(boom);
    const error = await tree.crashed;
    expect(error.message).toBe("root gave up on b after 3 restarts within 10000 ms: boom");
    expect(error.cause).toBe(boom);
    expect(story).toEqual(["stop c", "stop b", "stop a"]);
    expect([a.alive, b.alive, c.alive]).toEqual([0, 0, 0]);
    expect(statuses()).toEqual(["a stopped", "b stopped", "c stopped"]);
    expect(tree.state()).toMatchObject({ status: "failed", lastError: error.message });
    expect(events.filter(({ kind }) => kind === "gave-up")).toEqual([
      { kind: "gave-up", path: "root/b", error: boom, restarts: 3 },
    ]);
    await tree.stop();
    await clock.advance(10_000);
    expect(clock.pending).toBe(0);
    expect(story).toHaveLength(3);
  });

  for (let turns = 0; turns < 16; turns += 1) {
    test(`${turns} turns after the last child came up are not lost`, async () => {
      const { a, b, specs } = abc({ maxRestarts: 0 });
      const start = b.spec.start;
      const last: ChildSpec = {
        ...b.spec,
        start: async (context) => {
          const child = await start(context);
          let turned = Promise.resolve();
          for (let turn = 0; turn < turns; turn += 1) turned = turned.then(() => {});
          void turned.then(() => a.crash(boom));
          return child;
        },
      };
      const { tree } = setUp([...specs.slice(0, 1), last]);
      const error = await tree.start().then(
        () => tree.crashed,
        (reason: Error) => reason,
      );
      expect(error.message).toContain("boom");
      expect([a.alive, b.alive]).toEqual([0, 0]);
      expect(tree.state().status).toBe("failed");
    });
  }

  test("while the tree starts make the start fail", async () => {
    const { a, b, specs } = abc({ maxRestarts: 0 });
    b.starts = ["never"];
    const { tree, clock } = setUp(specs);
    const start = tree.start();
    start.catch(() => {});
    await settled();
    a.crash(boom);
    await clock.advance(500);
    await expect(start).rejects.toThrow("root gave up on a");
    expect([a.alive, b.alive]).toEqual([0, 0]);
  });

  test("of a nested supervisor restart it as a whole", async () => {
    const { story, a, b, c, specs } = abc({ maxRestarts: 0 });
    const [aSpec, bSpec, cSpec] = specs as [ChildSpec, ChildSpec, ChildSpec];
    const { tree, clock } = setUp([
      aSpec,
      {
        name: "inner",
        children: [bSpec, cSpec],
        maxRestarts: 1,
        withinMs: 10_000,
        backoff: { firstMs: 10, maxMs: 10 },
      },
    ]);
    await tree.start();
    story.length = 0;
    b.crash(boom);
    await clock.advance(9);
    expect(story).toEqual(["stop c", "stop b"]);
    await clock.advance(1);
    expect(story).toEqual(["stop c", "stop b", "start b", "start c"]);
    expect(tree.state()).toMatchObject({
      status: "running",
      children: [
        { name: "a", restarts: 0 },
        {
          name: "inner",
          restarts: 1,
          status: "running",
          children: [{ name: "b", status: "running" }, { name: "c" }],
        },
      ],
    });
    c.crash(boom);
    expect((await tree.crashed).message).toBe(
      "root gave up on inner after 1 restarts within 10000 ms: inner gave up on c after 0 restarts within 10000 ms: boom",
    );
    expect([a.alive, b.alive, c.alive]).toEqual([0, 0, 0]);
  });
});

test("A nested child is started again alone, and with its group once its restarts are used up", async () => {
  const { story, specs } = abc({ maxRestarts: 1 });
  const policy = { maxRestarts: 1, withinMs: 1000, backoff: { firstMs: 10, maxMs: 10 } };
  const { tree, clock, fail } = setUp([{ name: "inner", children: specs.slice(0, 2), ...policy }]);
  await tree.start();
  story.length = 0;
  fail("root/inner/a", boom);
  await clock.advance(100);
  expect(story).toEqual(["stop a", "start a"]);
  fail("root/inner/a", boom);
  await clock.advance(10);
  expect(story.slice(2)).toEqual(["stop b", "stop a", "start a", "start b"]);
  expect(tree.state().children[0]).toMatchObject({ name: "inner", status: "running", restarts: 1 });
});

test("state() says what runs, and since when", async () => {
  const { specs } = abc();
  const { tree, clock } = setUp(specs.slice(0, 1));
  await tree.start();
  await clock.advance(7);
  expect(tree.state()).toEqual({
    name: "root",
    status: "running",
    restarts: 0,
    sinceMs: 7,
    children: [{ name: "a", status: "running", restarts: 0, sinceMs: 7, children: [] }],
  });
});

test("onEvent that throws changes nothing", async () => {
  const { a, specs } = abc();
  const clock = new FakeClock();
  const onEvent = () => {
    throw boom;
  };
  const tree = new SupervisionTree({ name: "root", children: specs }, { clock, onEvent });
  await tree.start();
  a.crash(boom);
  await clock.advance(100);
  expect(tree.state().children.map(({ status }) => status)).toEqual(["running", "running", "running"]);
});
