/** A client may read its answer as slowly as it likes, until somebody else needs the room: on either port. */

import { randomBytes } from "node:crypto";
import { afterAll, beforeAll, describe, expect, spyOn, test } from "bun:test";
import { create, toBinary } from "@bufbuild/protobuf";
import { limits } from "../../src/core/limits.ts";
import { GetRequestSchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { ByteBudget } from "../../src/api/rpc/byte-budget.ts";
import { GrpcConnection } from "../support/grpc-connection.ts";
import { type Listening, startListeners } from "../support/ledger-listeners.ts";
import { append } from "../support/ledger-world.ts";
import { silentOverGrpc, silentOverHttp } from "../support/silent-reader.ts";
import { until } from "../support/until.ts";

const path = "/converge.context.v1.ContextService/Get";
const MiB = 1024 * 1024;
const asked = toBinary(GetRequestSchema, create(GetRequestSchema, { contextId: "large" }));
let server: Listening;

beforeAll(async () => {
  // Room for one answer of 12 MiB, and not for two.
  server = await startListeners({ answers: new ByteBudget(18 * MiB, "answers") });
  for (let i = 0; i < 4; i += 1) await append(server.ledger, "large", { payload: randomBytes(3 * MiB) });
});
afterAll(() => server[Symbol.asyncDispose]());

/** Returns whether a client gets the whole answer. */
const clients: [string, () => Promise<boolean>][] = [
  [
    "the HTTP port",
    async () => {
      const call = { method: "POST", headers: { "content-type": "application/proto" }, body: asked };
      const answer = await fetch(`http://127.0.0.1:${server.httpPort}${path}`, call);
      return (await answer.bytes()).length > 12 * MiB;
    },
  ],
  [
    "the gRPC port",
    async () => {
      using connection = new GrpcConnection(server.grpcPort);
      const { status, messages } = await connection.call(path, asked).reply;
      return status === "0" && (messages[0]?.length ?? 0) > 12 * MiB;
    },
  ],
];

const json = Buffer.from('{"contextId":"large"}');
const overHttp = (type: string, message: Uint8Array) => (): Promise<Disposable> =>
  silentOverHttp({ port: server.httpPort, path, type, message });

describe.each<[string, () => Promise<Disposable>]>([
  ["Connect", overHttp("application/proto", asked)],
  ["Connect with JSON", overHttp("application/json", json)],
  ["gRPC", () => silentOverGrpc({ port: server.grpcPort, path, message: asked })],
])("an answer over %s that its client does not read", (_, stall) => {
  test.each(clients)("gives way to a client of %s, once it has stood still for long", async (_port, ask) => {
    const silent = await stall();
    const now = performance.now.bind(performance);
    let aheadMs = 0;
    const clock = spyOn(performance, "now").mockImplementation(() => now() + aheadMs);
    try {
      expect(await ask()).toBe(false);
      // More than once: what is on its way to the client at first is still being taken.
      while (!(await ask())) aheadMs += 2 * limits.answerStalledMs;
    } finally {
      clock.mockRestore();
      silent[Symbol.dispose]();
    }
    await until("nothing is held", () => server.answers.held === 0);
  });
});
