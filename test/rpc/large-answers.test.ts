/**
 * Answers of megabytes are made in pieces: the same message in every form, and what they hold is given back.
 *
 * @module
 */

import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { randomBytes } from "node:crypto";
import { gunzipSync } from "node:zlib";
import { create, fromBinary, toBinary, toJson } from "@bufbuild/protobuf";
import { limits } from "../../src/core/limits.ts";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import {
  GetRequestSchema,
  type GetResponse,
  GetResponseSchema,
  type SnapshotResponse,
  SnapshotResponseSchema,
} from "../../src/gen/converge/context/v1/context_pb.ts";
import { ByteBudget } from "../../src/api/rpc/byte-budget.ts";
import { entryMessage, snapshotMetadata } from "../../src/api/rpc/messages.ts";
import {
  callHttp,
  callHttp2,
  frame,
  framesOf,
  type Listening,
  startListeners,
} from "../support/ledger-listeners.ts";
import { append, appendBatch, get } from "../support/ledger-world.ts";
import { until } from "../support/until.ts";

const service = "/converge.context.v1.ContextService";
let server: Listening;

beforeAll(async () => {
  server = await startListeners({ compressAnswers: "accepted" });
  const random = (bytes: number): Uint8Array => {
    const payload = new Uint8Array(bytes);
    for (let at = 0; at < bytes; at += 65_536) crypto.getRandomValues(payload.subarray(at, at + 65_536));
    return payload;
  };
  const metadata: [string, string][] = [
    ["2", '\u2028 "é"'],
    ["1", ""],
    ["__proto__", "x"],
  ];
  await append(server.ledger, "c", { key: 'é"\\', payload: random(700_001), metadata });
  await appendBatch(
    server.ledger,
    "c",
    Array.from({ length: 900 }, (_, i) => ({ payload: random(i) })),
  );
  await append(server.ledger, "c", { payload: random(200_000) });
});

afterAll(() => server[Symbol.asyncDispose]());

/** Returns what a method must answer, as protobuf-es writes it. */
async function expectedOf(method: "Get" | "Snapshot", isJson: boolean): Promise<Uint8Array> {
  const [schema, message] =
    method === "Get" ? [GetResponseSchema, await getResponse()] : [SnapshotResponseSchema, await snapshot()];
  return isJson ? encodeUtf8(JSON.stringify(toJson(schema, message))) : toBinary(schema, message);
}

async function getResponse(): Promise<GetResponse> {
  const { entries, latestSequence, more, resumeToken } = await get(server.ledger, "c");
  return create(GetResponseSchema, {
    ...{ entries: entries.map(entryMessage), latestSequence: BigInt(latestSequence), more, resumeToken },
  });
}

async function snapshot(): Promise<SnapshotResponse> {
  const chunks: Uint8Array[] = [];
  for await (const part of server.ledger.snapshot("c")) {
    if (part.kind === "chunk") chunks.push(part.bytes);
    else {
      const sequence = BigInt(part.summary.latestSequence);
      const metadata = snapshotMetadata(part.summary);
      return create(SnapshotResponseSchema, { snapshot: Buffer.concat(chunks), sequence, metadata });
    }
  }
  throw new Error("a snapshot has an end");
}

