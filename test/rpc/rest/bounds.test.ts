import { once } from "node:events";
import { connect } from "node:net";
import { expect, test } from "bun:test";
import type { CallCode } from "../../../src/core/metrics.ts";
import { ByteBudget } from "../../../src/api/rpc/byte-budget.ts";
import type { LedgerApi } from "../../../src/record/ledger/ledger-api.ts";
import { SeededRandom } from "../../sim/harness/seeded-random.ts";
import { append, appendBatch, ledgerWorld } from "../../support/ledger-world.ts";
import { startListeners } from "../../support/ledger-listeners.ts";

const MiB = 1024 * 1024;

test.each([
  ["a payload", "/1", {}],
  ["a page", "?limit=2", {}],
  ["lines", "?limit=4", { accept: "application/x-ndjson" }],
])("%s is refused while there is no room for it among all answers", async (_, path, headers) => {
  await using server = await startListeners({ answers: new ByteBudget(4 * MiB, "answers") });
  await append(server.ledger, "large", { key: "k", payload: Buffer.alloc(3 * MiB, "a") });
  const ask = async (): Promise<number> => {
    const entries = `http://127.0.0.1:${server.httpPort}/v1/contexts/large/entries`;
    const response = await fetch(`${entries}${path}`, { headers });
    await response.bytes();
    return response.status;
  };
  const others = server.answers.open();
  others.add(2 * MiB);
  expect(await ask()).toBe(503);
  others.close();
  expect(await ask()).toBe(200);
  expect(server.answers.held).toBe(0);
});

test("a line that has not come to its end takes its room among unfinished requests", async () => {
  await using server = await startListeners();
  const sending = Promise.withResolvers<ReadableStreamDefaultController<Uint8Array>>();
  const body = new ReadableStream<Uint8Array>({ start: sending.resolve });
  const sent = fetch(`http://127.0.0.1:${server.httpPort}/v1/contexts/lines/entries?key=k`, {
    ...{ method: "POST", headers: { "content-type": "application/x-ndjson" }, body },
  });
  const controller = await sending.promise;
  controller.enqueue(Buffer.from(`{"text":"${"a".repeat(2 * MiB)}`));
  while (server.requests.held < 2 * MiB) await Bun.sleep(1);
  controller.enqueue(Buffer.from('"}\n'));
  controller.close();
  expect((await sent).status).toBe(201);
  expect(server.requests.held).toBe(0);
});

test.each([
  ["without a key", "", "text/plain", 400, "INVALID_ARGUMENT"],
  ["of a payload that is too large", "?key=k", "text/plain", 413, "RESOURCE_EXHAUSTED"],
  ["of lines that are none", "?key=k", "application/x-ndjson", 400, "INVALID_ARGUMENT"],
])("a refusal %s comes after the request, for clients that send all of it first", async (...given) => {
  const [, query, type, status, code] = given;
  await using server = await startListeners();
  const path = `/v1/contexts/c/entries${query}`;
  const body = Buffer.alloc(20 * MiB, "a\n");
  const socket = connect(server.httpPort, "127.0.0.1");
  await once(socket, "connect");
  const answer: Buffer[] = [];
  socket.on("data", (data: Buffer) => void answer.push(data));
  socket.write(`POST ${path} HTTP/1.1\r\nHost: localhost\r\nContent-Type: ${type}\r\n`);
  socket.write(`Content-Length: ${body.length}\r\nConnection: close\r\n\r\n`);
  socket.write(body.subarray(0, -1));
  while (socket.writableLength > 0) await Bun.sleep(1);
  expect(answer).toEqual([]);
  socket.write("a");
  await once(socket, "close");
  expect(Buffer.concat(answer).toString()).toStartWith(`HTTP/1.1 ${status} `);
  expect(server.calls).toEqual([["Append", "http", code as CallCode]]);
});

test("empty lines leave the event loop to others", async () => {
  await using server = await startListeners();
  let turns = 0;
  let isOver = false;
  const turn = (): void => {
    turns += 1;
    if (!isOver) setImmediate(turn);
  };
  turn();
  const response = await fetch(`http://127.0.0.1:${server.httpPort}/v1/contexts/c/entries`, {
    ...{ method: "POST", headers: { "content-type": "application/x-ndjson" }, body: "\n".repeat(500_000) },
  });
  isOver = true;
  expect(response.status).toBe(200);
  expect(turns).toBeGreaterThan(450);
});

test("lines with the newest first break off where another history begins", async () => {
  const [before, after] = [
    ledgerWorld({ random: new SeededRandom(1) }),
    ledgerWorld({ random: new SeededRandom(2) }),
  ];
  const entries = Array.from({ length: 1000 }, () => ({ key: "k" }));
  for (const { ledger } of [before, after])
    for (let i = 0; i < 3; i += 1) await appendBatch(ledger, "c", entries);
  let gets = 0;
  const changing = (): LedgerApi =>
    new Proxy(before.ledger, {
      get: (_, name) => {
        if (name === "get") gets += 1;
        const { ledger } = name === "get" && gets > 2 ? after : before;
        const value: unknown = Reflect.get(ledger, name);
        return typeof value === "function" ? value.bind(ledger) : value;
      },
    });
  await using server = await startListeners({ answering: changing() });
  const response = await fetch(`http://127.0.0.1:${server.httpPort}/v1/contexts/c/entries?order=desc`, {
    headers: { accept: "application/x-ndjson" },
  });
  const ending = await response.text().then(
    () => "whole",
    () => "broken off",
  );
  expect(ending).toBe("broken off");
});
