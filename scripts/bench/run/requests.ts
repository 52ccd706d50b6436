import { create, toBinary } from "@bufbuild/protobuf";
import {
  AppendRequestSchema,
  GetRequestSchema,
  WatchRequestSchema,
} from "../../../src/gen/converge/context/v1/context_pb.ts";
import {
  AppendBatchRequestSchema,
  AppendStreamRequestSchema,
  ListContextsRequestSchema,
} from "../../../src/gen/converge/ledger/v1/ledger_pb.ts";
import { SeededRandom } from "../../../test/sim/harness/seeded-random.ts";

export const paths = {
  append: "/converge.context.v1.ContextService/Append",
  get: "/converge.context.v1.ContextService/Get",
  watch: "/converge.context.v1.ContextService/Watch",
  appendBatch: "/converge.ledger.v1.LedgerService/AppendBatch",
  appendStream: "/converge.ledger.v1.LedgerService/AppendStream",
  list: "/converge.ledger.v1.LedgerService/ListContexts",
} as const;

export const payloadBytes = 256;
export const key = "facts";

/** A payload that does not compress, the same in every run. */
export function payload(bytes = payloadBytes): Uint8Array {
  const noise = new Uint8Array(bytes);
  new SeededRandom(1).fill(noise);
  return noise;
}

export function appendBody(contextId: string, { proof = false } = {}): Uint8Array {
  return toBinary(
    AppendRequestSchema,
    create(AppendRequestSchema, { contextId, key, payload: payload(), proof }),
  );
}

export function appendBatchBody(contextId: string, count: number, bytes = payloadBytes): Uint8Array {
  const entries = Array.from({ length: count }, () => ({ key, payload: payload(bytes) }));
  return toBinary(AppendBatchRequestSchema, create(AppendBatchRequestSchema, { contextId, entries }));
}

export function appendStreamMessage(contextId: string, count: number, { proof = false } = {}): Uint8Array {
  const entries = Array.from({ length: count }, () => ({ key, payload: payload() }));
  return toBinary(
    AppendStreamRequestSchema,
    create(AppendStreamRequestSchema, { contextId, entries, proof }),
  );
}

export function getBody(contextId: string, afterSequence: number, limit: number): Uint8Array {
  return toBinary(
    GetRequestSchema,
    create(GetRequestSchema, { contextId, afterSequence: BigInt(afterSequence), limit }),
  );
}

/** Asks for the newest entries, of one key unless `ofKey` is empty. */
export function newestBody(contextId: string, limit: number, ofKey: string): Uint8Array {
  const request = { contextId, limit, newestFirst: true, key: ofKey };
  return toBinary(GetRequestSchema, create(GetRequestSchema, request));
}

export function listBody(startAfter: string, limit: number): Uint8Array {
  return toBinary(ListContextsRequestSchema, create(ListContextsRequestSchema, { startAfter, limit }));
}

export function watchBody(contextId: string): Uint8Array {
  return toBinary(WatchRequestSchema, create(WatchRequestSchema, { contextId }));
}
