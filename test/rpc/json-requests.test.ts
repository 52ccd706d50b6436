/** What is in JSON means the same on every protocol, in every kind of call. */

import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { gzipSync } from "node:zlib";
import { callHttp, callHttp2, frame, type Listening, startListeners } from "../support/ledger-listeners.ts";

const service = "/converge.context.v1.ContextService";
let server: Listening;
beforeAll(async () => {
  server = await startListeners();
});
afterAll(() => server[Symbol.asyncDispose]());

type Ask = (method: string, message: object) => Promise<string>;

/** Returns everything that comes back, as text. */
const protocols: [string, Ask][] = [
  ["Connect", (method, message) => post(method, "application/json", Buffer.from(JSON.stringify(message)))],
  [
    "Connect, compressed",
    (method, message) =>
      post(method, "application/json", gzipSync(JSON.stringify(message)), { "content-encoding": "gzip" }),
  ],
  [
    "Connect, its type in capitals",
    (method, message) => post(method, "Application/JSON", Buffer.from(JSON.stringify(message))),
  ],
  [
    "Connect, after a byte-order mark",
    (method, message) => post(method, "application/json", Buffer.from(`\u{FEFF}${JSON.stringify(message)}`)),
  ],
  ["gRPC-Web", (method, message) => post(method, "application/grpc-web+json", framedJson(message))],
  [
    "gRPC",
    async (method, message) => {
      const headers = { "content-type": "application/grpc+json" };
      const call = { path: `${service}/${method}`, method: "POST", headers, body: framedJson(message) };
      const { body, trailers } = await callHttp2(server.grpcPort, call);
      return `${body.toString()} ${decodeURIComponent(trailers["grpc-message"] ?? "")}`;
    },
  ],
];

async function post(
  method: string,
  type: string,
  body: Buffer,
  more: Record<string, string> = {},
): Promise<string> {
  const headers = { "content-type": type, ...more };
  const reply = await callHttp(server.httpPort, {
    path: `${service}/${method}`,
    method: "POST",
    headers,
    body,
  });
  return decodeURIComponent(reply.body.toString().replaceAll("%22", "'"));
}

function framedJson(message: object): Buffer {
  return Buffer.from(frame(Buffer.from(JSON.stringify(message))));
}

describe.each(protocols)("over %s", (name, ask) => {
  test("text in the place of a payload is refused, and base64 in any form is taken", async () => {
    const append = { contextId: name, key: "k" };
    expect(await ask("Append", { ...append, payload: "hello world" })).toContain("is not base64");
    for (const payload of ["-_-_-w", "+/+/+w==", "+/+/\n+w==\n"])
      expect(await ask("Append", { ...append, payload })).toContain('"payload":"+/+/+w=="');
  });

  test("a misspelled idempotency key keeps a retry from adding an entry", async () => {
    const append = { context_ID: `${name} retried`, Key: "k", idempotencykey: "order-7" };
    expect(await ask("Append", append)).toContain('"sequence":"1"');
    expect(await ask("Append", append)).toContain('"sequence":"1"');
  });

  test("a resume token that is not whole is refused by name", async () => {
    expect(await ask("Get", { contextId: "c", resumeToken: "AAAA AAAA" })).toContain(
      "resume_token is not base64",
    );
  });
});

test("a value of another kind is refused by the name of its field", async () => {
  const refused = JSON.parse((await protocols[0]?.[1]("Get", { contextId: "c", limit: "many" })) ?? "");
  expect(refused.details[0].debug.metadata.field).toBe("limit");
});

test("a number keeps its digits where 64 bits are asked for, and is no text elsewhere", async () => {
  const ask = (method: string, json: string): Promise<string> =>
    post(method, "application/json", Buffer.from(json));
  await ask("Append", '{"contextId":"numbers","key":"k"}');
  // As Python and Go write them.
  expect(await ask("Get", '{"contextId":"numbers","afterSequence":18446744073709551615}')).toStartWith(
    '{"latestSequence":"1"',
  );
  expect(
    await ask("Append", '{"contextId":"numbers","key":"k","receivedLamport":9007199254740993}'),
  ).toContain("received_lamport 9007199254740993 ");
  for (const field of ["key", "payload", "minCopies", "metadata"])
    expect(
      await ask(
        "Append",
        `{"contextId":"numbers","key":"k","${field}":12345678901234567890}`.replace(
          '"key":"k","key"',
          '"key"',
        ),
      ),
    ).toStartWith('{"code":"invalid_argument"');
  expect(await ask("Get", "12345678901234567890")).toStartWith('{"code":"invalid_argument"');
});

