import type { Compression, UniversalServerRequest } from "@connectrpc/connect/protocol";
import { compressionBrotli, compressionGzip } from "@connectrpc/connect-node";
import type { DescMethod } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import { limits } from "../../core/limits.ts";
import { gauge } from "../../core/memory-gauge.ts";
import { shares } from "../../core/memory-shares.ts";
import { messageBytesMax, messageTooLong } from "./incoming/message-check.ts";

/** What requests may be compressed with, and answers if the client accepts it. */
export const compressions: readonly Compression[] = [compressionGzip, compressionBrotli];

/**
 * Answers smaller than this are not compressed, whatever the client accepts: on the networks a ledger is used
 * in, compressing them costs more than sending them.
 */
export const compressBytesMin = 64 * 1024;

/**
 * Which answers are compressed: those to requests that were compressed themselves, or all whose client accepts it. Nearly every client
 * library accepts gzip unasked, and compressing costs several times the CPU of a read.
 */
export type CompressAnswers = "requested" | "accepted";

const encodingHeaders = ["grpc-encoding", "content-encoding", "connect-content-encoding"];
const acceptHeaders = ["grpc-accept-encoding", "accept-encoding", "connect-accept-encoding"];

/** Returns a request that accepts no compressed answer, unless it is compressed itself. */
export function acceptingOnlyIfCompressed(request: UniversalServerRequest): UniversalServerRequest {
  const encodings =
    request.method === "GET"
      ? [new URL(request.url).searchParams.get("compression")]
      : encodingHeaders.map((name) => request.header.get(name));
  const isCompressed = encodings.some((encoding) => compressionOf(encoding) !== undefined);
  if (isCompressed || !acceptHeaders.some((name) => request.header.has(name))) return request;
  const header = new Headers(request.header);
  for (const name of acceptHeaders) header.delete(name);
  return { ...request, header };
}

/** Returns how an answer is compressed for a client that accepts these names, separated by commas. */
export function answerCompression(accepted: string | null | undefined): Compression | undefined {
  for (const name of accepted?.split(",") ?? []) {
    const found = compressions.find((compression) => compression.name === name.trim());
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Requests that are being decompressed; each may grow to the size its method allows. */
let running = 0;
const waiting: (() => void)[] = [];

/** Returns how requests with this encoding are decompressed; undefined if there is no such, or none is needed. */
export function compressionOf(encoding: string | null): Compression | undefined {
  return compressions.find(({ name }) => name === encoding);
}

/** Returns the bytes of a message, decompressed in turn if need be. Throws ConnectError if they are damaged or too many. */
export async function plainMessage(
  compression: Compression | undefined,
  bytes: Uint8Array,
  method: DescMethod,
): Promise<Uint8Array> {
  const bytesMax = messageBytesMax(method);
  if (bytes.length > bytesMax) throw messageTooLong(method.input, bytesMax, bytes.length);
  if (compression === undefined) return bytes;
  if (running >= shares.decompressions) await new Promise<void>((resolve) => waiting.push(resolve));
  running += 1;
  try {
    return await decompress(compression, bytes, bytesMax);
  } catch (error) {
    throw isTooLong(error) ? messageTooLong(method.input, bytesMax) : error;
  } finally {
    running -= 1;
    waiting.shift()?.();
  }
}

/** The result is in memory twice, in pieces and joined. Without room for the longest message, a short one is still read. */
async function decompress(
  compression: Compression,
  bytes: Uint8Array,
  bytesMax: number,
): Promise<Uint8Array> {
  if (gauge.hasRoom(2 * bytesMax, "alone")) return await compression.decompress(bytes, bytesMax);
  const shortBytesMax = Math.min(bytesMax, limits.appendRequestBytesMax);
  if (!gauge.hasRoom(2 * shortBytesMax, "alone")) throw gauge.exceeded();
  return await compression.decompress(bytes, shortBytesMax).catch((error: unknown) => {
    throw isTooLong(error) ? gauge.exceeded() : error;
  });
}

function isTooLong(error: unknown): boolean {
  return error instanceof ConnectError && error.code === Code.ResourceExhausted;
}
