/**
 * The requests of the load of agents for each server, with the placeholders of native/templates.h.
 *
 * @module
 */

import { create, toBinary } from "@bufbuild/protobuf";
import { AppendRequestSchema } from "../../../../src/gen/converge/context/v1/context_pb.ts";
import { AppendBatchRequestSchema } from "../../../../src/gen/converge/ledger/v1/ledger_pb.ts";
import { etcdPut, putBody } from "../../peers/etcd.ts";
import { type Bench, scratchFile } from "../../run/bench.ts";
import { envelope } from "../../run/protocol.ts";
import { paths } from "../../run/requests.ts";
import type { AgentMessage } from "./messages.ts";

export const contextPrefix = "threads/";
export const contextId = contextPrefix + "#".repeat(32);
/** As the JavaScript client draws its idempotency keys: 8 fixed hex digits, and 24 random ones. */
export const idempotencyKey = `c17e5a17${"?".repeat(24)}`;
const smallPayload = Buffer.from(JSON.stringify({ role: "user", content: "Go on." }));
/** Creates a context at little cost. */
export const smallMessage: AgentMessage = { key: "user", payload: smallPayload };

/** The protocol of the requests. */
export type Wire =
  | { readonly transport: "grpc"; readonly method: string }
  | { readonly transport: "postgres"; readonly greetingFile: string }
  | { readonly transport: "redis" | "nats" };

export interface Templates {
  readonly file: string;
  readonly wire: Wire;
}

interface Template {
  readonly request: Uint8Array;
  readonly entries: number;
  readonly payloadBytes: number;
}

/** Returns the id that native/templates.c gives the context with this index. */
export function contextIdOf(index: number): string {
  const firstHalf = scramble(BigInt(index + 1));
  const digits = (value: bigint): string =>
    value.toString(16).padStart(16, "0").split("").toReversed().join("");
  return contextPrefix + digits(firstHalf) + digits(scramble(firstHalf));
}

/** The finalizer of SplitMix64. */
function scramble(value: bigint): bigint {
  const first = BigInt.asUintN(64, (value ^ (value >> 30n)) * 0xbf58476d1ce4e5b9n);
  const second = BigInt.asUintN(64, (first ^ (first >> 27n)) * 0x94d049bb133111ebn);
  return second ^ (second >> 31n);
}

export function appendTemplates(bench: Bench, messages: readonly AgentMessage[]): Promise<Templates> {
  return saveMessages(bench, { transport: "grpc", method: paths.append }, messages, ({ key, payload }) =>
    envelope(
      toBinary(AppendRequestSchema, create(AppendRequestSchema, { contextId, key, payload, idempotencyKey })),
    ),
  );
}

export function putTemplates(bench: Bench, messages: readonly AgentMessage[]): Promise<Templates> {
  return saveMessages(bench, { transport: "grpc", method: etcdPut }, messages, ({ payload }) =>
    putBody(contextId, payload),
  );
}

export function xaddTemplates(bench: Bench, messages: readonly AgentMessage[]): Promise<Templates> {
  return saveMessages(bench, { transport: "redis" }, messages, ({ key, payload }) =>
    redisCommand(["XADD", contextId, "*", "id", idempotencyKey, key, Buffer.from(payload).toString()]),
  );
}

/** Returns one call for each length, of that many small entries with idempotency keys: the quick way to fill a ledger. */
export function fillTemplates(bench: Bench, lengths: readonly number[]): Promise<Templates> {
  // Append costs the server less than an AppendBatch of one entry.
  if (lengths.every((length) => length === 1)) return appendTemplates(bench, [smallMessage]);
  return batchTemplates(
    bench,
    lengths.map((length) => Array.from({ length }, () => smallMessage)),
  );
}

/** Returns one AppendBatch for each list of messages. */
export function batchTemplates(
  bench: Bench,
  batches: readonly (readonly AgentMessage[])[],
): Promise<Templates> {
  const templates = batches.map((messages): Template => {
    const entries = messages.map((message) => ({ ...message, idempotencyKey }));
    const batch = create(AppendBatchRequestSchema, { contextId, entries });
    const request = envelope(toBinary(AppendBatchRequestSchema, batch));
    const payloadBytes = messages.reduce((sum, { payload }) => sum + payload.length, 0);
    return { request, entries: messages.length, payloadBytes };
  });
  return save(bench, { transport: "grpc", method: paths.appendBatch }, templates);
}

/** Returns the template of one request that appends nothing. */
export function readTemplates(bench: Bench, wire: Wire, request: Uint8Array): Promise<Templates> {
  return save(bench, wire, [{ request, entries: 0, payloadBytes: 0 }]);
}

export function redisCommand(words: readonly string[]): Uint8Array {
  const bulkStrings = words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
  return Buffer.from(`*${words.length}\r\n${bulkStrings.join("")}`);
}

export function saveMessages(
  bench: Bench,
  wire: Wire,
  messages: readonly AgentMessage[],
  encode: (message: AgentMessage) => Uint8Array,
): Promise<Templates> {
  const templates = messages.map((message): Template => ({
    request: encode(message),
    entries: 1,
    payloadBytes: message.payload.length,
  }));
  return save(bench, wire, templates);
}

async function save(bench: Bench, wire: Wire, templates: readonly Template[]): Promise<Templates> {
  const records = templates.flatMap(({ request, entries, payloadBytes }) => {
    const header = Buffer.alloc(12);
    header.writeUInt32BE(request.length, 0);
    header.writeUInt32BE(entries, 4);
    header.writeUInt32BE(payloadBytes, 8);
    return [header, request];
  });
  return { file: await scratchFile(bench, Buffer.concat(records)), wire };
}
