/**
 * What is checked of a message before it is turned into objects: a few bytes of wire can stand for an object each, so
 * the number of parts is bounded before anything is made of them.
 *
 * @module
 */

import { refused } from "../../../core/reasons.ts";
import {
  type DescField,
  type DescMessage,
  fromBinary,
  fromJson,
  type JsonValue,
  type Message,
  type DescMethod,
  ScalarType,
} from "@bufbuild/protobuf";
import type { ConnectError } from "@connectrpc/connect";
import { tooManyCauses } from "../../../core/check-causes.ts";
import { parseExactJson } from "../../../core/exact-json.ts";
import { LedgerError, quote, type ErrorFacts } from "../../../core/errors.ts";
import { limits } from "../../../core/limits.ts";
import { shares } from "../../../core/memory-shares.ts";
import { withoutByteOrderMark } from "../../../core/text-file.ts";
import { decodeUtf8 } from "../../../core/utf8.ts";
import { batchTooLong, tooManyPairs } from "../../../core/validate.ts";
import { WireReader } from "../../../core/wire-reader.ts";
import { toConnectError } from "../connect-error.ts";
import { meantJson, jsonTrouble } from "./json-message.ts";
import { checkIgnored, checkStrictBinary, checkStrictJson } from "./strict-messages.ts";
import { ContextService } from "../../../gen/converge/context/v1/context_pb.ts";
import { DiscoveryService } from "../../../gen/converge/ledger/v1/discovery_pb.ts";
import { LedgerService } from "../../../gen/converge/ledger/v1/ledger_pb.ts";
import { PriceService } from "../../../gen/converge/ledger/v1/prices_pb.ts";

/** Returns the message. Throws INVALID_ARGUMENT if the bytes are no such message, or one of too many parts. */
export function checkBinary(message: Uint8Array, desc: DescMessage): Message {
  checkParts(message, desc);
  try {
    const parsed = fromBinary(desc, message);
    checkStrictBinary(parsed, desc);
    return parsed;
  } catch (error) {
    if (error instanceof LedgerError) throw error;
    throw malformedMessage(desc, error);
  }
}

/** Throws INVALID_ARGUMENT if a message repeats a field more often than any request needs. */
export function checkParts(message: Uint8Array, desc: DescMessage): void {
  const fields = fieldsByNumber.getOrInsertComputed(desc, numberedFields);
  const counts = new Map<number, number>();
  try {
    const reader = new WireReader(message);
    while (!reader.done) {
      const tag = reader.uint();
      const number = Math.floor(tag / 8);
      const count = (counts.get(number) ?? 0) + 1;
      counts.set(number, count);
      if (count > repeatsMax(fields.get(number))) throw tooManyParts(desc, fields.get(number));
      const part = reader.skip(tag % 8);
      const nested = nestedMessage(fields.get(number));
      if (part !== undefined && nested !== undefined) checkParts(part, nested);
    }
  } catch (error) {
    if (error instanceof LedgerError) throw error;
    // Not well formed: whoever parses it says what is wrong.
  }
}

/** Returns the message that JSON means, and what of it was ignored. Throws INVALID_ARGUMENT if it is none, or of too many values. */
export function checkJson(
  bytes: Uint8Array,
  desc: DescMessage,
): { readonly message: Message; readonly ignored: readonly string[] } {
  const text = withoutByteOrderMark(bytes);
  checkJsonValues(text, desc);
  try {
    const json = parseExactJson(decodeUtf8(text)) as JsonValue;
    checkStrictJson(json, desc);
    const { value, ignored } = meantJson(json, desc);
    checkIgnored(ignored, desc);
    return { message: fromJson(desc, value, { ignoreUnknownFields: true }), ignored };
  } catch (error) {
    if (error instanceof LedgerError) throw error;
    throw malformedMessage(desc, error);
  }
}

/** Throws INVALID_ARGUMENT if a JSON text has more values or levels than any request needs, or a name twice in one object. */
export function checkJsonValues(text: Uint8Array, desc: DescMessage): void {
  const trouble = jsonTrouble(text);
  if (trouble?.kind === "values") throw tooManyParts(desc, undefined);
  if (trouble?.kind === "depth")
    throw refused("MESSAGE_MALFORMED", `the JSON is nested more than ${limits.jsonDepthMax} levels deep`, {
      limit: limits.jsonDepthMax,
      remedy: "check the message against the proto files; JSON of your own goes into payload, as base64",
    });
  if (trouble?.kind === "repeated")
    throw malformedMessage(desc, new Error(`${quote(trouble.name)} is there twice in one object`));
}

/** Returns what a client is told of a message that cannot be parsed. */
function malformedMessage(desc: DescMessage, cause: unknown): ConnectError {
  const why = cause instanceof Error ? cause.message : String(cause);
  const field = /^cannot decode field \S+\.(\w+) from JSON/.exec(why)?.[1];
  return toConnectError(
    refused("MESSAGE_MALFORMED", `the message is not a ${desc.typeName}: ${why}`, {
      ...(field === undefined ? {} : { field }),
      remedy: "check the message against the proto files, and its strings for valid UTF-8",
    }),
  );
}

