/**
 * Unary calls and watches without fetch and without the transport of Connect, which cost several times as much as the request.
 *
 * @module
 */

import {
  create,
  type DescMessage,
  type DescMethod,
  type MessageInitShape,
  toBinary,
} from "@bufbuild/protobuf";
import { Code, ConnectError, type Transport } from "@connectrpc/connect";
import { bearerText } from "../core/bearer-text.ts";
import { asError } from "../core/errors.ts";
import { ContextService } from "../gen/converge/context/v1/context_pb.ts";
import { LedgerService } from "../gen/converge/ledger/v1/ledger_pb.ts";
import { orAborted } from "../system/tasks/or-aborted.ts";
import { AppendQueue } from "./append-queue.ts";
import type { CallSender } from "./call-sender.ts";
import { envelope } from "./envelope-reader.ts";
import { askForToken, type Token } from "./token.ts";
import { UnaryCall } from "./unary-call.ts";
import { watchCall } from "./watch-call.ts";

export interface ShortPathParts {
  readonly sender: CallSender;
  readonly token: Token;
  /** Asked for every call. */
  readonly isUsable: () => boolean;
  /** Runs a task at the end of the turn of the event loop. */
  readonly schedule: (task: () => void) => void;
}

/** Returns a transport that leaves other streams, and calls with headers of their own, to `general`. */
export function withShortPath(
  general: Transport,
  { sender, token, isUsable, schedule }: ShortPathParts,
): Transport {
  const appends = new AppendQueue(sender, schedule);
  const fixedToken = typeof token === "function" ? "" : bearerText(token);
  const begin = (call: UnaryCall, text: string, mayJoin: boolean): void => {
    if (call.isOver) return;
    call.token = text;
    if (mayJoin) return appends.add(call);
    // Another write must not overtake the appends that wait.
    if (!isRead(call.method)) appends.flush();
    sender.send(call);
  };
  return {
    async stream(method, signal, timeoutMs, header, input, values) {
      const isPlainWatch = isWatch(method) && timeoutMs === undefined && header === undefined;
      if (!isPlainWatch || signal?.aborted !== false || !isUsable())
        return await general.stream(method, signal, timeoutMs, header, input, values);
      const body = envelope(serialize(method.input, (await input[Symbol.asyncIterator]().next()).value));
      const text = typeof token === "function" ? await orAborted(askForToken(token), signal) : fixedToken;
      return (await watchCall(sender, { method, body, token: text, timeoutMs }, signal)) as never;
    },
    async unary(method, signal, timeoutMs, header, input, values) {
      if (header !== undefined || !isUsable())
        return await general.unary(method, signal, timeoutMs, header, input, values);
      const limitMs = timeoutMs !== undefined && timeoutMs > 0 ? timeoutMs : undefined;
      const call = new UnaryCall(method, serialize(method.input, input), signal, limitMs);
      const mayJoin = isRepeatableAppend(method, input);
      if (typeof token !== "function") begin(call, fixedToken, mayJoin);
      else if (!call.isOver)
        askForToken(token).then(
          (text) => begin(call, text, mayJoin),
          (error: unknown) => call.fail(error),
        );
      return (await call.response) as never;
    },
  };
}

function serialize<Desc extends DescMessage>(schema: Desc, input: MessageInitShape<Desc>): Uint8Array {
  const message = create(schema, input);
  try {
    return toBinary(schema, message);
  } catch (error) {
    throw new ConnectError(`serialize binary: ${asError(error).message}`, Code.Internal);
  }
}

function isRepeatableAppend(method: DescMethod, input: object): boolean {
  return (
    method === ContextService.method.append && "idempotencyKey" in input && Boolean(input.idempotencyKey)
  );
}

function isWatch(method: DescMethod): boolean {
  return method === ContextService.method.watch || method === LedgerService.method.followContexts;
}

function isRead(method: DescMethod): boolean {
  return method === ContextService.method.get;
}
