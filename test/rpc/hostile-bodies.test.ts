import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { once } from "node:events";
import { connect } from "node:net";
import { gzipSync } from "node:zlib";
import { create, toBinary } from "@bufbuild/protobuf";
import { limits } from "../../src/core/limits.ts";
import { AppendRequestSchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import {
  AppendBatchRequestSchema,
  LedgerService,
  LoadStreamRequestSchema,
} from "../../src/gen/converge/ledger/v1/ledger_pb.ts";
import { framed } from "../../src/api/rpc/fast/plain-answers.ts";
import { answerBody } from "../../src/api/rpc/incoming/checked-body.ts";
import { requestBudget } from "../../src/api/rpc/byte-budget.ts";
import { checkJsonValues, checkParts } from "../../src/api/rpc/incoming/message-check.ts";
import { callHttp, callHttp2, type Listening, startListeners } from "../support/ledger-listeners.ts";

const append = "/converge.context.v1.ContextService/Append";
const appendBatch = "/converge.ledger.v1.LedgerService/AppendBatch";

/** A body as one chunk, and the end. */
function chunked(bytes: Uint8Array): Buffer {
  return Buffer.concat([
    Buffer.from(`${bytes.length.toString(16)}\r\n`),
    bytes,
    Buffer.from("\r\n0\r\n\r\n"),
  ]);
}

/** `tag length` over and over: a message part of two bytes that stands for an object. */
function parts(tag: number, count: number): Uint8Array {
  return Uint8Array.from({ length: 2 * count }, (_, i) => (i % 2 === 0 ? tag : 0));
}

describe("checkParts()", () => {
  test.each([
    [
      "metadata pairs",
      AppendRequestSchema,
      parts(0x22, limits.fieldRepeatsMax + 1),
      "METADATA_TOO_MANY_PAIRS",
    ],
    ["entries", AppendBatchRequestSchema, parts(0x12, limits.fieldRepeatsMax + 1), "BATCH_TOO_LARGE"],
    [
      "unknown fields",
      AppendRequestSchema,
      parts(0x7a, limits.fieldRepeatsMax + 1),
      "MESSAGE_TOO_MANY_PARTS",
    ],
  ])("refuses more %s than any request needs", (_, schema, message, reason) => {
    expect(() => checkParts(message, schema)).toThrow(
      expect.objectContaining({ facts: expect.objectContaining({ reason }) }),
    );
  });

  test("looks into the entries of a batch", () => {
    const entry = parts(0x1a, limits.fieldRepeatsMax + 1);
    const message = Buffer.concat([Buffer.from([0x12, 0x82, 0x10]), entry]);
    expect(entry.length).toBe(0x802);
    expect(() => checkParts(message, AppendBatchRequestSchema)).toThrow("metadata has over 1024 pairs");
  });

  test("lets as many pass as a full batch has, and leaves what is not well formed to the parser", () => {
    checkParts(parts(0x12, limits.batchEntriesMax), AppendBatchRequestSchema);
    checkParts(Uint8Array.of(0x0a, 0x05), AppendRequestSchema);
  });
});

describe("checkJsonValues()", () => {
  test("counts values, not what is in strings", () => {
    const commas = ",".repeat(2 * limits.jsonValuesMax);
    checkJsonValues(Buffer.from(JSON.stringify({ key: `${commas}\\"${commas}` })), AppendRequestSchema);
    const many = Buffer.from(`{"x":[${"[],".repeat(limits.jsonValuesMax)}[]]}`);
    expect(() => checkJsonValues(many, AppendRequestSchema)).toThrow("too many parts");
  });
});

describe("a ByteBudget", () => {
  test("refuses what is over the bound of all requests together, until one gives back", () => {
    const budget = requestBudget();
    const [first, second] = [budget.open(), budget.open()];
    first.set(limits.bodiesBytesMax - 10);
    expect(() => second.add(11)).toThrow(expect.objectContaining({ code: "UNAVAILABLE" }));
    second.close();
    first.set(20);
    second.add(11);
    expect(budget.held).toBe(31);
    first.close();
    first.close();
    second.close();
    expect(budget.held).toBe(0);
  });
});

describe("answerBody()", () => {
  test("unpacks a stream of any length: what was passed on is no longer held", async () => {
    const budget = requestBudget();
    const chunk = new Uint8Array(4 * 1024 * 1024);
    const message = toBinary(LoadStreamRequestSchema, create(LoadStreamRequestSchema, { chunk }));
    const frame = framed(gzipSync(message), 1);
    const frames = Math.ceil((2 * limits.bodiesBytesMax) / chunk.length);
    async function* body(): AsyncGenerator<Uint8Array> {
      for (let i = 0; i < frames; i += 1) yield frame;
    }
    const request = {
      httpVersion: "2.0",
      method: "POST",
      url: "http://localhost/",
      header: new Headers({ "content-type": "application/grpc", "grpc-encoding": "gzip" }),
      body: body(),
      signal: new AbortController().signal,
    };
    let passed = 0;
    const incoming = { budget, over: request.signal };
    await answerBody(request, LedgerService.method.loadStream, incoming, async (checked) => {
      // What was parsed is beside the body, which has an empty message for each.
      for await (const one of checked.body as AsyncIterable<Uint8Array>) {
        expect(one).toEqual(new Uint8Array(5));
        passed += 1;
      }
      return { status: 200 };
    });
    expect([passed, budget.held]).toEqual([frames, 0]);
  }, 60_000);
});

describe("the listeners refuse", () => {
  let server: Listening;
  beforeAll(async () => {
    server = await startListeners();
  });
  afterAll(() => server[Symbol.asyncDispose]());

  const zeros = new Uint8Array(limits.requestBytesMax + 1);
  const small = gzipSync(zeros);

  const payload = { reason: "PAYLOAD_TOO_LARGE", field: "payload", limit: "4194304", value: "over 6291456" };
  const entries = { reason: "BATCH_TOO_LARGE", field: "entries", limit: "8388608", value: "16777217" };
  const packed = { "content-encoding": "gzip" };
  test.each([
    ["a gzip bomb", append, { "content-type": "application/proto", ...packed }, small, payload],
    ["a gzip bomb in JSON", append, { "content-type": "application/json", ...packed }, small, payload],
    ["a batch of over 16 MiB", appendBatch, { "content-type": "application/proto" }, zeros, entries],
  ])("%s over Connect", async (_, path, headers, body, { reason, ...facts }) => {
    const reply = await callHttp(server.httpPort, { path, method: "POST", headers, body });
    expect([reply.status, JSON.parse(reply.body.toString())]).toEqual([
      429,
      expect.objectContaining({
        code: "resource_exhausted",
        details: [
          expect.objectContaining({
            debug: expect.objectContaining({ reason, metadata: expect.objectContaining(facts) }),
          }),
        ],
      }),
    ]);
  });

  test.each([["application/grpc"], ["application/grpc+proto"]])("a gzip bomb over %s", async (type) => {
    const body = Buffer.concat([Buffer.from([1, 0, 0, 0, 0]), small]);
    body.writeUInt32BE(small.length, 1);
    const headers = { "content-type": type, "grpc-encoding": "gzip" };
    const reply = await callHttp2(server.grpcPort, { path: append, method: "POST", headers, body });
    expect(reply.trailers["grpc-status"]).toBe("8");
    expect(reply.trailers["grpc-message"]).toContain("its payload may have at most 4194304");
  });

  test.each([
    ["announced", `content-length: ${zeros.length}\r\n`, zeros],
    ["not announced", "transfer-encoding: chunked\r\n", chunked(zeros)],
  ])(
    "a payload whose length is %s, in words for clients that send all before they listen",
    async (_, field, body) => {
      const head = `POST ${append} HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-type: application/proto\r\n${field}`;
      const socket = connect(server.httpPort, "127.0.0.1");
      const answer = new Promise<string>((resolve, reject) => {
        socket.on("error", reject).on("close", () => reject(new Error("the connection ended")));
        socket.on("data", (data: Buffer) => resolve(data.toString()));
      });
      await new Promise((resolve) =>
        socket.write(Buffer.concat([Buffer.from(`${head}\r\n`), body.subarray(0, -10)]), resolve),
      );
      // The server has seen that it is too much by the time that it has answered others.
      for (let i = 0; i < 20; i += 1) await callHttp(server.httpPort, { path: "/healthz", method: "GET" });
      expect(await Promise.race([answer, "nothing yet"])).toBe("nothing yet");
      socket.write(body.subarray(-10));
      expect(await answer).toContain("its payload may have at most 4194304");
      socket.destroy();
    },
  );

  const half = { contextId: "c", key: "k", payload: new Uint8Array(500_000) };
  const halfMessage = toBinary(AppendRequestSchema, create(AppendRequestSchema, half));

  test("an append that has no room, in words", async () => {
    const others = server.requests.open();
    others.add(limits.bodiesBytesMax - 100_000);
    const head = `POST ${append} HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-type: application/proto\r\n`;
    const socket = connect(server.httpPort, "127.0.0.1");
    const answer = once(socket, "data");
    const body = chunked(halfMessage);
    socket.write(Buffer.concat([Buffer.from(`${head}transfer-encoding: chunked\r\n\r\n`), body]));
    expect(String(await answer).slice(0, 1000)).toMatch(/"code":"unavailable".*OVERLOADED/);
    socket.destroy();
    others.close();
    expect(server.requests.held).toBe(0);
  });

  test("nobody because others announce much and send nothing", async () => {
    const head = `POST ${append} HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-type: application/proto\r\n`;
    const silent = Array.from({ length: limits.bodiesBytesMax / 1_000_000 + 1 }, () => {
      const socket = connect(server.httpPort, "127.0.0.1");
      socket.on("error", () => {});
      socket.write(`${head}content-length: 1000000\r\n\r\n`);
      return socket;
    });
    await Promise.all(silent.map((socket) => once(socket, "connect")));
    const reply = await callHttp(server.httpPort, {
      path: append,
      headers: { "content-type": "application/proto" },
      body: halfMessage,
    });
    for (const socket of silent) socket.destroy();
    expect(reply.status).toBe(200);
  });

  test("a batch of a million empty entries, on both listeners", async () => {
    const body = Buffer.concat([Buffer.from([0x0a, 1, 0x63]), parts(0x12, 1_000_000)]);
    const unary = {
      path: appendBatch,
      method: "POST",
      headers: { "content-type": "application/proto" },
      body,
    };
    const reply = await callHttp(server.httpPort, unary);
    expect([reply.status, JSON.parse(reply.body.toString())]).toEqual([
      429,
      expect.objectContaining({
        message: expect.stringContaining("the batch has over 1024 entries, more than 1000"),
      }),
    ]);
    const framed = Buffer.concat([Buffer.alloc(5), body]);
    framed.writeUInt32BE(body.length, 1);
    const grpc = await callHttp2(server.grpcPort, {
      path: appendBatch,
      method: "POST",
      headers: { "content-type": "application/grpc" },
      body: framed,
    });
    expect(grpc.trailers["grpc-status"]).toBe("8");
  });

  test("and nothing of it is held afterwards", () => {
    expect(server.failures).toEqual([]);
  });
});
