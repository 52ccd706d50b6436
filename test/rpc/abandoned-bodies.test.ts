import { expect, test } from "bun:test";
import { createAsyncIterable } from "@connectrpc/connect/protocol";
import { LedgerService } from "../../src/gen/converge/ledger/v1/ledger_pb.ts";
import { requestBudget } from "../../src/api/rpc/byte-budget.ts";
import { answerBody } from "../../src/api/rpc/incoming/checked-body.ts";
import { callHttp2, frame, startListeners } from "../support/ledger-listeners.ts";
import { until } from "../support/until.ts";

const get = "/converge.context.v1.ContextService/Get";
const watch = "/converge.context.v1.ContextService/Watch";
const message = frame(Buffer.from('{"contextId":"c"}'));

for (const port of ["grpcPort", "httpPort"] as const)
  test.each([
    ["a second message", get, [message, message]],
    ["a second message of a watch", watch, [message, message]],
  ])(`a body that is not read on after %s gives back its room: ${port}`, async (_, path, frames) => {
    await using server = await startListeners();
    const headers = { "content-type": "application/grpc-web+json" };
    const reply = await callHttp2(server[port], { path, headers, body: Buffer.concat(frames) });
    expect(reply.body.toString()).toMatch(/grpc-status: 12/);
    await until("the room is free", () => server.requests.held === 0);
  });

test.each(["cancelled", "answered"])("a stream holds its room until it is %s", async (end) => {
  const budget = requestBudget();
  const abort = new AbortController();
  const request = {
    httpVersion: "2.0",
    method: "POST",
    url: "http://localhost/",
    header: new Headers({ "content-type": "application/grpc+json" }),
    body: createAsyncIterable([message, message]),
    signal: abort.signal,
  };
  let messages: AsyncIterator<Uint8Array> | undefined;
  const incoming = { budget, over: new AbortController().signal };
  const answer = await answerBody(request, LedgerService.method.appendStream, incoming, async ({ body }) => {
    messages = (body as AsyncIterable<Uint8Array>)[Symbol.asyncIterator]();
    await messages.next();
    return { status: 200, body: createAsyncIterable([]) };
  });
  expect(budget.held).toBe(message.length);
  if (end === "cancelled") abort.abort();
  else await Array.fromAsync(answer.body ?? []);
  expect(budget.held).toBe(0);
  await messages?.next();
  expect(budget.held).toBe(0);
});
