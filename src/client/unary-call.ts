import type { DescMethodUnary, Message } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import { trailerDemux } from "@connectrpc/connect/protocol-connect";
import type { ResponseHead } from "./node-http.ts";
import { headersOf } from "./response-error.ts";

/** The UnaryResponse of Connect. Its headers are made when they are read, because that costs as much as the rest of a call. */
class LazyResponse {
  readonly stream = false;
  readonly method: DescMethodUnary;
  readonly service: DescMethodUnary["parent"];
  readonly message: Message;
  readonly #head: ResponseHead;

  constructor(method: DescMethodUnary, message: Message, head: ResponseHead) {
    this.method = method;
    this.service = method.parent;
    this.message = message;
    this.#head = head;
  }

  get header(): Headers {
    return trailerDemux(headersOf(this.#head))[0];
  }

  get trailer(): Headers {
    return trailerDemux(headersOf(this.#head))[1];
  }
}

/** One attempt of a call. It ends once: with its answer, an error, its signal or its deadline. */
export class UnaryCall {
  readonly method: DescMethodUnary;
  readonly body: Uint8Array;
  readonly timeoutMs: number | undefined;
  readonly response: Promise<LazyResponse>;
  /** Empty for none. */
  token = "";
  isOver = false;
  /** Called when the signal or the deadline has ended the call. */
  onAbandoned: (() => void) | undefined;
  #resolve!: (response: LazyResponse) => void;
  #reject!: (error: ConnectError) => void;
  #stopListening: (() => void) | undefined;
  readonly #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    method: DescMethodUnary,
    body: Uint8Array,
    signal: AbortSignal | undefined,
    timeoutMs: number | undefined,
  ) {
    this.method = method;
    this.body = body;
    this.timeoutMs = timeoutMs;
    this.response = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    if (timeoutMs !== undefined)
      this.#timer = setTimeout(
        () => this.#abandon(new ConnectError("the operation timed out", Code.DeadlineExceeded)),
        timeoutMs,
      );
    if (signal === undefined) return;
    const abort = (): void => this.#abandon(ConnectError.from(signal.reason, Code.Canceled));
    signal.addEventListener("abort", abort);
    this.#stopListening = () => signal.removeEventListener("abort", abort);
    if (signal.aborted) abort();
  }

  answer(message: Message, head: ResponseHead): void {
    this.#end();
    this.#resolve(new LazyResponse(this.method, message, head));
  }

  fail(error: unknown): void {
    this.#end();
    this.#reject(ConnectError.from(error));
  }

  #abandon(error: ConnectError): void {
    this.fail(error);
    this.onAbandoned?.();
  }

  #end(): void {
    this.isOver = true;
    if (this.#timer !== undefined) clearTimeout(this.#timer);
    this.#stopListening?.();
  }
}
