/**
 * Sends the appends of one turn of the event loop as one AppendMany. Each stays a call of its own, with its own answer, signal,
 * deadline and retries.
 *
 * @module
 */

import { fromBinary } from "@bufbuild/protobuf";
import { varintSize, writeVarint } from "../core/entry-wire.ts";
import { limits } from "../core/limits.ts";
import { AppendManyResponseSchema, LedgerService } from "../gen/converge/ledger/v1/ledger_pb.ts";
import { isAway } from "./addresses.ts";
import { type CallSender, streamType } from "./call-sender.ts";
import { envelopeHeaderBytes, EnvelopeReader } from "./envelope-reader.ts";
import type { ResponseHead } from "./node-http.ts";
import { responseError, statusError } from "./response-error.ts";
import type { UnaryCall } from "./unary-call.ts";

/** After a server or a proxy has not taken AppendMany, appends go one by one for this long. */
const singlyMs = 60_000;

/** Appends with the same headers that fit in one request. */
interface Batch {
  readonly calls: UnaryCall[];
  bytes: number;
}

export class AppendQueue {
  readonly #sender: CallSender;
  readonly #schedule: (task: () => void) => void;
  /** By token and deadline. */
  readonly #waiting = new Map<string, Batch>();
  #isScheduled = false;
  #singlyUntilMs = 0;

  /** `schedule` runs a task at the end of the turn. */
  constructor(sender: CallSender, schedule: (task: () => void) => void) {
    this.#sender = sender;
    this.#schedule = schedule;
  }

  /** The append must have an idempotency key: it may be sent again by itself. */
  add(call: UnaryCall): void {
    const key = call.timeoutMs === undefined ? call.token : `${call.token} ${call.timeoutMs}`;
    const bytes = fieldBytes(call);
    let batch = this.#waiting.get(key);
    if (batch !== undefined && !hasRoom(batch, bytes)) {
      this.#send(batch);
      batch = undefined;
    }
    if (batch === undefined) this.#waiting.set(key, (batch = { calls: [], bytes: 0 }));
    batch.calls.push(call);
    batch.bytes += bytes;
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#schedule(() => {
      this.#isScheduled = false;
      this.flush();
    });
  }

  /** Sends the appends that wait. */
  flush(): void {
    if (this.#waiting.size === 0) return;
    for (const batch of this.#waiting.values()) this.#send(batch);
    this.#waiting.clear();
  }

  #send(batch: Batch): void {
    const calls = batch.calls.filter(({ isOver }) => !isOver);
    const [first] = calls;
    if (first !== undefined && calls.length > 1 && performance.now() >= this.#singlyUntilMs)
      this.#sendTogether(calls, first);
    else for (const call of calls) this.#sender.send(call);
  }

  #sendTogether(calls: readonly UnaryCall[], { token, timeoutMs }: UnaryCall): void {
    const unanswered = (): UnaryCall[] => calls.filter(({ isOver }) => !isOver);
    // Then each gets the answer that it would have got alone.
    const sendSingly = (): void => {
      for (const call of unanswered()) {
        this.#singlyUntilMs = performance.now() + singlyMs;
        this.#sender.send(call);
      }
    };
    const envelopes = new EnvelopeReader();
    const method = LedgerService.method.appendMany;
    const cancel = this.#sender.request(
      { method, body: requestOf(calls), token, timeoutMs },
      {
        chunk(bytes, head) {
          if (head.status !== 200 || head.contentType !== streamType) return;
          try {
            for (const message of envelopes.read(bytes)) answer(calls, message, head);
          } catch {
            cancel();
            sendSingly();
          }
        },
        end(head) {
          if (!isAway(head.status) && head.status !== 429) return sendSingly();
          for (const call of unanswered()) call.fail(responseError(head, new Uint8Array(0)));
        },
        fail(error) {
          for (const call of unanswered()) call.fail(error);
        },
      },
    );
    const onAbandoned = (): void => {
      if (calls.every(({ isOver }) => isOver)) cancel();
    };
    for (const call of calls) call.onAbandoned = onAbandoned;
  }
}

function answer(calls: readonly UnaryCall[], message: Uint8Array, head: ResponseHead): void {
  for (const { index, result } of fromBinary(AppendManyResponseSchema, message).results) {
    if (result.case === "appended") calls[index]?.answer(result.value, head);
    else if (result.case === "error") calls[index]?.fail(statusError(result.value));
  }
}

function hasRoom({ calls, bytes }: Batch, addedBytes: number): boolean {
  return calls.length < limits.fieldRepeatsMax && bytes + addedBytes <= limits.smallRequestBytesMax;
}

function fieldBytes({ body }: UnaryCall): number {
  return 1 + varintSize(body.length) + body.length;
}

/** Returns an AppendManyRequest in its envelope. */
function requestOf(calls: readonly UnaryCall[]): Uint8Array {
  const length = calls.reduce((sum, call) => sum + fieldBytes(call), 0);
  const request = new Uint8Array(envelopeHeaderBytes + length);
  new DataView(request.buffer).setUint32(1, length);
  let at = envelopeHeaderBytes;
  for (const { body } of calls) {
    request[at] = 0x0a;
    at = writeVarint(request, at + 1, body.length);
    request.set(body, at);
    at += body.length;
  }
  return request;
}
