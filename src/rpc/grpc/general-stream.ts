import { refused } from "../../core/reasons.ts";
import { constants, Http2ServerResponse, type IncomingHttpHeaders, type ServerHttp2Stream } from "node:http2";
import { Code, ConnectError } from "@connectrpc/connect";
import type { UniversalServerRequest, UniversalServerResponse } from "@connectrpc/connect/protocol";
import { universalResponseToNodeResponse } from "@connectrpc/connect-node";
import type { Log } from "../../core/log.ts";
import type { Operation } from "../../core/metrics.ts";
import { toConnectError, withoutEndlessDeadline } from "../connect-error.ts";
import { formError, refusal, rpcPath } from "../http/refusals.ts";
import type { MethodHandler } from "../router.ts";
import { spellMessage, type LargeAnswers, MessageMeter, errorTrailers, respond } from "./grpc-answer.ts";
import { HeldAnswer, pieceBytes, type Unsent } from "./unsent.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import type { Pass } from "../../access/pass.ts";

/** Body bytes that were read before the general path got the stream. */
export interface Received {
  readonly bytes: Buffer;
  /** True if that is the whole body. */
  readonly ended: boolean;
}

/** Serves a stream by its universal handler. Never rejects. */
export async function serveStream(parts: {
  handler: MethodHandler;
  pass: Pass;
  stream: ServerHttp2Stream;
  headers: IncomingHttpHeaders;
  received: Received | undefined;
  log: Log;
  large: LargeAnswers;
  /** Room for the answers of appends. */
  appends: Unsent;
}): Promise<void> {
  const { handler, stream, headers, received, log, large, appends } = parts;
  try {
    const request = universalRequest(stream, headers, received);
    const { operation } = handler;
    const held = operation === "Append" ? new HeldAnswer(appends, stream) : undefined;
    const body =
      held === undefined ? request.body : repeated(request.body as AsyncIterable<Uint8Array>, held, stream);
    const answer = await handler({ ...request, body }, parts.pass);
    const { ":method": method = "", "content-type": type = "" } = headers;
    const refused = answer.body === undefined ? formError(answer.status, method, type) : undefined;
    if (refused !== undefined) return refuse(stream, headers, answer.status, refused);
    await universalResponseToNodeResponse(
      paced(answer, { stream, operation: isGrpc(headers) ? operation : undefined, large, held }),
      new Http2ServerResponse(stream),
    );
  } catch (error) {
    // The client has gone, or the connection broke: nobody is left to be told.
    if (ConnectError.from(error).code !== Code.Aborted) log.debug("a call ended early", { error });
    if (!stream.destroyed) stream.close();
  }
}

/** Passes on the body of a call whose answer repeats it, if the answer has room: that must be known before anything is done. */
async function* repeated(
  body: AsyncIterable<Uint8Array>,
  held: HeldAnswer,
  stream: ServerHttp2Stream,
): AsyncGenerator<Uint8Array> {
  try {
    for await (const piece of body) {
      held.add(piece.length);
      yield piece;
    }
  } catch (error) {
    // The client may wait for its answer until it has sent everything.
    stream.resume();
    throw toConnectError(error);
  }
}

function universalRequest(
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
  received: Received | undefined,
): UniversalServerRequest {
  const abort = new AbortController();
  stream.once("close", () => abort.abort(closeReason(stream)));
  const header = new Headers();
  for (const [name, value] of Object.entries(headers)) {
    if (name.startsWith(":") || value === undefined) continue;
    for (const one of Array.isArray(value) ? value : [value]) header.append(name, one);
  }
  return {
    httpVersion: "2.0",
    method: headers[":method"] ?? "",
    url: `${headers[":scheme"] ?? "http"}://${headers[":authority"] ?? "localhost"}${headers[":path"] ?? "/"}`,
    header: withoutEndlessDeadline(header),
    body: received === undefined ? bodyOf(stream) : continued(received, stream),
    signal: abort.signal,
  };
}

/** Returns why a stream ended: undefined if in good order, else what the peer's reset means for the call. */
function closeReason({ rstCode }: ServerHttp2Stream): ConnectError | undefined {
  if (rstCode === constants.NGHTTP2_NO_ERROR) return undefined;
  const cancelled = rstCode === constants.NGHTTP2_CANCEL;
  return new ConnectError(
    cancelled ? "the client has cancelled the call" : `the stream was reset with code ${rstCode}`,
    cancelled ? Code.Canceled : Code.Unavailable,
  );
}

