import { randomBytes } from "node:crypto";
import { once } from "node:events";
import http2 from "node:http2";
import { describe, expect, test } from "bun:test";
import { create, toBinary } from "@bufbuild/protobuf";
import {
  AppendRequestSchema,
  GetRequestSchema,
  WatchRequestSchema,
} from "../../../src/gen/converge/context/v1/context_pb.ts";
import { ByteBudget } from "../../../src/api/rpc/byte-budget.ts";
import { type Rooms, Unsent } from "../../../src/api/rpc/grpc/unsent.ts";
import { GrpcConnection } from "../../support/grpc-connection.ts";
import { startListeners } from "../../support/ledger-listeners.ts";
import { append, get, type LedgerWorld } from "../../support/ledger-world.ts";
import { until } from "../../support/until.ts";

const service = "/converge.context.v1.ContextService";
const MiB = 1024 * 1024;
const getLarge = toBinary(GetRequestSchema, create(GetRequestSchema, { contextId: "large" }));

/** Appends `count` entries of 3 MiB. */
async function fill({ ledger }: LedgerWorld, count: number): Promise<void> {
  for (let i = 0; i < count; i += 1) await append(ledger, "large", { payload: randomBytes(3 * MiB) });
}

describe("answers that wait on one connection", () => {
  test("arrive whole, however many megabytes they are together", async () => {
    await using server = await startListeners();
    await fill(server, 4);
    using connection = new GrpcConnection(server.grpcPort);
    const gets = Array.from({ length: 3 }, () => connection.call(`${service}/Get`, getLarge));
    // The same on the general path, which takes clients that may compress.
    gets.push(connection.call(`${service}/Get`, getLarge, { "grpc-encoding": "gzip" }));
    for (const { stream } of gets) stream.pause();
    await Promise.all(gets.map(({ stream }) => once(stream, "response")));
    for (const { stream } of gets) stream.resume();
    for (const { reply } of gets) {
      const { status, messages } = await reply;
      expect([status, messages.length, (messages[0]?.length ?? 0) > 12 * MiB]).toEqual(["0", 1, true]);
    }
  });

  test("do not reset watches", async () => {
    await using server = await startListeners();
    await fill(server, 2);
    using connection = new GrpcConnection(server.grpcPort);
    const request = toBinary(WatchRequestSchema, create(WatchRequestSchema, { contextId: "large" }));
    const watches = Array.from({ length: 8 }, () => connection.call(`${service}/Watch`, request));
    const received = watches.map(async ({ stream }) => {
      let bytes = 0;
      for await (const chunk of stream) {
        bytes += (chunk as Buffer).length;
        if (bytes > 6 * MiB) return true;
      }
      return false;
    });
    expect(await Promise.all(received)).toEqual(watches.map(() => true));
  });
});

test("a watch of the general path ends with its client, also one that does not read", async () => {
  await using server = await startListeners();
  await fill(server, 2);
  using connection = new GrpcConnection(server.grpcPort);
  const request = toBinary(WatchRequestSchema, create(WatchRequestSchema, { contextId: "large" }));
  const { stream } = connection.call(`${service}/Watch`, request, { "grpc-encoding": "gzip" });
  stream.pause();
  await until("more waits than the client takes", () => stream.readableLength > 0);
  expect(server.ledger.watchersOf("large")).toBe(1);

  stream.close(http2.constants.NGHTTP2_CANCEL);
  await until("nobody watches", () => server.ledger.watchersOf("large") === 0);
  expect(server.watching.get("grpc")).toBe(0);
});

/** Rooms of these sizes. */
function roomsFor(bytesMax: {
  reads: number;
  appends: number;
  watches: number;
}): Rooms & { held(): number[] } {
  const budgets = [bytesMax.reads, bytesMax.appends, bytesMax.watches].map(
    (bytes) => new ByteBudget(bytes, "answers"),
  );
  const [reads, appends, watches] = budgets.map((budget) => new Unsent(budget)) as [Unsent, Unsent, Unsent];
  return { reads, appends, watches, held: () => budgets.map(({ held }) => held) };
}

/** An append of half a MiB, and one that is so long that it takes the general path. */
const appends = [MiB / 2, 2 * MiB].map((bytes) => {
  const request = { contextId: "small", key: "facts", payload: new Uint8Array(bytes) };
  return toBinary(AppendRequestSchema, create(AppendRequestSchema, request));
});

describe("the room for answers", () => {
  test("is refused to others by who reads slowly, but nobody is kept from appending or watching", async () => {
    const rooms = roomsFor({ reads: 6.2 * MiB, appends: 4 * MiB, watches: 4 * MiB });
    await using server = await startListeners({ rooms });
    await fill(server, 2);
    using slow = new GrpcConnection(server.grpcPort);
    const waiting = slow.call(`${service}/Get`, getLarge);
    waiting.stream.pause();
    await once(waiting.stream, "response");

    using connection = new GrpcConnection(server.grpcPort);
    const refused = await connection.call(`${service}/Get`, getLarge).reply;
    expect([refused.status, refused.text]).toEqual(["14", expect.stringContaining("retry later")]);
    for (const message of appends)
      expect((await connection.call(`${service}/Append`, message).reply).status).toBe("0");
    const watched = toBinary(WatchRequestSchema, create(WatchRequestSchema, { contextId: "small" }));
    const { stream } = connection.call(`${service}/Watch`, watched);
    let bytes = 0;
    for await (const chunk of stream) {
      bytes += (chunk as Buffer).length;
      if (bytes > 2.5 * MiB) break;
    }
    expect(bytes).toBeGreaterThan(2.5 * MiB);

    waiting.stream.close(http2.constants.NGHTTP2_CANCEL);
    await until("all rooms are free", () => rooms.held().every((held) => held === 0));
    expect((await connection.call(`${service}/Get`, getLarge).reply).status).toBe("0");
  });

  test("is refused to an append before anything is done", async () => {
    const rooms = roomsFor({ reads: MiB, appends: 1000, watches: MiB });
    await using server = await startListeners({ rooms });
    using connection = new GrpcConnection(server.grpcPort);
    for (const message of appends) {
      const { status, text } = await connection.call(`${service}/Append`, message).reply;
      expect([status, text]).toEqual(["14", expect.stringContaining("retry later")]);
    }
    expect((await get(server.ledger, "small")).latestSequence).toBe(0);
  });
});

test("a page that several watches send to slow clients is kept once", async () => {
  const rooms = roomsFor({ reads: MiB, appends: MiB, watches: 4 * MiB });
  const held = (): number => rooms.held()[2] ?? 0;
  await using server = await startListeners({ rooms });
  await fill(server, 1);
  using connection = new GrpcConnection(server.grpcPort);
  const request = toBinary(WatchRequestSchema, create(WatchRequestSchema, { contextId: "large" }));
  const watches = Array.from({ length: 5 }, () => connection.call(`${service}/Watch`, request).stream);
  for (const stream of watches) stream.pause();
  await Promise.all(watches.map((stream) => once(stream, "response")));
  await until("the page waits", () => held() > 3 * MiB);
  for (const stream of watches) stream.resume();
  await until("the page was taken by all", () => held() === 0);
  expect(watches.map(({ closed }) => closed)).toEqual(watches.map(() => false));
});
