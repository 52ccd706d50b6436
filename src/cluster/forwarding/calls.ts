/**
 * Calls of clients on their way from the node that was asked to the one that answers, mostly as the messages that clients send and
 * get: proto/converge/peer/v1/forward.proto has the others.
 *
 * @module
 */

import { hashBytes } from "../../core/hasher.ts";
import { refused } from "../../core/reasons.ts";
import { fromBinary } from "@bufbuild/protobuf";
import { BinaryReader, BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { contentHashFieldBytes, entryTag } from "../../core/entry-wire.ts";
import type { Entry } from "../../core/entry.ts";
import type { AppendInput } from "../../core/validate.ts";
import { AppendRequestSchema, GetRequestSchema, Read } from "../../gen/converge/context/v1/context_pb.ts";
import {
  AppendBatchRequestSchema,
  AppendBatchResponseSchema,
  type ContextInfo as ContextInfoMessage,
  GetContextRequestSchema,
  GetContextResponseSchema,
  ListContextsRequestSchema,
} from "../../gen/converge/ledger/v1/ledger_pb.ts";
import {
  GetAnswerSchema,
  LoadStepAnswerSchema,
  LoadStepSchema,
  StoredKeysSchema,
  ListAnswerSchema,
} from "../../gen/converge/peer/v1/forward_pb.ts";
import type { Appended, Receipt } from "../../record/ledger/append-unit.ts";
import { decodeStored } from "../../record/ledger/data-loss.ts";
import type { ContextInfo, ContextPage, GetRequest } from "../../record/ledger/ledger-api.ts";
import type { GetResult } from "../../record/ledger/reader.ts";
import type { ListRange, StoredEntry } from "../../record/ledger/store-port.ts";
import { writeAppendAnswer, writeBatchAnswer, writeGetAnswer } from "../../api/rpc/fast/plain-answers.ts";
import { type PlainBatch, readAppend, readBatch } from "../../api/rpc/fast/plain-requests.ts";
import { appendInput, contextInfoMessage } from "../../api/rpc/messages.ts";
import type { LoadInput, LoadResult } from "../../record/snapshots/loader.ts";
import { type AppendCall, decodeAppendAnswer, encodeSimpleAppend } from "./append-wire.ts";
import { type Codec, type ForwardedCall, mapped, plain, type Plain } from "./call-codecs.ts";
import type { TailReport } from "./node-lists.ts";

/** Field 2047 of a request, which only nodes read from each other. A node of a version without authors skips it. */
const authorField = 2047;

/** Returns a codec that sends the author, if there is one, before the other fields. */
function authored<Inputs>({ encode, decode }: Codec<AppendCall<Inputs>>): Codec<AppendCall<Inputs>> {
  const tag = new BinaryWriter().tag(authorField, WireType.LengthDelimited).finish();
  return {
    encode: (input) =>
      input.author === undefined
        ? encode(input)
        : new BinaryWriter().raw(tag).string(input.author).raw(encode(input)).finish(),
    decode(body) {
      if (body[0] !== tag[0] || body[1] !== tag[1]) return decode(body);
      const reader = new BinaryReader(body);
      reader.tag();
      const author = reader.string();
      return { ...decode(body.subarray(reader.pos)), author };
    },
  };
}

export const forwardedAppend: ForwardedCall<AppendCall<AppendInput>, Appended> = {
  method: "append",
  question: authored({
    encode: (call) =>
      encodeSimpleAppend(call) ?? plain(AppendRequestSchema).encode({ ...call, ...inputFields(call.given) }),
    decode(body) {
      const read = readAppend(body);
      if (read !== undefined)
        return { contextId: read.contextId, given: read, minCopies: 0, salt: read.salt };
      const message = fromBinary(AppendRequestSchema, body);
      const { contextId, minCopies, salt } = message;
      return { contextId, given: appendInput(message), minCopies, salt };
    },
  }),
  answer: {
    encode: (appended) => writeAppendAnswer(appended, 0),
    decode(body) {
      const { entry: bytes, duplicate, durability } = decodeAppendAnswer(body);
      const { stored, entry } = storedEntry(bytes);
      const { id, appendedAtNs, lamport } = entry;
      const { copies = 1, holders = 1 } = durability ?? {};
      const { sequence, wire, contentHash } = stored;
      return { sequence, wire, contentHash, id, appendedAtNs, lamport, duplicate, copies, holders };
    },
  },
};

export const forwardedBatch: ForwardedCall<AppendCall<readonly AppendInput[]>, readonly Receipt[]> = {
  method: "appendBatch",
  question: authored({
    encode: ({ given, ...rest }) =>
      plain(AppendBatchRequestSchema).encode({ ...rest, entries: given.map(inputFields) }),
    decode(body) {
      const { contextId, entries, minCopies, salt } = readBatch(body) ?? batchOf(body);
      return { contextId, given: entries, minCopies, salt };
    },
  }),
  answer: {
    encode: (receipts) => writeBatchAnswer(receipts, 0),
    decode(body) {
      const { receipts, durability } = fromBinary(AppendBatchResponseSchema, body);
      const { copies = 1, holders = 1 } = durability ?? {};
      return receipts.map(({ id, sequence, appendedAtNs, lamport, contentHash, duplicate }) => ({
        id,
        appendedAtNs,
        lamport,
        contentHash,
        duplicate,
        copies,
        holders,
        sequence: Number(sequence),
      }));
    },
  },
};

function batchOf(body: Uint8Array): PlainBatch {
  const { entries, ...rest } = fromBinary(AppendBatchRequestSchema, body);
  return { ...rest, entries: entries.map(appendInput) };
}

function inputFields({ metadata, key, payload, receivedLamport, idempotencyKey, causes }: AppendInput) {
  // `__proto__` is a name like any other.
  const fields = { key, payload, metadata: Object.fromEntries(metadata), receivedLamport, idempotencyKey };
  return causes === undefined ? fields : { ...fields, causes };
}

export const forwardedGet: ForwardedCall<GetRequest, GetResult> = {
  method: "get",
  question: {
    encode: ({ anyCopy, ...range }) =>
      plain(GetRequestSchema).encode({ ...range, read: anyCopy === true ? Read.ANY : Read.HOME }),
    decode(body) {
      const { read, ...range } = fromBinary(GetRequestSchema, body);
      return { ...range, anyCopy: read === Read.ANY };
    },
  },
  answer: {
    encode: (result) => writeGetAnswer(result, 0),
    decode(body) {
      const { entries, ...rest } = plain(GetAnswerSchema).decode(body);
      return { ...rest, entries: entries.map((bytes) => storedEntry(bytes).stored) };
    },
  },
};

export const forwardedDescribe: ForwardedCall<{ contextId: string }, ContextInfo> = {
  method: "describe",
  question: plain(GetContextRequestSchema),
  answer: mapped(
    GetContextResponseSchema,
    (info) => ({ context: contextInfoMessage(info) }),
    ({ context }) => contextInfo(context),
  ),
};

export const forwardedStoredKeys: ForwardedCall<
  { contextId: string; keys: readonly string[] },
  readonly string[]
> = {
  method: "stored-keys",
  question: plain(StoredKeysSchema),
  answer: mapped(
    StoredKeysSchema,
    (keys) => ({ keys }),
    ({ keys }) => keys,
  ),
};

/** Asks a node for the contexts that it keeps itself. */
export const forwardedList: ForwardedCall<ListRange, ContextPage & TailReport> = {
  method: "list",
  question: plain(ListContextsRequestSchema),
  answer: mapped(
    ListAnswerSchema,
    ({ contexts, more, report }) => ({ contexts: contexts.map(contextInfoMessage), more, report }),
    ({ contexts, more, report }) => ({ contexts: contexts.map(contextInfo), more, report }),
  ),
};

export function contextInfo(message: Plain<ContextInfoMessage> | undefined): ContextInfo {
  const { contextId = "", latestSequence: latest = 0, bytes = 0, lamport = 0n } = message ?? {};
  const {
    createdAtNs = 0n,
    lastAppendedAtNs: appendedAtNs = 0n,
    wholeErasureSequence: hiddenAt = 0,
  } = message ?? {};
  const head = { latest, bytes, createdAtNs, appendedAtNs, lamport };
  return { contextId, head, ...(hiddenAt > 0 && { hiddenAt }) };
}

/** One step of a load on another node. The first has `options`; each later one has a chunk, or is `last` or `abandoned`. */
export interface LoadStep {
  readonly load: number;
  readonly options?: LoadInput | undefined;
  readonly mustNotErase?: boolean;
  readonly chunk?: Uint8Array;
  readonly last?: boolean;
  readonly abandoned?: boolean;
}

export interface LoadStepAnswer {
  /** What the load is called there. */
  readonly load: number;
  readonly nodeId: string;
  /** After the end. */
  readonly result: LoadResult | undefined;
}

export const forwardedLoad: ForwardedCall<LoadStep, LoadStepAnswer> = {
  method: "load",
  question: plain(LoadStepSchema),
  answer: plain(LoadStepAnswerSchema),
};

/** Returns a stored entry, and what it says, from the bytes of its message, of which it keeps views. Throws LedgerError. */
export function storedEntry(bytes: Uint8Array): { readonly stored: StoredEntry; readonly entry: Entry } {
  const end = bytes.length - contentHashFieldBytes;
  if (end < 0 || bytes[end] !== entryTag.contentHash || bytes[end + 1] !== hashBytes) {
    const text = "another node answered with something that is no entry";
    throw refused("INTERNAL", text);
  }
  const wire = bytes.subarray(0, end);
  const contentHash = bytes.subarray(end + 2);
  const entry = decodeStored({ sequence: 0, wire, contentHash });
  return { stored: { sequence: entry.sequence, wire, contentHash }, entry };
}
