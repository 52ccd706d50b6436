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
const contextId = contextPrefix + "#".repeat(32);
/** As the JavaScript client draws its idempotency keys: 8 fixed hex digits, and 24 random ones. */
const idempotencyKey = `c17e5a17${"?".repeat(24)}`;
const smallPayload = Buffer.from(JSON.stringify({ role: "user", content: "Go on." }));

export interface Templates {
  readonly file: string;
  /** The gRPC method; undefined for commands to Redis. */
  readonly method: string | undefined;
}

interface Template {
  readonly request: Uint8Array;
  readonly entries: number;
  readonly payloadBytes: number;
}

export function appendTemplates(bench: Bench, messages: readonly AgentMessage[]): Promise<Templates> {
  return saveMessages(bench, paths.append, messages, ({ key, payload }) =>
    envelope(
      toBinary(AppendRequestSchema, create(AppendRequestSchema, { contextId, key, payload, idempotencyKey })),
    ),
  );
}

export function putTemplates(bench: Bench, messages: readonly AgentMessage[]): Promise<Templates> {
  return saveMessages(bench, etcdPut, messages, ({ payload }) => putBody(contextId, payload));
}

export function xaddTemplates(bench: Bench, messages: readonly AgentMessage[]): Promise<Templates> {
  return saveMessages(bench, undefined, messages, ({ key, payload }) =>
    redisCommand(["XADD", contextId, "*", "id", idempotencyKey, key, Buffer.from(payload).toString()]),
  );
}

/** Returns one call for each length, of that many small entries with idempotency keys: the quick way to fill a ledger. */
export function fillTemplates(bench: Bench, lengths: readonly number[]): Promise<Templates> {
  // Append costs the server less than an AppendBatch of one entry.
  if (lengths.every((length) => length === 1))
    return appendTemplates(bench, [{ key: "user", payload: smallPayload }]);
  const templates = lengths.map((length): Template => {
    const entries = Array.from({ length }, () => ({ key: "user", payload: smallPayload, idempotencyKey }));
    const batch = create(AppendBatchRequestSchema, { contextId, entries });
    const request = envelope(toBinary(AppendBatchRequestSchema, batch));
    return { request, entries: length, payloadBytes: length * smallPayload.length };
  });
  return save(bench, paths.appendBatch, templates);
}

function redisCommand(words: readonly string[]): Uint8Array {
  const bulkStrings = words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
  return Buffer.from(`*${words.length}\r\n${bulkStrings.join("")}`);
}

function saveMessages(
  bench: Bench,
  method: string | undefined,
  messages: readonly AgentMessage[],
  encode: (message: AgentMessage) => Uint8Array,
): Promise<Templates> {
  const templates = messages.map((message): Template => ({
    request: encode(message),
    entries: 1,
    payloadBytes: message.payload.length,
  }));
  return save(bench, method, templates);
}

async function save(
  bench: Bench,
  method: string | undefined,
  templates: readonly Template[],
): Promise<Templates> {
  const records = templates.flatMap(({ request, entries, payloadBytes }) => {
    const header = Buffer.alloc(12);
    header.writeUInt32BE(request.length, 0);
    header.writeUInt32BE(entries, 4);
    header.writeUInt32BE(payloadBytes, 8);
    return [header, request];
  });
  return { file: await scratchFile(bench, Buffer.concat(records)), method };
}