describe.each(["Get", "Snapshot"] as const)("a large answer of %s", (method) => {
  const body = (isJson: boolean): Uint8Array =>
    isJson ? encodeUtf8('{"contextId":"c"}') : Uint8Array.of(0x0a, 1, 0x63);

  test.each([
    ["application/proto", "gzip", "http"],
    ["application/json", undefined, "http"],
    ["application/json", "gzip", "http"],
    ["application/proto", "br", "http"],
    ["application/json", undefined, "grpc"],
    ["application/proto", "gzip", "grpc"],
  ] as const)("is the same as %s, with %s accepted, on the %s listener", async (type, encoding, listener) => {
    const headers = { "content-type": type, ...(encoding && { "accept-encoding": encoding }) };
    const call = { path: `${service}/${method}`, headers, body: body(type.endsWith("json")) };
    const reply = await (listener === "http"
      ? callHttp(server.httpPort, call)
      : callHttp2(server.grpcPort, call));
    expect(reply.headers).toMatchObject({ "content-type": type });
    const isPacked = encoding === "gzip";
    expect(reply.headers["content-encoding"] === "gzip").toBe(isPacked);
    const plain = isPacked ? gunzipSync(reply.body) : reply.body;
    expect(plain.equals(await expectedOf(method, type.endsWith("json")))).toBe(true);
    expect(server.answers.held).toBe(0);
  });

  test.each(["application/grpc-web+proto", "application/grpc-web+json", "application/grpc+json"])(
    "is one frame before the trailers of %s",
    async (type) => {
      const call = { path: `${service}/${method}`, headers: { "content-type": type } };
      const framedCall = { ...call, body: frame(body(type.endsWith("json"))) };
      const isWeb = type.includes("web");
      const reply = await (isWeb
        ? callHttp(server.httpPort, framedCall)
        : callHttp2(server.grpcPort, framedCall));
      const [message, trailers] = framesOf(reply.body);
      expect(message?.message.equals(await expectedOf(method, type.endsWith("json")))).toBe(true);
      expect(isWeb ? trailers?.message.toString() : reply.trailers).toEqual(
        isWeb ? expect.stringContaining("grpc-status: 0") : expect.objectContaining({ "grpc-status": "0" }),
      );
      expect(server.answers.held).toBe(0);
    },
  );
});

describe("the budget of answers", () => {
  test.each([
    [callHttp, "httpPort"],
    [callHttp2, "grpcPort"],
  ] as const)("is given back by a client that goes in the middle: %p, %s", async (call, port) => {
    const headers = { "content-type": "application/json" };
    const body = encodeUtf8('{"contextId":"c"}');
    await call(server[port], { path: `${service}/Get`, headers, body, enough: () => true });
    await until("nothing is held", () => server.answers.held === 0);
  });

  test.each([
    ["the port for gRPC", { "content-type": "application/json" }, "grpcPort"],
    [
      "a page of another origin",
      { "content-type": "application/json", origin: "https://a.example" },
      "httpPort",
    ],
  ] as const)("counts answers for %s too", async (_, headers, port) => {
    await using other = await startListeners({ corsOrigins: ["https://a.example"] });
    await append(other.ledger, "c", { payload: randomBytes(2_000_000) });
    const full = other.answers.open();
    full.add(limits.answersBytesMax - 800_000);
    const call = port === "httpPort" ? callHttp : callHttp2;
    for (const method of ["Get", "Snapshot"]) {
      const body = encodeUtf8('{"contextId":"c"}');
      const reply = await call(other[port], { path: `${service}/${method}`, headers, body });
      expect(JSON.parse(reply.body.toString())).toMatchObject({ code: "unavailable" });
    }
    full.close();
    expect(other.answers.held).toBe(0);
  });

  test("is given back by an answer that became small because there was no room for more", async () => {
    await using other = await startListeners({ answers: new ByteBudget(300_000, "answers") });
    await appendBatch(
      other.ledger,
      "c",
      Array.from({ length: 256 }, () => ({ payload: randomBytes(1500) })),
    );
    const asked = create(GetRequestSchema, { contextId: "c", maxBytes: 50_000_000 });
    const call = { path: `${service}/Get`, headers: { "content-type": "application/proto" } };
    const { body } = await callHttp(other.httpPort, { ...call, body: toBinary(GetRequestSchema, asked) });
    const { entries, more } = fromBinary(GetResponseSchema, body);
    expect([entries.length, more, other.answers.held]).toEqual([128, true, 0]);
  });

  test("refuses what has no room, and gives a part to who takes one", async () => {
    const others = server.answers.open();
    others.add(limits.answersBytesMax - 800_000);
    try {
      const call = { path: `${service}/Get`, headers: { "content-type": "application/json" } };
      const whole = await callHttp(server.httpPort, { ...call, body: encodeUtf8('{"contextId":"c"}') });
      expect(JSON.parse(whole.body.toString())).toMatchObject({
        code: "unavailable",
        details: [{ debug: { reason: "OVERLOADED" } }, { debug: { retryDelay: "0.500s" } }],
      });
      const asked = encodeUtf8('{"contextId":"c","maxBytes":50000000}');
      const part = JSON.parse((await callHttp(server.httpPort, { ...call, body: asked })).body.toString());
      expect(part.more).toBe(true);
      expect(part.entries.length).toBeGreaterThan(0);
    } finally {
      others.close();
    }
    expect(server.answers.held).toBe(0);
  });
});
