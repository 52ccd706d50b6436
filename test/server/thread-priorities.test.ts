/** In the built executable, background work runs at a low priority, and still gets done on a machine that is always busy. */

import { expect, setDefaultTimeout, test } from "bun:test";
import { readdirSync, readFileSync } from "node:fs";
import { getPriority } from "node:os";
import { openStore } from "../../scripts/bench/run/fill-contexts.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { Ledger } from "../../src/record/ledger/ledger.ts";
import { readText } from "../../src/system/memory-limit.ts";
import { backgroundNiceness, hasThreadPriorities } from "../../src/system/thread-priority.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";
import { scrape } from "../support/scrape.ts";
import { type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { patienceMs, until } from "../support/until.ts";

setDefaultTimeout(6 * patienceMs);

const flags = ["--reading-threads", "1", "--memory-mib", "4096"];
const chats = 20;
const usual = getPriority();
const low = Math.min(19, usual + backgroundNiceness);

/** Returns the niceness of each Worker, the lowest first. */
function nicenessOfWorkers({ pid }: ServerProcess): number[] {
  const found = readdirSync(`/proc/${pid}/task`).flatMap((id) => {
    const [head = "", fields = ""] = readText(`/proc/${pid}/task/${id}/stat`).split(") ");
    return head.endsWith("(Worker") ? Number(fields.split(" ")[16]) : [];
  });
  return found.toSorted((a, b) => a - b);
}

async function say({ url }: ServerProcess, content: string): Promise<void> {
  const client = createLedgerClient({ url });
  for (let at = 0; at < chats; at++)
    await client.append(`chat/${at}`, "said", JSON.stringify({ role: "user", content }));
}

/** The catalog of a running server might meet only a few of the chats at first, and those are read in the thread of questions. */
async function storeChats(data: string): Promise<void> {
  const store = await openStore(data);
  const { ledger } = ledgerWorld({}, (parts) => new Ledger({ ...parts, store }));
  const payload = JSON.stringify({ role: "user", content: "hello" });
  for (let at = 0; at < chats; at++) await append(ledger, `chat/${at}`, { key: "said", payload });
  await store.close();
}

async function untilCaughtUp({ url }: ServerProcess, entries: number): Promise<void> {
  await until("index and catalog have caught up", async () => {
    const metrics = await scrape(url);
    const value = (name: string): number => metrics.value(`converge_ledger_${name}`);
    return value("search_index_entries") >= entries && value("catalog_rows_read_total") >= entries;
  });
}

async function textOf({ url }: ServerProcess, path: string): Promise<string> {
  return await (await fetch(url + path)).text();
}

test.if(hasThreadPriorities)("only the threads of background work have a low priority", async () => {
  using directory = temporaryDirectory();
  await storeChats(directory.path);
  await using server = await startServerProcess({ data: directory.path, flags });
  await untilCaughtUp(server, chats);
  // The writer; the threads of the index and of the catalog.
  expect(nicenessOfWorkers(server)).toEqual([usual, low, low]);

  expect(await textOf(server, "/v1/conversations/chat/1")).toContain("hello");
  expect(await textOf(server, "/v1/search?q=hello")).toContain("chat/1");
  expect(nicenessOfWorkers(server)).toEqual([usual, usual, usual, low, low]);
  expect(getPriority(server.pid)).toBe(usual);
});

test.if(hasThreadPriorities)(
  "beside a busy loop, questions are exact and background work catches up",
  async () => {
    const core = /Cpus_allowed_list:\s*(\d+)/.exec(readFileSync("/proc/self/status", "utf8"))?.[1] ?? "0";
    const runtimeArgs = ["--cpu-list", core, await builtExecutable()];
    await using server = await startServerProcess({ executable: "taskset", runtimeArgs, flags });
    await say(server, "hello");
    await untilCaughtUp(server, chats);
    await using _ = Bun.spawn(["taskset", "--cpu-list", core, "sh", "-c", "while :; do :; done"], {
      timeout: 5 * patienceMs,
    });

    await say(server, "again");
    await untilCaughtUp(server, 2 * chats);
    await createLedgerClient({ url: server.url }).append(
      "chat/1",
      "said",
      '{"role":"assistant","content":"zanzibar"}',
    );
    expect(await textOf(server, "/v1/conversations")).toContain("zanzibar");
  },
);
