import { expect, spyOn, test } from "bun:test";
import { create, toBinary } from "@bufbuild/protobuf";
import { AppendRequestSchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { framed } from "../../src/api/rpc/fast/plain-answers.ts";
import { answerBudget, requestBudget } from "../../src/api/rpc/byte-budget.ts";
import { createFastGrpc } from "../../src/api/rpc/grpc/fast-stream.ts";
import { LargeAnswers } from "../../src/api/rpc/grpc/grpc-answer.ts";
import { roomsOf } from "../../src/api/rpc/grpc/unsent.ts";
import { MemoryClient } from "../http2/memory-client.ts";
import { DATA, END, raw } from "../http2/raw-frames.ts";
import { nextTurn } from "../support/ledger-clock.ts";
import { get, ledgerWorld } from "../support/ledger-world.ts";
import { silentLog } from "../support/silent-log.ts";
import { openPass } from "../support/open-pass.ts";

test("createFastGrpc() joins a body once, however many pieces it comes in", async () => {
  const { ledger } = ledgerWorld();
  const metrics = {
    operation: () => {},
    watcher: () => {},
    largeGrpcAnswer: () => {},
    connectionCut: () => {},
  };
  const never = new AbortController().signal;
  const takeFast = createFastGrpc({
    compressAnswers: "requested",
    metrics,
    shutdown: { draining: never, over: never },
    budget: requestBudget(),
    rooms: roomsOf(answerBudget()),
    large: new LargeAnswers(metrics, silentLog),
  });
  const client = new MemoryClient();
  const headers = {
    ":method": "POST",
    ":scheme": "http",
    ":path": "/converge.context.v1.ContextService/Append",
    "content-type": "application/grpc",
  };
  const payload = new Uint8Array(5000).fill(7);
  const body = Buffer.from(
    framed(toBinary(AppendRequestSchema, create(AppendRequestSchema, { contextId: "c", key: "k", payload }))),
  );

  takeFast(client.open(Object.entries(headers)), openPass(ledger), () => {});
  const frames = [...[...body].map((byte) => raw(DATA, 0, 1, Buffer.of(byte))), raw(DATA, END, 1)];
  const concat = spyOn(Buffer, "concat");
  try {
    for (const frame of frames) client.connection.receive(frame);
    expect(concat.mock.calls.filter(([pieces]) => pieces.length > 1).length).toBe(1);
  } finally {
    concat.mockRestore();
  }
  await nextTurn();
  expect(await get(ledger, "c")).toMatchObject({ latestSequence: 1 });
});
