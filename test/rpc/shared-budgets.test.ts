/** Each protocol counts bytes for their caller: one tenant fills a budget, and another is served all the same. */

import { randomBytes } from "node:crypto";
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { create, toBinary } from "@bufbuild/protobuf";
import type { Caller } from "../../src/record/access/caller.ts";
import { limits } from "../../src/core/limits.ts";
import { AppendRequestSchema, GetRequestSchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { answerMcp } from "../../src/api/mcp/http.ts";
import { ByteBudget } from "../../src/api/rpc/byte-budget.ts";
import { GrpcConnection } from "../support/grpc-connection.ts";
import { type Listening, startListeners } from "../support/ledger-listeners.ts";
import { append, factsOf } from "../support/ledger-world.ts";
import { mcpTypes, toolMessage } from "../support/mcp-call.ts";
import { bearer, greedy, modest, tenantOf } from "../support/two-tenants.ts";
import { until } from "../support/until.ts";

const service = "/converge.context.v1.ContextService";
const payload = randomBytes(300_000);
let server: Listening;

beforeAll(async () => {
  server = await startListeners({ tokens: tenantOf });
  await append(server.ledger, "large", { payload });
});
afterAll(() => server[Symbol.asyncDispose]());

/** Resolves with whether a call of the caller is served. */
type Door = (caller: Caller) => Promise<boolean>;

/** A body is sent without its length, so that it is counted. */
function overHttp(path: string, type = "", body?: string | Uint8Array): Door {
  return async (caller) => {
    const headers = { ...bearer(caller), "content-type": type };
    const sent =
      body === undefined
        ? {}
        : { method: "POST", body: new Blob([body]).stream().pipeThrough(new TransformStream()) };
    const answer = await fetch(`http://127.0.0.1:${server.httpPort}${path}`, { headers, ...sent });
    await answer.bytes();
    return answer.ok;
  };
}

function overGrpc(path: string, message: Uint8Array): Door {
  return async (caller) => {
    using connection = new GrpcConnection(server.grpcPort);
    return (await connection.call(path, message, bearer(caller)).reply).status === "0";
  };
}

const get = toBinary(GetRequestSchema, create(GetRequestSchema, { contextId: "large" }));
const entry = toBinary(
  AppendRequestSchema,
  create(AppendRequestSchema, { contextId: "c", key: "k", payload }),
);

describe.each<["answers" | "requests", number, [string, Door][]]>([
  [
    "answers",
    limits.answersBytesMax,
    [
      ["gRPC", overGrpc(`${service}/Get`, get)],
      ["Connect", overHttp(`${service}/Get`, "application/proto", get)],
      ["Connect with JSON", overHttp(`${service}/Snapshot`, "application/json", '{"contextId":"large"}')],
      ["plain HTTP", overHttp("/v1/contexts/large/entries")],
    ],
  ],
  [
    "requests",
    limits.bodiesBytesMax,
    [
      ["gRPC", overGrpc(`${service}/Append`, entry)],
      ["Connect", overHttp(`${service}/Append`, "application/proto", entry)],
      ["Connect with JSON", overHttp(`${service}/Append`, "application/json", '{"contextId":"c","key":"k"}')],
      ["plain HTTP", overHttp("/v1/contexts/c/entries?key=k", "image/png", payload)],
      ["NDJSON", overHttp("/v1/contexts/c/entries?key=k", "application/x-ndjson", '{"text":"hello"}\n')],
    ],
  ],
])("a tenant that fills the budget of %s", (name, bytes, doors) => {
  test.each(doors)("is refused over %s, and another is served", async (_, door) => {
    await until("earlier calls have ended", () => server[name].held === 0);
    using account = server[name].of(greedy).open();
    account.add(bytes);
    expect([await door(greedy), await door(modest)]).toEqual([false, true]);
  });
});

test("an answer that is being read is cut for a tenant that holds less, and not for its own", () => {
  const budget = new ByteBudget(100, "answers");
  const account = budget.of(greedy).open();
  const cuts: string[] = [];
  account.add(100);
  budget.of(greedy).enter({
    takenMs: Number.POSITIVE_INFINITY,
    cut({ rawMessage }) {
      cuts.push(rawMessage);
      account.close();
    },
  });
  {
    using more = budget.of(greedy).open();
    expect(() => more.add(1)).toThrow("too many bytes");
  }
  expect(cuts).toEqual([]);
  budget.of(modest).open().add(60);
  expect([cuts, budget.held]).toEqual([[expect.stringContaining("another caller needs the capacity")], 60]);
});

test("an MCP request of the tenant that holds most is cut for another's", async () => {
  const ask = (holder: Caller, body: string | ReadableStream<Uint8Array>): Promise<Response> =>
    answerMcp(new Request("http://localhost/mcp", { method: "POST", headers: mcpTypes, body }), {
      version: "1",
      holder,
      stopping: new AbortController().signal,
      callLedger: async () =>
        new Response(new Uint8Array(0), { headers: { "content-type": "application/proto" } }),
    });
  const piece = new Uint8Array(limits.mcpMessageBytesMax);
  const uploads: ReadableStreamDefaultController<Uint8Array>[] = [];
  const unfinished = (): ReadableStream<Uint8Array> =>
    new ReadableStream({
      start(controller) {
        uploads.push(controller);
        controller.enqueue(piece);
      },
    });
  const waiting = Array.from({ length: limits.mcpHeldBytesMax / piece.length }, () =>
    ask(greedy, unfinished()),
  );
  const outcomes = Promise.allSettled(waiting);
  await until("all have been read", () => uploads.every(({ desiredSize }) => desiredSize === 1));
  const message = toolMessage("list_contexts", {});
  expect(await factsOf(ask(greedy, message))).toMatchObject({ reason: "OVERLOADED" });
  expect((await ask(modest, message)).status).toBe(200);
  for (const upload of uploads) upload.close();
  expect((await outcomes).filter(({ status }) => status === "rejected")).toMatchObject([
    { reason: { facts: { reason: "OVERLOADED" } } },
  ]);
});
