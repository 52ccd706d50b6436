import { afterAll, describe, expect, test } from "bun:test";
import assert from "node:assert";
import { emptyCheckpoint } from "@langchain/langgraph-checkpoint";
import { LedgerSaver } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { chatGraph, countingGraph, onThread } from "./graphs.ts";
import {
  beforeErasures,
  chat,
  checkpointWith,
  liveEntries,
  long,
  loop,
  say,
  textsOf,
} from "./prune-setup.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });

/** It has nothing in memory, like one of another process. */
const newSaver = (client: LedgerClient = ledger) => new LedgerSaver({ client });
const historyOf = (thread: string) => Array.fromAsync(newSaver().list(onThread(thread)));

describe("a prune that breaks off", () => {
  /** Each attempt is stopped after two erasures. Returns the number of attempts. */
  async function pruneInSteps(thread: string, check: () => Promise<void>): Promise<number> {
    for (let attempts = 1; ; attempts++) {
      const client = beforeErasures(ledger, (count) => count > 1 && Promise.reject(new Error("killed")));
      const error = await newSaver(client)
        .prune([thread])
        .catch((thrown: unknown) => thrown);
      await check();
      if (error === undefined) return attempts;
      expect(error).toMatchObject({ message: "killed" });
    }
  }

  test("leaves only whole checkpoints, and the next prune finishes it", async () => {
    const texts = await chat(newSaver(), "killed", 5);
    const whole = (await historyOf("killed")).map(({ checkpoint }) => checkpoint);
    const attempts = await pruneInSteps("killed", async () => {
      expect(await textsOf(newSaver(), "killed")).toEqual(texts);
      for (const { checkpoint } of await historyOf("killed")) expect(whole).toContainEqual(checkpoint);
    });
    expect(attempts).toBeGreaterThan(1);
    const kinds = (await liveEntries(ledger, "killed")).map(({ key }) => key.split(":")[0]);
    expect(kinds.filter((kind) => kind !== "value")).toEqual(["id", "checkpoint", "pruned-steps"]);
  });

  test("does not make an overtaken checkpoint the newest", async () => {
    const slow = newSaver();
    await slow.put(onThread("clock"), checkpointWith("1"), loop, {});
    await newSaver().put(onThread("clock"), checkpointWith("9"), loop, {});
    await ledger.append("langgraph/clock", "note", "splits the range");
    for (let id = 21; id <= 28; id++) await slow.put(onThread("clock"), checkpointWith(`${id}`), loop, {});
    await pruneInSteps("clock", async () => expect((await newSaver().get(onThread("clock")))?.id).toBe("28"));
  });
});

describe("during a prune", () => {
  test("a turn before each erasure is kept", async () => {
    const warm = newSaver();
    const texts = await chat(warm, "turns", 5);
    const turn = async (count: number) =>
      texts.push(...(await chat(count % 2 ? newSaver() : warm, "turns", 1)));
    await newSaver(beforeErasures(ledger, turn)).prune(["turns"]);
    expect(texts.length).toBeGreaterThan(14);
    expect(await textsOf(newSaver(), "turns")).toEqual(texts);
  });

  test.each([0, 1, 9])("a branch from an old checkpoint is whole, before erasure %i", async (moment) => {
    const name = `branch-${moment}`;
    const saver = newSaver();
    for (const said of ["first", "second", "third"])
      await countingGraph(saver).invoke({ said: long(said) }, onThread(name));
    const second = (await Array.fromAsync(saver.list(onThread(name))))[3];
    assert(second !== undefined);
    const { config, checkpoint } = second;
    let branch: Promise<unknown> | undefined;
    const put = () => (branch ??= saver.put(config, { ...checkpoint, id: emptyCheckpoint().id }, loop, {}));
    await newSaver(beforeErasures(ledger, (count) => count === moment && put())).prune([name]);
    await put();
    expect((await newSaver().get(onThread(name)))?.channel_values["said"]).toBe(long("second"));
  });

  test("a deleted thread stays deleted", async () => {
    await chat(newSaver(), "deleted", 3);
    const client = beforeErasures(ledger, (count) => count === 0 && newSaver().deleteThread("deleted"));
    await newSaver(client).prune(["deleted"]);
    expect(await Array.fromAsync(ledger.list({ prefix: "langgraph/deleted" }))).toEqual([]);
  });

  test("other prunes may erase the checkpoint that it was about to keep, any number of times", async () => {
    const other = newSaver();
    let count = 0;
    const put = () =>
      other.put(onThread("overtaken"), checkpointWith(`${++count}`, { said: long(`${count}`) }), loop, {});
    await put();
    const client: LedgerClient = {
      ...ledger,
      async *get(contextId, options) {
        if (options?.key === "checkpoint:" && count < 5) {
          await put();
          await other.prune(["overtaken"]);
        }
        yield* ledger.get(contextId, options);
      },
    };
    await newSaver(client).prune(["overtaken"]);
    expect((await newSaver().get(onThread("overtaken")))?.channel_values).toEqual({ said: long("5") });
  });

  test("a reader whose checkpoint is erased gets the next one, and a list skips it", async () => {
    const turn = (said: string) => countingGraph(newSaver()).invoke({ said: long(said) }, onThread("reader"));
    await turn("first");
    let overtaken: Promise<unknown> | undefined;
    const client: LedgerClient = {
      ...ledger,
      async last(contextId, options) {
        if (options?.key?.startsWith("value:"))
          await (overtaken ??= turn("second").then(() => newSaver().prune(["reader"])));
        return await ledger.last(contextId, options);
      },
    };
    expect((await newSaver(client).get(onThread("reader")))?.channel_values["said"]).toBe(long("second"));

    await turn("third");
    const listed: unknown[] = [];
    for await (const { checkpoint } of newSaver().list(onThread("reader"))) {
      listed.push(checkpoint.channel_values["said"]);
      await newSaver().prune(["reader"]);
    }
    expect(new Set(listed)).toEqual(new Set([long("third")]));
  });

  test("two more prunes and a running graph lose nothing", async () => {
    const state = { isRunning: true };
    const running = chat(newSaver(), "busy", 4).finally(() => (state.isRunning = false));
    const pruneWhileRunning = async (): Promise<void> => {
      while (state.isRunning) await newSaver().prune(["busy"]);
    };
    const [texts] = await Promise.all([running, pruneWhileRunning(), pruneWhileRunning()]);
    await chatGraph(newSaver()).invoke(say("end"), onThread("busy"));
    expect(await textsOf(newSaver(), "busy")).toEqual([...texts, "end", "about end"]);
  });
});
