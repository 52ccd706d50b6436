/**
 * A server in a process of its own, because a test's process has no say in errors that nobody catches. In each part something
 * fails that nobody waits for; prints as JSON how often each part was restarted, and what was left over.
 *
 * @module
 */

import http2 from "node:http2";
import { Ledger } from "../../src/record/ledger/ledger.ts";
import { Watcher } from "../../src/record/ledger/watcher.ts";
import { UncaughtErrors } from "../../src/system/uncaught-errors.ts";
import type { Within } from "../../src/system/supervisor/spec.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { scrape } from "../support/scrape.ts";
import { until } from "../support/until.ts";

const uncaught = new UncaughtErrors();
const leftOver: string[] = [];
process.on("uncaughtException", (error) => {
  if (!uncaught.take(error)) leftOver.push(error.message);
});

/** Where something is to fail next: a part, or what a caller asks for. */
let failing = "";

/** Every part gets a timer whose work fails when it is its turn. */
const within: Within = (path, failed, start) =>
  uncaught.within(path, failed, () => {
    const timer = setInterval(() => failUnseen(path), 5);
    timer.unref();
    return start();
  });

const { list } = Ledger.prototype;
Ledger.prototype.list = function (range) {
  failUnseen("a list");
  return list.call(this, range);
};
const { wake } = Watcher.prototype;
Watcher.prototype.wake = function () {
  if (failing === "a watcher") {
    failing = "";
    throw new Error("made to fail");
  }
  wake.call(this);
};

const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);
await using server = await startInProcessServer(workerUrl, { gossip: "127.0.0.1:0" }, within);
const restarts: Record<string, number> = {};

for (const part of [
  "storage",
  "watch",
  "log",
  "scrub",
  "search-index",
  "embedding-index",
  "catalog",
  "erasure",
  "replication",
  "servers/grpc",
  "servers/http",
  "membership",
])
  await restarted(`ledger/${part}`, `ledger/${part}`, () => {});

const lists = "/converge.ledger.v1.LedgerService/ListContexts";
await restarted("ledger/servers/http", "a list", () => post(lists, {}));
await restarted("ledger/servers/grpc", "a list", async () => {
  const session = http2.connect(`http://${server.grpc}`);
  session.on("error", () => {});
  const call = session.request({ ":method": "POST", ":path": lists, "content-type": "application/grpc" });
  call.on("error", () => {});
  call.end(new Uint8Array(5));
});
const watch = await fetch(`${server.url}/v1/contexts/c/watch`);
await restarted("ledger/watch", "a watcher", () =>
  post("/converge.context.v1.ContextService/Append", { contextId: "c", key: "k" }),
);
await watch.body?.cancel();

process.stdout.write(`${JSON.stringify({ restarts, leftOver })}\n`);

/** Lets something fail, and waits until `path` has been restarted because of it and everything works. */
async function restarted(path: string, what: string, provoke: () => unknown): Promise<void> {
  const count = async (): Promise<number> =>
    (await scrape(server.url)).value(`converge_ledger_child_restarts_total{child="${path}"}`);
  const before = await count();
  failing = what;
  await provoke();
  await until(`${path} is restarted`, async () => (await count()) > before);
  await until("the server is ready", async () => (await fetch(`${server.url}/readyz`)).ok);
  restarts[path] = await count();
}

function failUnseen(what: string): void {
  if (failing !== what) return;
  failing = "";
  const work = async (): Promise<void> => {
    await Bun.sleep(1);
    throw new Error("made to fail");
  };
  work().catch(reportError);
}

async function post(path: string, body: unknown): Promise<void> {
  const headers = { "content-type": "application/json" };
  // The listener that fails may cut its own answer off.
  await fetch(`${server.url}${path}`, { method: "POST", headers, body: JSON.stringify(body) }).catch(
    () => {},
  );
}
