/**
 * AppendMany: independent appends in one request, each answered as soon as it has ended.
 *
 * @module
 */

import { fromBinary, toBinary } from "@bufbuild/protobuf";
import type { ConnectError } from "@connectrpc/connect";
import { fieldSize, varintSize, writeField } from "../../core/entry-wire.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import {
  type AppendManyRequest,
  type AppendManyResponse,
  AppendManyResponseSchema,
} from "../../gen/converge/ledger/v1/ledger_pb.ts";
import { StatusSchema } from "../../gen/google/rpc/status_pb.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import { appendOne } from "./acknowledged.ts";
import { Bell } from "./bell.ts";
import { type CallParts, OpenCall } from "./fast/direct-calls.ts";
import { frameHeaderBytes, writeAppendAnswer, writeFrameHeader } from "./fast/plain-answers.ts";
import type { PlainAppend } from "./fast/plain-requests.ts";
import { appendInput, statusMessage } from "./messages.ts";

export interface AppendManyParts extends Pick<CallParts, "metrics" | "protocol" | "timeoutMs"> {
  readonly ledger: LedgerApi;
}

/** An AppendResult whose `result` is encoded. */
interface Result {
  readonly index: number;
  readonly tag: typeof appendedTag | typeof errorTag;
  readonly message: Uint8Array;
}

const resultsTag = 0x0a;
const indexTag = 0x08;
const appendedTag = 0x12;
const errorTag = 0x1a;

/** Begins the appends in order, and gives `send` their results as framed AppendManyResponses. Metrics count each as an Append. */
export function appendMany(
  { ledger, metrics, protocol, timeoutMs }: AppendManyParts,
  appends: readonly PlainAppend[],
  send: (frame: Uint8Array<ArrayBuffer>, isLast: boolean) => void,
): void {
  const ready: Result[] = [];
  let unanswered = appends.length;
  let scheduled: ReturnType<typeof setImmediate> | undefined;
  const flush = (): void => {
    clearImmediate(scheduled);
    scheduled = undefined;
    send(writeResults(ready.splice(0)), unanswered === 0);
  };
  const add = (result: Result): void => {
    ready.push(result);
    unanswered -= 1;
    if (unanswered === 0) flush();
    // The results of one commit leave together.
    else scheduled ??= setImmediate(flush);
  };
  if (unanswered === 0) flush();
  for (const [index, append] of appends.entries()) {
    const tell = (error: ConnectError | undefined): void => {
      if (error !== undefined)
        add({ index, tag: errorTag, message: toBinary(StatusSchema, statusMessage(error)) });
    };
    const call = new OpenCall({ metrics, protocol, operation: "Append", timeoutMs, tell });
    appendOne(ledger, append, append, timeoutMs).then(
      (appended) => {
        if (call.isOver) return;
        call.end();
        add({ index, tag: appendedTag, message: writeAppendAnswer(appended, 0) });
      },
      (error: unknown) => call.end(error),
    );
  }
}

/** AppendMany on the general path. */
export async function* appendManyResponses(
  parts: AppendManyParts,
  request: AppendManyRequest,
): AsyncGenerator<AppendManyResponse, void> {
  // In JSON nothing has counted them.
  const { length: value } = request.appends;
  if (value > limits.fieldRepeatsMax)
    throw refused("MESSAGE_TOO_MANY_PARTS", `the request has ${value} appends`, {
      field: "appends",
      value,
      limit: limits.fieldRepeatsMax,
    });
  const appends = request.appends.map((append) => ({ ...append, causes: undefined, ...appendInput(append) }));
  const waiting: { readonly frame: Uint8Array; readonly isLast: boolean }[] = [];
  const bell = new Bell();
  appendMany(parts, appends, (frame, isLast) => {
    waiting.push({ frame, isLast });
    bell.ring();
  });
  for (;;) {
    await bell.heard();
    for (const { frame, isLast } of waiting.splice(0)) {
      yield fromBinary(AppendManyResponseSchema, frame.subarray(frameHeaderBytes));
      if (isLast) return;
    }
  }
}

function writeResults(results: readonly Result[]): Uint8Array<ArrayBuffer> {
  let size = 0;
  for (const result of results) size += fieldSize(resultSize(result));
  const frame = new Uint8Array(frameHeaderBytes + size);
  writeFrameHeader(frame, 0, size);
  let at = frameHeaderBytes;
  for (const result of results) {
    const { index, tag, message } = result;
    at = writeField(frame, at, resultsTag, resultSize(result));
    if (index > 0) at = writeField(frame, at, indexTag, index);
    at = writeField(frame, at, tag, message.length);
    frame.set(message, at);
    at += message.length;
  }
  return frame;
}

function resultSize({ index, message }: Result): number {
  return (index > 0 ? 1 + varintSize(index) : 0) + fieldSize(message.length);
}
