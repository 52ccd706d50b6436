/** `tail 'PREFIX*'`: the last entries of many contexts, and those to come. */

import { afterEach, beforeEach, describe, expect, spyOn, test } from "bun:test";
import { runCli } from "../../src/cli/cli.ts";
import type { GetResult } from "../../src/record/ledger/reader.ts";
import { type Listening, startListeners } from "../support/ledger-listeners.ts";
import { append } from "../support/ledger-world.ts";
import { type MemoryIo, memoryIo } from "../support/memory-io.ts";
import { until } from "../support/until.ts";
import { clientTools } from "./client-tools.ts";

let server: Listening;

beforeEach(async () => {
  server = await startListeners();
});

afterEach(() => server[Symbol.asyncDispose]());

const newIo = (): MemoryIo =>
  memoryIo({ env: { CONVERGE_LEDGER_URL: `http://127.0.0.1:${server.httpPort}` } });

async function tail(...args: string[]): Promise<{ code: number; out: string; err: string }> {
  const io = newIo();
  const code = await runCli(["tail", ...args], io, clientTools);
  return { code, out: io.written.out(), err: io.written.err() };
}

/** Appends an entry a second later than the one before. */
async function add(contextId: string, payload: string, key = "k"): Promise<void> {
  server.clock.wallNs += 1_000_000_000n;
  await append(server.ledger, contextId, { payload, key });
}

const columns = (out: string): string[] =>
  out
    .trim()
    .split("\n")
    .map((line) => line.split("\t").toSpliced(2, 1).join(" "));

describe("tail 'PREFIX*'", () => {
  test("prints the last entries of all contexts together, in the order of their times", async () => {
    await add("agents/a", "1");
    await add("agents/b", "2", "rare");
    await add("agents/a", "3");
    await add("agents/a", "4");
    await add("agents/c", "5");
    await add("other", "6");
    expect(columns((await tail("agents/*", "-n", "3")).out)).toEqual([
      "agents/a 2 k 3",
      "agents/a 3 k 4",
      "agents/c 1 k 5",
    ]);
    expect(columns((await tail("*", "-n", "1")).out)).toEqual(["other 1 k 6"]);
    expect(columns((await tail("*", "--key", "rare")).out)).toEqual(["agents/b 1 rare 2"]);
    expect((await tail("agents/*", "--format", "raw")).out).toBe("12345");
    const { out } = await tail("agents/*", "-n", "1", "--json");
    expect(JSON.parse(out)).toMatchObject({ contextId: "agents/c", sequence: "1", key: "k" });
    expect(await tail("nothing/*")).toMatchObject({ code: 0, err: "no context begins with nothing/\n" });
  });

  test("reads about as many entries as it prints, however the contexts interleave", async () => {
    for (let number = 0; number < 2000; number += 1) await add(`agents/${(number * 7) % 20}`, `${number},`);
    const get = spyOn(server.ledger, "get");
    const { out } = await tail("agents/*", "-n", "200", "--format", "raw");
    expect(out).toBe(Array.from({ length: 200 }, (_, index) => `${1800 + index},`).join(""));
    const pages = await Promise.all(get.mock.results.map(({ value }) => value as Promise<GetResult>));
    expect(pages.flatMap(({ entries }) => entries).length).toBeWithin(200, 400);
    expect((await tail("agents/*", "-n", "5000", "--format", "raw")).out.split(",")).toHaveLength(2001);
  });

  test("means a context whose own name ends with a * if there is one", async () => {
    await add("agents/a", "another");
    expect((await tail("agents/*", "--format", "raw")).out).toBe("another");
    expect((await tail("agents/*", "--exact")).err).toStartWith("context agents/* has no entries;");
    await add("agents/*", "one");
    expect((await tail("agents/*", "--format", "raw")).out).toBe("one");
  });

  test("-f goes on with what comes, also in contexts that begin later, and repeats nothing", async () => {
    await add("agents/a", "1");
    await add("agents/b", "2");
    const interrupt = Promise.withResolvers<() => void>();
    const io = {
      ...newIo(),
      onInterrupt(listener: () => void) {
        interrupt.resolve(listener);
        return () => {};
      },
    };
    const running = runCli(["tail", "agents/*", "-f", "-n", "1"], io, clientTools);
    await until("the last entry is printed", () => io.written.out().includes("agents/b"));
    await add("agents/c", "3");
    await add("agents/a", "4");
    await until("the new ones are printed", () => io.written.out().split("\n").length > 3);
    (await interrupt.promise)();
    expect(await running).toBe(130);
    expect(columns(io.written.out()).sort()).toEqual(["agents/a 2 k 4", "agents/b 1 k 2", "agents/c 1 k 3"]);
    expect(io.written.err()).toBe("");
  });
});
