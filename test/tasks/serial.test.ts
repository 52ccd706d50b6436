import { describe, expect, test } from "bun:test";
import { KeyedSerialQueue, SerialQueue, singleFlight } from "../../src/system/tasks/serial.ts";
import { nextTurn, outcomeOf } from "../support/ledger-clock.ts";

/** Tasks that note their start, and end when the test settles them. */
function heldTasks() {
  const started: string[] = [];
  const ends = new Map<string, PromiseWithResolvers<string>>();
  const task = (name: string) => (): Promise<string> => {
    const end = Promise.withResolvers<string>();
    started.push(name);
    ends.set(name, end);
    return end.promise;
  };
  const succeed = (name: string): Promise<void> => {
    ends.get(name)?.resolve(name);
    return nextTurn();
  };
  const fail = (name: string): Promise<void> => {
    ends.get(name)?.reject(new Error(name));
    return nextTurn();
  };
  return { started, task, succeed, fail };
}

describe("SerialQueue", () => {
  test("starts a task after the earlier one has ended, also by a failure", async () => {
    const { started, task, succeed, fail } = heldTasks();
    const queue = new SerialQueue();
    const results = Promise.all([queue.run(task("a")).catch(String), queue.run(task("b"))]);
    await nextTurn();
    expect([started, queue.isIdle]).toEqual([["a"], false]);
    await fail("a");
    await succeed("b");
    expect([await results, queue.isIdle]).toEqual([["Error: a", "b"], true]);
  });

  test("runs queued tasks after close(), and refuses new ones", async () => {
    const queue = new SerialQueue();
    const queued = queue.run(async () => "queued");
    queue.close(() => new Error("closed"));
    expect([await queue.run(async () => "late").catch(String), await queued]).toEqual([
      "Error: closed",
      "queued",
    ]);
  });
});

describe("KeyedSerialQueue", () => {
  test("orders the tasks of one key, and lets other keys pass", async () => {
    const { started, task, succeed, fail } = heldTasks();
    const queue = new KeyedSerialQueue();
    const results = [
      queue.run("a", task("a1")).catch(String),
      queue.run("a", task("a2")),
      queue.run("b", task("b1")),
    ];
    expect(started).toEqual(["a1", "b1"]);
    await fail("a1");
    results.push(queue.run("a", task("a3")));
    await nextTurn();
    expect(started).toEqual(["a1", "b1", "a2"]);
    for (const name of ["a2", "a3", "b1"]) await succeed(name);
    expect(await Promise.all(results)).toEqual(["Error: a1", "a2", "b1", "a3"]);
  });

  test("settled() waits for earlier tasks only", async () => {
    const { task, succeed } = heldTasks();
    const queue = new KeyedSerialQueue();
    void queue.run("a", task("earlier"));
    const settled = queue.settled("a");
    void queue.run("a", task("later"));
    expect(await outcomeOf(settled)).toBe("still waiting");
    await succeed("earlier");
    expect(await outcomeOf(settled)).toBeUndefined();
  });
});

test("singleFlight() answers all calls during a run with one later run, also after a failure", async () => {
  const { started, task, succeed, fail } = heldTasks();
  const call = singleFlight(() => task(`run ${started.length + 1}`)());
  const first = call().catch(String);
  await nextTurn();
  const waiting = [call(), call()];
  await nextTurn();
  expect(started).toEqual(["run 1"]);
  await fail("run 1");
  await succeed("run 2");
  expect(await Promise.all([first, ...waiting])).toEqual(["Error: run 1", "run 2", "run 2"]);
});
