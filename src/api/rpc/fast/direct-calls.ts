/**
 * The calls that are answered directly, whatever protocol they come by: plain Append, AppendBatch, Get and Watch. Everything else,
 * and everything that cannot be read at a glance, is left to the general path.
 *
 * @module
 */

import type { ConnectError } from "@connectrpc/connect";
import type { Metrics, Operation, Protocol, CallCode } from "../../../core/metrics.ts";
import type { WatchRequest as WatchMessage } from "../../../gen/converge/context/v1/context_pb.ts";
import type { LedgerApi, Watching, WatchRequest } from "../../../record/ledger/ledger-api.ts";
import type { GetResult } from "../../../record/ledger/reader.ts";
import type { WatchSink } from "../../../record/ledger/watcher.ts";
import { type Acknowledged, appendAll, appendOne } from "../acknowledged.ts";
import { type ControlKind, controlFrame } from "../messages.ts";
import { frameHeaderBytes, writeBatchAnswer } from "./plain-answers.ts";
import { readAppend, readBatch, readGet, readWatch } from "./plain-requests.ts";
import { abortError, callCode, deadlineExceeded, toConnectError } from "../connect-error.ts";
import type { Pass } from "../../../record/access/pass.ts";

/** One call in the form of its protocol. */
export interface DirectCall {
  readonly pass: Pass;
  readonly timeoutMs: number | undefined;
  /** Bytes that are left free before a message, for the header of its frame. */
  readonly prefix: number;
  /** Counts the bytes of an answer that repeats what is appended. Throws UNAVAILABLE if there is no room for it. */
  repeats(bytes: number): void;
  /** Counts bytes that are read for the answer. Throws UNAVAILABLE if there is no room for them. */
  hold(bytes: number): void;
  answer(operation: Operation, message: Uint8Array<ArrayBuffer>): void;
  answerAppend(appended: Acknowledged): void;
  answerGet(result: GetResult): void;
  watch(request: WatchMessage): void;
  refuse(error: ConnectError): void;
  /** Fire when the client has gone or the server's time is up. Calls without them take no Get that may wait. */
  cutSignals?(): readonly AbortSignal[];
}

/** Takes over a call, or returns false and has done nothing. */
export interface DirectMethod {
  (message: Uint8Array, call: DirectCall): boolean;
  /** Lifts the idle timeout of the HTTP connection, as the general path does for every method. */
  readonly runsLong?: true;
}

const contextService = "/converge.context.v1.ContextService/";
const ledgerService = "/converge.ledger.v1.LedgerService/";
export const watchPath = `${contextService}Watch`;
export const appendStreamPath = `${ledgerService}AppendStream`;

/** Returns the methods that are answered directly, by path. */
export function directMethods(parts: {
  readonly metrics: Metrics;
  readonly protocol: Protocol;
}): ReadonlyMap<string, DirectMethod> {
  const { metrics, protocol } = parts;
  return new Map<string, DirectMethod>([
    [`${contextService}Append`, append],
    // It may wait for an entry, and its answer may be long.
    [`${contextService}Get`, Object.assign(get, { runsLong: true } as const)],
    [watchPath, watch],
    [`${ledgerService}AppendBatch`, appendBatch],
  ]);

  function append(message: Uint8Array, call: DirectCall): boolean {
    const request = readAppend(message);
    if (request === undefined) return false;
    const open = begin("Append", call);
    try {
      // It must have room before anything is appended.
      call.repeats(message.length);
    } catch (error) {
      open.end(error);
      return true;
    }
    const appending = appendOne(call.pass.ledger, request, request, call.timeoutMs);
    settle(open, appending, (appended) => call.answerAppend(appended));
    return true;
  }

  function appendBatch(message: Uint8Array, call: DirectCall): boolean {
    const request = readBatch(message);
    if (request === undefined) return false;
    const open = begin("AppendBatch", call);
    const appending = appendAll(call.pass.ledger, request, request.entries, call.timeoutMs);
    settle(open, appending, (appended) =>
      call.answer("AppendBatch", writeBatchAnswer(appended, call.prefix)),
    );
    return true;
  }

  function get(message: Uint8Array, call: DirectCall): boolean {
    const request = readGet(message);
    if (request === undefined) return false;
    const wait = request.minSequence > 0n ? beginWait(call) : { open: begin("Get", call), signal: undefined };
    if (wait === undefined) return false;
    const hold = (bytes: number): void => call.hold(bytes);
    settle(wait.open, call.pass.ledger.get({ ...request, hold }, wait.signal), (result) =>
      call.answerGet(result),
    );
    return true;
  }

  /** Begins a Get whose signal fires if the call ends without an answer. */
  function beginWait(call: DirectCall): { open: OpenCall; signal: AbortSignal } | undefined {
    const signals = call.cutSignals?.();
    if (signals === undefined || signals.some(({ aborted }) => aborted)) return undefined;
    const waiting = new AbortController();
    const cut = ({ target }: Event): void => open.end(abortError(target as AbortSignal));
    const tell = (error: ConnectError | undefined): void => {
      for (const signal of signals) signal.removeEventListener("abort", cut);
      if (error === undefined) return;
      waiting.abort(error);
      call.refuse(error);
    };
    const open = new OpenCall({ metrics, protocol, operation: "Get", timeoutMs: call.timeoutMs, tell });
    for (const signal of signals) signal.addEventListener("abort", cut);
    return { open, signal: waiting.signal };
  }

  function watch(message: Uint8Array, call: DirectCall): boolean {
    const request = readWatch(message);
    if (request !== undefined) call.watch(request);
    return request !== undefined;
  }

  function begin(operation: Operation, call: DirectCall): OpenCall {
    const tell = (error: ConnectError | undefined): void => {
      if (error !== undefined) call.refuse(error);
    };
    return new OpenCall({ metrics, protocol, operation, timeoutMs: call.timeoutMs, tell });
  }
}

