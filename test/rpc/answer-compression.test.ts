import { expect, test } from "bun:test";
import { create, toBinary } from "@bufbuild/protobuf";
import { GetRequestSchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { callHttp, callHttp2, frame, startListeners } from "../support/ledger-listeners.ts";

const path = "/converge.context.v1.ContextService/Get";
const message = toBinary(GetRequestSchema, create(GetRequestSchema, { contextId: "c" }));
const json = Buffer.from('{"contextId":"c"}');
const payloadBytes = 100_000;

test.each([
  ["application/grpc", message],
  ["application/grpc+json", json],
  ["application/grpc-web+proto", message],
  ["application/proto", message],
  ["application/json", json],
])("an answer in %s is compressed if its request was, or the setting says so", async (type, plain) => {
  const isFramed = type.includes("grpc");
  const call = /grpc(?!-web)/.test(type) ? callHttp2 : callHttp;
  const outcomes: boolean[] = [];
  for (const compressAnswers of ["requested", "accepted"] as const) {
    await using server = await startListeners({ compressAnswers });
    const entry = {
      key: "k",
      payload: new Uint8Array(payloadBytes),
      metadata: [],
      receivedLamport: 0n,
      idempotencyKey: "",
    };
    await server.ledger.append("c", entry, { minCopies: 0, salt: false });
    for (const isCompressed of [false, true]) {
      const bytes = isCompressed ? Bun.gzipSync(plain) : plain;
      const headers = {
        "content-type": type,
        [isFramed ? "grpc-accept-encoding" : "accept-encoding"]: "gzip",
        [isFramed ? "grpc-encoding" : "content-encoding"]: "gzip",
      };
      if (!isCompressed) delete headers[isFramed ? "grpc-encoding" : "content-encoding"];
      const body = isFramed ? frame(bytes, Number(isCompressed)) : bytes;
      const reply = await call(call === callHttp ? server.httpPort : server.grpcPort, {
        path,
        headers,
        body,
      });
      expect([reply.status, reply.trailers["grpc-status"] ?? "0"]).toEqual([200, "0"]);
      outcomes.push(reply.body.length < payloadBytes);
    }
  }
  expect(outcomes).toEqual([false, true, true, true]);
});
