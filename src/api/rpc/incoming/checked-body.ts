/**
 * The bodies of requests on the general path, read before Connect sees them: bounded, decompressed, parsed, and refused in
 * words where they hold no message. Connect would take all of it into memory first, and call a message that cannot be parsed an
 * internal error.
 *
 * @module
 */

import { gauge } from "../../../core/memory-gauge.ts";
import { shares } from "../../../core/memory-shares.ts";
import { refused } from "../../../core/reasons.ts";
import type { DescMethod } from "@bufbuild/protobuf";
import {
  type Compression,
  type UniversalServerRequest,
  createAsyncIterable,
  type UniversalHandlerFn,
  type UniversalServerResponse,
} from "@connectrpc/connect/protocol";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { toConnectError, unlessAborted } from "../connect-error.ts";
import { letPass } from "../http/received-body.ts";
import { FrameSplitter } from "../fast/frame-splitter.ts";
import { frameHeaderBytes, framed } from "../fast/plain-answers.ts";
import type { ByteAccount, ByteBudget } from "../byte-budget.ts";
import { compressionOf, plainMessage } from "../compression.ts";
import { messageBytesMax, checkBinary, checkJson, messageTooLong } from "./message-check.ts";
import { carrying, ParsedMessages } from "./parsed-messages.ts";
import { base64Decode } from "@bufbuild/protobuf/wire";
import { MethodOptions_IdempotencyLevel as Idempotency } from "@bufbuild/protobuf/wkt";
import { codeToHttpStatus, errorToJsonBytes } from "@connectrpc/connect/protocol-connect";
import { plainBase64 } from "../../../core/base64.ts";
import { notBase64 } from "./json-message.ts";

const unaryType = /^application\/(proto|json)(;|$)/i;
const framedType = /^application\/(?:grpc|grpc-web|connect)(?:\+(proto|json))?(;|$)/i;
const compressedFlag = 1;
const emptyBinary = new Uint8Array(0);
const emptyJson = encodeUtf8("{}");

/** What the bodies of one call are read with. */
interface Reading {
  readonly method: DescMethod;
  readonly json: boolean;
  readonly compression: Compression | undefined;
  readonly account: ByteAccount;
  readonly bytesMax: number;
  /** Where the messages go. */
  readonly parsed: ParsedMessages;
}

/** What the body of one call holds of the budget. */
interface Holding {
  readonly account: ByteAccount;
  /** The call needs no more of the body, and may never ask for it. */
  isOver: boolean;
}

/** Answers a call with what `handler` returns for the checked request. Connect does not end a body that it stops reading. */
export async function answerBody(
  request: UniversalServerRequest,
  method: DescMethod,
  { budget, over }: { readonly budget: ByteBudget; readonly over: AbortSignal },
  handler: UniversalHandlerFn,
): Promise<UniversalServerResponse> {
  const holding = { account: budget.open(), isOver: false };
  const release = (): void => {
    holding.isOver = true;
    holding.account.close();
  };
  const answering = handler(withCheckedBody(request, method, holding, over));
  // Only this kind reads on after its answer has begun.
  if (method.methodKind !== "bidi_streaming") return await answering.finally(release);
  if (request.signal.aborted) release();
  else request.signal.addEventListener("abort", release);
  const answer = await answering;
  return answer.body === undefined ? answer : { ...answer, body: followedBy(answer.body, release) };
}

async function* followedBy(body: AsyncIterable<Uint8Array>, last: () => void): AsyncGenerator<Uint8Array> {
  try {
    yield* body;
  } finally {
    last();
  }
}