/** Answers a call with the outcome of its work, if it is not over before. */
function settle<T>(open: OpenCall, work: Promise<T>, answer: (result: T) => void): void {
  work.then(
    (result) => {
      if (open.isOver) return;
      try {
        answer(result);
        open.end();
      } catch (error) {
        open.end(error);
      }
    },
    (error: unknown) => open.end(error),
  );
}

/** Returns what a plain watch tells its client, as frames. */
export function framedSink(
  resets: boolean,
  write: (frame: Uint8Array) => boolean,
): Omit<WatchSink, "entries" | "ended"> {
  const tell =
    (kind: ControlKind) =>
    (sequence: number): void => {
      if (resets) write(controlFrame(kind, sequence));
    };
  return {
    heartbeat: (sequence) => write(controlFrame("heartbeat", sequence)),
    caughtUp: tell("caughtUp"),
    reset: tell("reset"),
  };
}

/** Returns the message if the body is exactly one uncompressed frame. */
export function onlyMessage(body: Uint8Array): Uint8Array | undefined {
  if (body.length < frameHeaderBytes || body[0] !== 0) return undefined;
  const length = ((body[1] ?? 0) << 24) | ((body[2] ?? 0) << 16) | ((body[3] ?? 0) << 8) | (body[4] ?? 0);
  return length === body.length - frameHeaderBytes ? body.subarray(frameHeaderBytes) : undefined;
}

export interface CallParts {
  /** Of a stream, which ends when its caller is no longer accepted. */
  readonly pass?: Pass;
  readonly metrics: Metrics;
  readonly protocol: Protocol;
  readonly operation: Operation;
  readonly timeoutMs?: number | undefined;
  /** Tells the client that its call has ended, and why if that is no good end. Called at most once. */
  readonly tell: (error: ConnectError | undefined) => void;
  /** Gives back what the call holds, whoever has ended it. Called once. */
  readonly release?: () => void;
}

/** A call that ends once: by an answer, an error, its deadline or its client, whichever comes first. Then it is counted. */
export class OpenCall {
  readonly #parts: CallParts;
  readonly #startMs = performance.now();
  readonly #timer: ReturnType<typeof setTimeout> | undefined;
  readonly #unwatch: (() => void) | undefined;
  #isOver = false;

  constructor(parts: CallParts) {
    this.#parts = parts;
    this.#unwatch = parts.pass?.whileValid((refusal) => this.end(refusal));
    const { timeoutMs } = parts;
    this.#timer =
      timeoutMs === undefined ? undefined : setTimeout(() => this.end(deadlineExceeded()), timeoutMs);
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Ends the call with a good end or an error. */
  end(error?: unknown): void {
    if (this.#isOver) return;
    const told = error === undefined ? undefined : toConnectError(error);
    this.count(callCode(told));
    this.#parts.tell(told);
  }

  /** The client has gone, or has been told already. */
  count(code: CallCode): void {
    if (this.#isOver) return;
    this.#isOver = true;
    if (this.#timer !== undefined) clearTimeout(this.#timer);
    const { metrics, protocol, operation, release } = this.#parts;
    this.#unwatch?.();
    release?.();
    metrics.operation(operation, protocol, code, (performance.now() - this.#startMs) / 1000);
  }
}

/** A watch of a client that is sent entries as it takes them. */
export class OpenWatch extends OpenCall {
  #watching: Watching | undefined;

  constructor(parts: Omit<CallParts, "operation" | "release"> & { readonly pass: Pass }) {
    const { metrics, protocol } = parts;
    const release = (): void => {
      this.#watching?.close();
      metrics.watcher(protocol, -1);
    };
    super({ ...parts, operation: "Watch", release });
    metrics.watcher(protocol, 1);
  }

  /** Begins the watch, which sleeps until it is woken. Returns false if the client has gone meanwhile. */
  async begin(ledger: LedgerApi, request: WatchRequest, sink: Omit<WatchSink, "ended">): Promise<boolean> {
    const ended = (error: unknown): void => this.end(error);
    const watching = await ledger.watch(request, { ...sink, ended });
    this.#watching = watching;
    if (this.isOver) watching.close();
    return !this.isOver;
  }

  wake(): void {
    this.#watching?.wake();
  }

  /** The client can take more. */
  resume(): void {
    this.#watching?.resume();
  }
}
