import { expect, test } from "bun:test";
import { create, toBinary } from "@bufbuild/protobuf";
import {
  AppendRequestSchema,
  GetRequestSchema,
  WatchRequestSchema,
} from "../../../src/gen/converge/context/v1/context_pb.ts";
import { MessageMeter } from "../../../src/api/rpc/grpc/grpc-answer.ts";
import { GrpcConnection } from "../../support/grpc-connection.ts";
import { frame, startListeners } from "../../support/ledger-listeners.ts";
import { append } from "../../support/ledger-world.ts";
import { until } from "../../support/until.ts";

const service = "/converge.context.v1.ContextService";
const payload = new Uint8Array(4 * 1024 * 1024);
/** Calls of clients that may compress take the general path. */
const paths = { fast: {}, general: { "grpc-encoding": "gzip", "grpc-accept-encoding": "gzip" } };

test.each(Object.entries(paths))(
  "answers over 4 MiB are counted on the %s path, and the first is told in the log",
  async (_path, headers) => {
    await using server = await startListeners();
    await append(server.ledger, "context");
    using connection = new GrpcConnection(server.grpcPort);
    const calls = {
      Append: toBinary(
        AppendRequestSchema,
        create(AppendRequestSchema, { contextId: "context", key: "facts", payload }),
      ),
      Get: toBinary(GetRequestSchema, create(GetRequestSchema, { contextId: "context" })),
      Watch: toBinary(WatchRequestSchema, create(WatchRequestSchema, { contextId: "context" })),
    };
    expect((await connection.call(`${service}/Append`, calls.Append, headers).reply).status).toBe("0");
    expect((await connection.call(`${service}/Get`, calls.Get, headers).reply).status).toBe("0");
    void connection.call(`${service}/Watch`, calls.Watch, headers);
    await until("the watch is counted", () => server.largeAnswers.length > 2);
    expect(server.largeAnswers).toEqual(["Append", "Get", "Watch"]);
    expect(server.failures).toEqual([expect.stringContaining("longer than clients take")]);
  },
);

test("an answer from the read cache has the bytes of one from the store", async () => {
  await using server = await startListeners();
  for (const length of [1, 200, 20_000])
    await append(server.ledger, "context", { payload: "x".repeat(length) });
  using connection = new GrpcConnection(server.grpcPort);
  const request = toBinary(
    GetRequestSchema,
    create(GetRequestSchema, { contextId: "context", newestFirst: true }),
  );
  const replies = [];
  for (let reads = 0; reads < 3; reads += 1)
    replies.push(await connection.call(`${service}/Get`, request).reply);
  expect([replies[0]?.status, server.ledger.cached.hits]).toEqual(["0", 1]);
  expect(replies[2]?.messages).toEqual(replies[0]?.messages ?? []);
});

test("MessageMeter tells the length of every message, whole or in pieces, compressed or not", () => {
  const told: number[] = [];
  const meter = new MessageMeter("gzip", (bytes) => told.push(bytes));
  for (const length of [0, 3, 300]) {
    const message = new Uint8Array(length);
    const whole = frame(message);
    for (const piece of [whole.subarray(0, 5), whole.subarray(5), whole, frame(Bun.gzipSync(message), 1)])
      if (piece.length > 0) meter.push(piece);
  }
  expect(told).toEqual([0, 0, 0, 3, 3, 3, 300, 300, 300]);
});