test("a stream of Connect is told of a resume token that is not base64", async () => {
  const reply = await post(
    "Watch",
    "application/connect+json",
    framedJson({ contextId: "c", resumeToken: "a b" }),
  );
  expect(reply).toContain("resume_token is not base64");
});

test("a batch that is refused ends no stream, and is answered with all that the refusal says", async () => {
  const batch = (key: string): Buffer => framedJson({ contextId: "refused", entries: [{ key }] });
  const stream = {
    path: "/converge.ledger.v1.LedgerService/AppendStream",
    method: "POST",
    headers: { "content-type": "application/connect+json" },
    body: Buffer.concat([batch("k"), batch(""), batch("k")]),
  };
  const answer = (await callHttp(server.httpPort, stream)).body.toString();
  expect(answer).toMatch(/"appended".+"error".+"reason":"KEY_MISSING".+"appended"/s);
  expect(answer).toEndWith("{}");
});

describe("a message in a query", () => {
  const get = async (query: string): Promise<[number, string]> => {
    const { status, body } = await callHttp(server.httpPort, {
      path: `${service}/Get?connect=v1&${query}`,
      method: "GET",
    });
    return [status, body.toString()];
  };
  const json = JSON.stringify({ contextid: "in a query???>>>" });

  test("is read as in a body, in either alphabet, packed or not", async () => {
    await protocols[0]?.[1]("Append", { contextId: "in a query???>>>", key: "k" });
    const found = [200, expect.stringContaining('"latestSequence":"1"')];
    expect(Buffer.from(json).toString("base64")).toContain("+");
    for (const query of [
      `encoding=json&message=${encodeURIComponent(json)}`,
      `encoding=json&base64=1&message=${Buffer.from(json).toString("base64url")}`,
      `encoding=json&base64=1&message=${Buffer.from(json).toString("base64")}`,
      `encoding=json&base64=1&compression=gzip&message=${gzipSync(json).toString("base64url")}`,
    ])
      expect([query, ...(await get(query))]).toEqual([query, ...found]);
  });

  test("is refused if it is not base64, or has bytes that are not", async () => {
    expect(await get("encoding=json&base64=1&message=e30%20")).toEqual([
      400,
      expect.stringContaining("message is not base64"),
    ]);
    const message = encodeURIComponent(JSON.stringify({ contextId: "c", resumeToken: "a b" }));
    expect(await get(`encoding=json&message=${message}`)).toEqual([
      400,
      expect.stringContaining("resume_token is not base64"),
    ]);
  });
});

test("names that a message does not have are ignored, and the answer's header tells them", async () => {
  const call = {
    path: `${service}/Append`,
    method: "POST",
    headers: { "content-type": "application/json" },
    body: Buffer.from(JSON.stringify({ contextId: "newer", key: "k", füture: 1 })),
  };
  const answered = await callHttp(server.httpPort, call);
  expect([answered.status, answered.headers["warning"]]).toEqual([
    200,
    `299 - "ignored, because the message has no such field or value: 'f?ture'"`,
  ]);
  const refused = await callHttp(server.httpPort, {
    ...call,
    body: Buffer.from('{"context":"c","key":"k"}'),
  });
  expect([refused.status, refused.headers["warning"]]).toEqual([400, expect.stringContaining("'context'")]);
  const stream = {
    path: "/converge.ledger.v1.LedgerService/AppendStream",
    method: "POST",
    headers: { "content-type": "application/connect+json" },
    body: framedJson({ contextId: "newer", entries: [{ key: "k", future: "hello" }] }),
  };
  expect((await callHttp(server.httpPort, stream)).body.toString()).toContain('"appended"');
  // Once a minute for each method.
  const told = expect.stringContaining("names that the method does not have");
  expect(server.failures).toEqual([told, told]);
});

test.each(["text", "json", "data", "Content"])("a payload that is sent as %s is refused", async (name) => {
  const contextId = `payload as ${name}`;
  const entry = { key: "k", [name]: "hello" };

  expect(await send(`${service}/Append`, { contextId, ...entry })).toContain("write payload");
  const batch = { contextId, entries: [{ key: "k" }, entry] };
  expect(await send("/converge.ledger.v1.LedgerService/AppendBatch", batch)).toContain("write payload");
  expect(await send(`${service}/Get`, { contextId })).not.toContain("entries");
});

async function send(path: string, message: object): Promise<string> {
  const headers = { "content-type": "application/json" };
  const body = Buffer.from(JSON.stringify(message));
  return (await callHttp(server.httpPort, { path, method: "POST", headers, body })).body.toString();
}
