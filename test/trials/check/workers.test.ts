import { expect, setDefaultTimeout, test } from "bun:test";
import { checkWorkers, type WorkerEvent } from "../../../scripts/trials/check/workers.ts";
import { WorkerProcess } from "../../../scripts/trials/record/worker-process.ts";
import { createLedgerClient } from "../../../src/client/ledger-client.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { patienceMs, until } from "../../support/until.ts";

setDefaultTimeout(3 * patienceMs);

/** A digit is a handled entry of one context, `<2` only begins it, and `2>` only ends it. A run may repeat one entry. */
function logOf(text: string): WorkerEvent[] {
  return text.split(" ").flatMap((word): WorkerEvent[] => {
    if (word === "run") return [{ kind: "run", repeatsMax: 1 }];
    if (word === "replay") return [{ kind: "replay" }];
    const entry = { contextId: "c", sequence: Number(word.replace(/[<>]/, "")) };
    const kinds = word.startsWith("<")
      ? (["start"] as const)
      : word.endsWith(">")
        ? (["end"] as const)
        : (["start", "end"] as const);
    return kinds.map((kind) => ({ kind, ...entry }));
  });
}

test.each([
  ["run 1 2 <3 run 2 3", []],
  ["run 1 2 3 replay 1 run 1 2 3", []],
  ["run 1 2", ["c@3 was never handled"]],
  ["run 1 3 run 2", ["c@3 began before the entry ahead of it was handled"]],
  ["run 1 2 <3 <3 3>", ["c@3 began beside another entry of its context"]],
  ["run 1 2 2 3", ["c@2 came twice in one run, without a notice"]],
  ["run 1 2 run 1 2 3", ["with c@2, a run has repeated more than saveAfterEntries"]],
])("the log %j has the violations %j", (text, expected) => {
  expect(checkWorkers([logOf(text)], new Map([["c", 3]]))).toEqual(expected);
});

test("a worker whose saved position runs ahead is found out after a kill", async () => {
  using folder = temporaryDirectory();
  await using server = await startServerProcess();
  const client = createLedgerClient({ url: server.url });
  await client.append("work/slow", "job", "600000");
  await using worker = new WorkerProcess({
    urls: [server.url],
    prefix: "work/",
    logFile: `${folder.path}/log`,
  });
  worker.start({ runsAhead: true });
  await until(
    "its position is saved",
    async () => (await Array.fromAsync(client.consumers.list()))[0]?.lag?.entries === 0n,
  );
  expect(checkWorkers([await worker.finish()], new Map([["work/slow", 1]]))).toEqual([
    "work/slow@1 was never handled",
  ]);
});