/**
 * Returns an answer that is sent no faster than its client takes it, whose gRPC status message, once there is one, is
 * spelled as clients expect, and whose large messages are taken note of.
 */
function paced(
  answer: UniversalServerResponse,
  call: {
    readonly stream: ServerHttp2Stream;
    /** Undefined if the size of messages does not matter. */
    readonly operation: Operation | undefined;
    readonly large: LargeAnswers;
    readonly held: HeldAnswer | undefined;
  },
): UniversalServerResponse {
  const { stream, operation, large, held } = call;
  const { body, header, trailer } = answer;
  if (body === undefined) return answer;
  const meter = new MessageMeter(header?.get("grpc-encoding") ?? null, (bytes) => {
    if (operation !== undefined) large.message(operation, bytes);
  });
  const chunks = endingWith(stream, body);
  return { ...answer, body: pieces() };

  async function* pieces(): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      if (operation !== undefined) meter.push(chunk);
      // The next piece is asked for when the client has room for it.
      for (let at = 0; at < chunk.length; at += pieceBytes) {
        held?.taken();
        yield chunk.subarray(at, at + pieceBytes);
      }
    }
    if (trailer !== undefined) spellMessage(trailer);
  }
}

/**
 * Returns a body that ends with its stream. Whoever writes it waits until the client takes more, also for one that has gone, and
 * what makes the body would wait with it for ever.
 */
function endingWith(stream: ServerHttp2Stream, body: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  const chunks = body[Symbol.asyncIterator]();
  const end = (): void => {
    chunks.return?.().catch(() => {});
  };
  if (stream.destroyed) end();
  else stream.once("close", end);
  return { [Symbol.asyncIterator]: () => chunks };
}

function isGrpc(headers: IncomingHttpHeaders): boolean {
  return /^application\/grpc(?!-web)/i.test(headers["content-type"] ?? "");
}

/** Iterates over a body; who stops early can still answer on the stream. */
function bodyOf(stream: ServerHttp2Stream): AsyncIterable<Uint8Array> {
  return { [Symbol.asyncIterator]: () => stream.iterator({ destroyOnReturn: false }) };
}

async function* continued({ bytes, ended }: Received, stream: ServerHttp2Stream): AsyncGenerator<Uint8Array> {
  if (bytes.length > 0) yield bytes;
  if (!ended) yield* bodyOf(stream);
}

/** Refuses a call before anything is done: `status` is for those who speak plain HTTP. Never throws. */
export function refuse(
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
  status: number,
  error: unknown,
): void {
  // What is still on its way of the request is thrown away.
  stream.resume();
  const type = String(headers["content-type"] ?? "").toLowerCase();
  if (type.startsWith("application/grpc") && !type.startsWith("application/grpc-web")) {
    // Some clients read no words of an answer with another status. A web page, whose host is refused, cannot send "te".
    const seen = status === 421 && headers.te === undefined ? status : 200;
    const answer = { ":status": seen, "content-type": "application/grpc+proto" };
    respond(stream, { ...answer, ...errorTrailers(toConnectError(error)) }, { endStream: true });
    return;
  }
  const method = headers[":method"] ?? "";
  const url = `http://localhost${headers[":path"] ?? "/"}`;
  send(
    stream,
    refusal({ method, url, headers: new Headers({ "content-type": type }) } as Request, status, error),
  ).catch(reportError);
}

/** Never rejects. */
async function send(stream: ServerHttp2Stream, response: Response): Promise<void> {
  const body = Buffer.from(await response.arrayBuffer());
  if (respond(stream, { ...Object.fromEntries(response.headers), ":status": response.status }))
    stream.end(body);
}

/** There is nothing at this path on the port for gRPC. */
export function pathUnknown(path: string): LedgerError {
  const isMethod = rpcPath.test(path);
  const what = isMethod
    ? `there is no method ${quote(path)}`
    : `nothing is at ${quote(path)} on the port for gRPC`;
  return refused("PATH_UNKNOWN", what, {
    remedy: isMethod
      ? "ask gRPC reflection for what this version has, or compare the name with its proto files"
      : "use the port for HTTP, 8080 by default",
  });
}