const fieldsByNumber = new WeakMap<DescMessage, ReadonlyMap<number, DescField>>();

function numberedFields(desc: DescMessage): ReadonlyMap<number, DescField> {
  return new Map(desc.fields.map((field) => [field.number, field]));
}

/** Returns how often a field may occur. */
function repeatsMax(field: DescField | undefined): number {
  return field?.name === "positions" ? limits.positionsMax : limits.fieldRepeatsMax;
}

function nestedMessage(field: DescField | undefined): DescMessage | undefined {
  if (field?.fieldKind === "message") return field.message;
  return field?.fieldKind === "list" && field.listKind === "message" ? field.message : undefined;
}

function tooManyParts(desc: DescMessage, field: DescField | undefined): LedgerError {
  if (field?.name === "entries") return batchTooLong(`over ${limits.fieldRepeatsMax}`);
  if (field?.name === "metadata") return tooManyPairs(`over ${limits.fieldRepeatsMax}`);
  if (field?.name === "causes") return tooManyCauses(`over ${limits.fieldRepeatsMax}`);
  const what = field === undefined ? "parts" : `occurrences of ${field.name}`;
  return refused("MESSAGE_TOO_MANY_PARTS", `the ${desc.typeName} has too many ${what}`, {
    ...(field === undefined ? {} : { field: field.name }),
    limit: repeatsMax(field),
  });
}

const bounds = new Map<DescMethod, number>([
  [ContextService.method.append, limits.appendRequestBytesMax],
  [LedgerService.method.appendBatch, limits.requestBytesMax],
  [LedgerService.method.appendStream, limits.requestBytesMax],
  [LedgerService.method.watchContexts, limits.requestBytesMax],
  [LedgerService.method.followContexts, limits.requestBytesMax],
  [PriceService.method.loadPriceList, limits.requestBytesMax],
  [DiscoveryService.method.broadcast, limits.broadcastRequestBytesMax],
  [LedgerService.method.loadStream, limits.appendRequestBytesMax],
]);

/** Returns how many bytes one request message of a method may have, in any form, decompressed. */
export function messageBytesMax(method: DescMethod): number {
  if (method === ContextService.method.load) return shares.loadBytes;
  return bounds.get(method) ?? limits.smallRequestBytesMax;
}

/** What of a message makes it long, with the bound that a shorter one would be held to. */
type Cause = Required<Pick<ErrorFacts, "reason" | "field" | "limit" | "remedy">>;

const batch: Cause = {
  reason: "BATCH_TOO_LARGE",
  field: "entries",
  limit: limits.batchBytesMax,
  remedy: "send several batches",
};

/** By the name of the message. */
const causes = new Map<string, Cause>([
  [
    "AppendRequest",
    {
      reason: "PAYLOAD_TOO_LARGE",
      field: "payload",
      limit: limits.payloadBytesMax,
      remedy:
        "split it, as put of the TypeScript client does, or store it elsewhere and append its address and hash",
    },
  ],
  ["AppendBatchRequest", batch],
  ["AppendStreamRequest", batch],
  [
    "LoadRequest",
    {
      reason: "SNAPSHOT_TOO_LARGE",
      field: "snapshot",
      limit: limits.answerBytesMax,
      remedy: "use converge.ledger.v1.LedgerService/LoadStream",
    },
  ],
  [
    "LoadStreamRequest",
    {
      reason: "CHUNK_TOO_LARGE",
      field: "chunk",
      limit: limits.loadChunkBytesMax,
      remedy: "send smaller chunks",
    },
  ],
  [
    "BroadcastRequest",
    {
      reason: "GROUP_PAYLOAD_TOO_LARGE",
      field: "payload",
      limit: limits.groupPayloadBytesMax,
      remedy: "append it to the context, and send its sequence",
    },
  ],
]);

/**
 * Returns what a client is told of a message over `bytesMax`, which is not read to its end: the bound of what makes it long, as if
 * it had been. `bytes` is its length, if that is known.
 */
export function messageTooLong(desc: DescMessage, bytesMax: number, bytes?: number): ConnectError {
  const { reason, field, limit, remedy } = causes.get(desc.name) ?? otherCause(desc, bytesMax);
  const value = bytes ?? `over ${bytesMax}`;
  const text = `the ${desc.name} has ${value} bytes, and its ${field} may have at most ${limit}`;
  return toConnectError(new LedgerError("RESOURCE_EXHAUSTED", text, { reason, field, value, limit, remedy }));
}

/** Of a message that carries no data, its texts are too long, whichever of them. */
function otherCause(desc: DescMessage, limit: number): Cause {
  const isLong = ({ scalar, fieldKind }: DescField): boolean =>
    fieldKind === "scalar"
      ? scalar === ScalarType.STRING || scalar === ScalarType.BYTES
      : fieldKind !== "enum";
  const names = desc.fields.filter(isLong).map(({ name }) => name);
  const field = names.length === 0 ? "message" : names.join(", ");
  return { reason: "MESSAGE_TOO_LARGE", field, limit, remedy: "send less in one message" };
}
