import { expect, spyOn, test } from "bun:test";
import { create, toBinary } from "@bufbuild/protobuf";
import { refused } from "../../../src/core/reasons.ts";
import { GetRequestSchema } from "../../../src/gen/converge/context/v1/context_pb.ts";
import { callHttp2, frame, startListeners } from "../../support/ledger-listeners.ts";

/** The context id is the first field of all three requests. */
const body = frame(toBinary(GetRequestSchema, create(GetRequestSchema, { contextId: "c" })));
const paths = { direct: {}, general: { "grpc-encoding": "gzip" } };

for (const [name, headers] of Object.entries(paths))
  test.each([
    ["Append", "append", 1250],
    ["Get", "get", 3],
    ["Watch", "watch", 60_000],
  ] as const)(
    `a refused %s is one header block with the delay, on the ${name} path`,
    async (method, member, retryAfterMs) => {
      await using server = await startListeners();
      spyOn(server.ledger, member).mockRejectedValue(refused("OVERLOADED", "too busy", { retryAfterMs }));
      const reply = await callHttp2(server.grpcPort, {
        path: `/converge.context.v1.ContextService/${method}`,
        headers: { "content-type": "application/grpc", ...headers },
        body,
      });
      expect(reply.headers).toMatchObject({
        "grpc-status": "14",
        "grpc-retry-pushback-ms": String(retryAfterMs),
      });
      expect(server.general.calls).toBe(name === "general" ? 1 : 0);
    },
  );
