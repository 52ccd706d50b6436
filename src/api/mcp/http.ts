/**
 * `POST /mcp`. Each request stands alone, so any server of a ledger can answer it. Loaded with the first one.
 *
 * @module
 */

import {
  createMcpHandler,
  isInitializeRequest,
  type JSONRPCMessage,
  type RequestId,
} from "@modelcontextprotocol/server";
import { uncheckedClient, type LedgerClient } from "../../client/ledger-client.ts";
import { limits } from "../../core/limits.ts";
import { shares } from "../../core/memory-shares.ts";
import type { Holder } from "../../core/shared-pool.ts";
import { type ByteAccount, ByteBudget } from "../rpc/byte-budget.ts";
import { toConnectError } from "../rpc/connect-error.ts";
import { nextTurn } from "../../system/tasks/next-turn.ts";
import { orAborted } from "../../system/tasks/or-aborted.ts";
import { cancelledBy, idOf, readMessage, replacementOf } from "./messages.ts";
import { createMcpServer, type McpParts } from "./server.ts";

export interface McpHttpParts extends Omit<McpParts, "client" | "callerId"> {
  readonly holder: Holder;
  /** Called once the whole message has arrived. */
  readonly onReceived?: () => void;
  /** Answers a call of the ledger's API inside this process, as the caller of the MCP request. */
  readonly callLedger: (request: Request) => Promise<Response>;
}

/** Apart from the budget of other requests, so that these cannot crowd them out. */
const budget = ByteBudget.scaled(shares.mcpBytes, limits.mcpHeldBytesMax, "MCP requests");
/** What a request holds besides its body and the entries that it reads. */
const requestBytes = 64 * 1024;
/** Clients of 2025 cancel with a second request. Their session id has no state: it only tells whose request is meant. */
const sessionHeader = "mcp-session-id";
const cancellable = new Map<string, AbortController>();

/** Throws LedgerError if there is no room for the caller, or if its request is cut for a caller that holds less. */
export async function answerMcp(request: Request, parts: McpHttpParts): Promise<Response> {
  using account = budget.of(parts.holder).open();
  const cut = new AbortController();
  account.onCut(() => cut.abort(budget.exceeded()));
  const body = await readBody(request, account, cut.signal);
  cut.signal.throwIfAborted();
  const received = readMessage(body);
  if ("refusal" in received)
    return refusal(received.refusal, body.length > limits.mcpMessageBytesMax ? 413 : 400);
  parts.onReceived?.();
  account.add(requestBytes);
  const { message } = received;
  const { headers } = request;
  const session = headers.get(sessionHeader) ?? crypto.randomUUID();
  const callerId = parts.holder.id;
  const nameOf = (id: RequestId | undefined): string => JSON.stringify([callerId, session, id]);
  cancellable.get(nameOf(cancelledBy(message)))?.abort();
  const cancel = new AbortController();
  if ("id" in message) cancellable.set(nameOf(message.id), cancel);
  try {
    const signal = AbortSignal.any([request.signal, cancel.signal, cut.signal]);
    const read = new Request("http://localhost/mcp", {
      method: "POST",
      headers: withAccept(headers),
      signal,
    });
    const client = innerClient(parts, account, signal);
    const answer = await orAborted(exchange(read, message, { ...parts, callerId, client }), cut.signal);
    if (isInitializeRequest(message)) answer.headers.set(sessionHeader, session);
    return answer;
  } finally {
    cancellable.delete(nameOf(idOf(message)));
    cancel.abort();
  }
}

/** The SDK wants both of its types named, although a wildcard, or no Accept header, accepts them too. */
function withAccept(headers: Headers): Headers {
  const named = new Headers(headers);
  if ((headers.get("accept") ?? "*/*").includes("*/*"))
    named.set("accept", "application/json, text/event-stream");
  return named;
}

async function exchange(request: Request, message: JSONRPCMessage, parts: McpParts): Promise<Response> {
  // For clients of 2025 the SDK notices only a later abort. The tool would retry its calls, and keep its turn to read meanwhile.
  if (request.signal.aborted) return new Response(null, { status: 499 });
  const handler = createMcpHandler(() => createMcpServer(parts), { keepAliveMs: 0 });
  const answer = await handler.fetch(request, { parsedBody: message });
  const text = await answer.text();
  const replacement = replacementOf(text, idOf(message));
  return replacement === undefined ? new Response(text, answer) : refusal(replacement, answer.status);
}

/** Stops reading once the body is too long. */
async function readBody({ body }: Request, account: ByteAccount, cut: AbortSignal): Promise<Uint8Array> {
  const pieces: Uint8Array[] = [];
  const reader: Pick<ReadableStreamDefaultReader<Uint8Array>, "read" | "releaseLock"> | undefined =
    body?.getReader();
  try {
    for (let length = 0; reader !== undefined && length <= limits.mcpMessageBytesMax;) {
      const { done, value } = await orAborted(reader.read(), cut);
      if (done) break;
      account.add(value.length);
      pieces.push(value);
      length += value.length;
    }
    return Buffer.concat(pieces);
  } finally {
    reader?.releaseLock();
  }
}

/** Tools make one call at a time, so `account` counts the answer to the latest. */
function innerClient({ callLedger }: McpHttpParts, account: ByteAccount, over: AbortSignal): LedgerClient {
  let held = 0;
  const transform = (piece: Uint8Array, out: TransformStreamDefaultController<Uint8Array>): void => {
    over.throwIfAborted();
    held += piece.length;
    try {
      account.add(piece.length);
    } catch (error) {
      throw toConnectError(error);
    }
    out.enqueue(piece);
  };
  return uncheckedClient({
    url: "http://localhost",
    retryMs: 10_000,
    timeoutMs: 30_000,
    onRetry() {},
    async fetch(input, init) {
      // Without a socket in between, a search would leave other callers no turn.
      await nextTurn();
      const signal = AbortSignal.any([over, init?.signal ?? over]);
      signal.throwIfAborted();
      // The refusal of a request that is cut says that nothing was done.
      if ((input as string).includes("/Append")) account.onCut(undefined);
      account.add(-held);
      held = 0;
      const answer = await callLedger(new Request(input as string, { ...init, signal }));
      return new Response(answer.body?.pipeThrough(new TransformStream({ transform }), { signal }), answer);
    },
  });
}

function refusal(text: string, status: number): Response {
  return new Response(text, { status, headers: { "content-type": "application/json" } });
}