/** Returns the request with empty messages in its body, and the parsed ones beside it. */
function withCheckedBody(
  request: UniversalServerRequest,
  method: DescMethod,
  holding: Holding,
  over: AbortSignal,
): UniversalServerRequest {
  const { body, header } = request;
  if (!isStream(body)) return request;
  const type = header.get("content-type") ?? "";
  const unary = unaryType.exec(type);
  const framing = framedType.exec(type);
  if (unary === null && framing === null) return request;
  const encoding = ["content-encoding", "grpc-encoding", "connect-content-encoding"].map((name) =>
    header.get(name),
  );
  const compression = compressionOf(
    unary === null ? (encoding[1] ?? encoding[2] ?? null) : (encoding[0] ?? null),
  );
  const json = (unary ?? framing)?.[1]?.toLowerCase() === "json";
  const parsed = new ParsedMessages();
  const bytesMax = messageBytesMax(method);
  const reading = { method, json, compression, account: holding.account, bytesMax, parsed };
  const contextValues = carrying(parsed);
  if (unary === null) {
    const frames = (whole: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> =>
      checkedFrames(untilFired(whole, over), reading);
    // A client that may send many messages goes on until it has an answer.
    const isOne = method.methodKind === "unary" || method.methodKind === "server_streaming";
    const checked = isOne ? lettingPass(body, reading, frames) : frames(body);
    return { ...request, contextValues, body: releasing(holding, checked) };
  }
  const length = Number(header.get("content-length") ?? 0);
  return {
    ...request,
    contextValues,
    header: without(header, ...(compression === undefined ? [] : ["content-encoding"]), "content-length"),
    body: releasing(
      holding,
      lettingPass(body, reading, (whole) => checkedMessage(whole, length, reading)),
    ),
  };
}

/** Gives back what a body held, however it ends, and says why in the way of the protocols. */
async function* releasing(holding: Holding, body: AsyncGenerator<Uint8Array>): AsyncGenerator<Uint8Array> {
  try {
    for await (const piece of body) {
      if (holding.isOver) holding.account.close();
      yield piece;
    }
  } catch (error) {
    throw toConnectError(error);
  } finally {
    holding.account.close();
  }
}

/**
 * Reads a body by `read`. If that fails, the rest of the body is let pass before the failure is told.
 */
async function* lettingPass(
  body: AsyncIterable<Uint8Array>,
  { account }: Reading,
  read: (body: AsyncIterable<Uint8Array>) => AsyncGenerator<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const iterator = body[Symbol.asyncIterator]();
  // Without return(), so that who stops reading does not end the body.
  const open = { [Symbol.asyncIterator]: () => ({ next: () => iterator.next() }) };
  try {
    yield* read(open);
  } catch (error) {
    account.close();
    await letPass(() => iterator.next());
    throw error;
  } finally {
    iterator.return?.().catch(reportError);
  }
}

/** Passes a body on until `signal` fires, and then throws its reason, also while nothing comes. */
async function* untilFired(body: AsyncIterable<Uint8Array>, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  const iterator = body[Symbol.asyncIterator]();
  try {
    for (;;) {
      const next = await unlessAborted(signal, iterator.next());
      if (next.done === true) return;
      yield next.value;
    }
  } finally {
    iterator.return?.().catch(reportError);
  }
}

/** Reads a body that is one message; `announced` is its length, if the client said it. */
async function* checkedMessage(
  body: AsyncIterable<Uint8Array>,
  announced: number,
  reading: Reading,
): AsyncGenerator<Uint8Array> {
  const { method, account, bytesMax } = reading;
  if (announced > bytesMax) throw messageTooLong(method.input, bytesMax, announced);
  const pieces: Uint8Array[] = [];
  let length = 0;
  for await (const piece of body) {
    length += piece.length;
    if (length > bytesMax) throw messageTooLong(method.input, bytesMax);
    account.add(piece.length);
    pieces.push(piece);
  }
  if (!gauge.hasRoom(length, length > shares.bodiesBytes ? "oversize" : "alone")) throw gauge.exceeded();
  yield parse(await unpacked(Buffer.concat(pieces.splice(0), length), reading), reading);
}

/** Passes a body on frame by frame. */
async function* checkedFrames(body: AsyncIterable<Uint8Array>, reading: Reading): AsyncGenerator<Uint8Array> {
  const { method, account, bytesMax } = reading;
  const splitter = new FrameSplitter(bytesMax, () => messageTooLong(method.input, bytesMax));
  for await (const piece of body) {
    account.add(piece.length);
    for (const frame of splitter.push(piece)) yield await checkedFrame(frame, reading);
    // What was passed on, and what it was unpacked to, is no longer held here.
    account.set(splitter.waiting);
  }
  splitter.end();
}

/** Frames with other flags than that of compression are left to the protocol. */
async function checkedFrame(frame: Buffer, reading: Reading): Promise<Uint8Array> {
  const message = frame.subarray(frameHeaderBytes);
  if (frame[0] === 0) return framed(parse(message, reading));
  if (frame[0] !== compressedFlag || reading.compression === undefined) return frame;
  return framed(parse(await unpacked(message, reading), reading));
}

async function unpacked(bytes: Uint8Array, { compression, account, method }: Reading): Promise<Uint8Array> {
  const plain = await plainMessage(compression, bytes, method);
  if (plain !== bytes) account.add(plain.length);
  return plain;
}

/** Keeps the message that the bytes hold, and returns those of an empty one. */
function parse(
  bytes: Uint8Array,
  { method, json, parsed }: Pick<Reading, "method" | "json" | "parsed">,
): Uint8Array {
  if (!json) {
    parsed.add(checkBinary(bytes, method.input), []);
    return emptyBinary;
  }
  requireRoomForJson(bytes.length);
  const { message, ignored } = checkJson(bytes, method.input);
  parsed.add(message, ignored);
  return emptyJson;
}

/** Parsing copies a message as text, as values and as decoded bytes. */
function requireRoomForJson(length: number): void {
  if (length > shares.jsonLoadBytes)
    throw refused(
      "SNAPSHOT_TOO_LARGE",
      `a message of ${length} bytes in JSON needs more memory than the server has`,
      {
        field: "snapshot",
        value: length,
        limit: shares.jsonLoadBytes,
        remedy: "send it as binary protobuf or with LoadStream, or give the server more memory",
      },
    );
  if (!gauge.hasRoom(3 * length, "alone")) throw gauge.exceeded();
}

function without(header: Headers, ...names: string[]): Headers {
  const rest = new Headers(header);
  for (const name of names) rest.delete(name);
  return rest;
}

export function isStream(body: UniversalServerRequest["body"]): body is AsyncIterable<Uint8Array> {
  return typeof body === "object" && body !== null && Symbol.asyncIterator in body;
}

/**
 * Answers a unary call by GET, whose message is in the query and is checked as bodies are: with what `handler` returns for the
 * request as it was checked, or with a refusal.
 * [Unary-Get-Request](https://connectrpc.com/docs/protocol/#unary-get-request)
 */
export async function answerQuery(
  request: UniversalServerRequest,
  method: DescMethod,
  handler: UniversalHandlerFn,
): Promise<UniversalServerResponse> {
  let checked: UniversalServerRequest;
  try {
    checked = await withCheckedQuery(request, method);
  } catch (thrown) {
    const error = toConnectError(thrown);
    return {
      status: codeToHttpStatus(error.code),
      header: new Headers({ "content-type": "application/json" }),
      body: createAsyncIterable([errorToJsonBytes(error, undefined)]),
    };
  }
  return await handler(checked);
}

/** Returns the request with an empty message in its query, and the parsed one beside it. */
async function withCheckedQuery(
  request: UniversalServerRequest,
  method: DescMethod,
): Promise<UniversalServerRequest> {
  const url = new URL(request.url);
  requireUtf8(url.search);
  const query = url.searchParams;
  const encoding = query.get("encoding");
  const compression = compressionOf(query.get("compression"));
  const isPacked = !["", "identity"].includes(query.get("compression") ?? "");
  // Of these the protocol says what is wrong.
  if (method.idempotency !== Idempotency.NO_SIDE_EFFECTS || (encoding !== "json" && encoding !== "proto"))
    return request;
  if (isPacked && compression === undefined) return request;
  const given = query.get("base64") === "1" ? unbased(url.search) : encodeUtf8(query.get("message") ?? "");
  const bytes = await plainMessage(compression, given, method);
  const parsed = new ParsedMessages();
  const empty = parse(bytes, { method, json: encoding === "json", parsed });
  for (const name of ["base64", "compression"]) query.delete(name);
  query.set("message", Buffer.from(empty).toString());
  return { ...request, url: url.href, contextValues: carrying(parsed) };
}

/** Throws INVALID_ARGUMENT if a query is not percent-encoded UTF-8: URL would replace what it cannot read. */
function requireUtf8(query: string): void {
  try {
    decodeURIComponent(query);
  } catch {
    throw refused("INVALID_UTF8", "the query is not percent-encoded UTF-8", {
      field: "message",
      remedy: "encode it as encodeURIComponent does",
    });
  }
}

/** Returns the bytes of a message in base64. A "+" is a digit of it here, and not the blank that it is in forms. */
function unbased(query: string): Uint8Array {
  const text = decodeURIComponent(/[?&]message=([^&]*)/.exec(query)?.[1] ?? "");
  const plain = plainBase64(text);
  if (plain === undefined) throw notBase64("message", "message", text);
  return base64Decode(plain);
}
