import { Code, ConnectError } from "@connectrpc/connect";
import { trailerDemux } from "@connectrpc/connect/protocol-connect";
import { headersOf } from "./response-error.js";
/** The UnaryResponse of Connect. Its headers are made when they are read, because that costs as much as the rest of a call. */
class LazyResponse {
    stream = false;
    method;
    service;
    message;
    #head;
    constructor(method, message, head) {
        this.method = method;
        this.service = method.parent;
        this.message = message;
        this.#head = head;
    }
    get header() {
        return trailerDemux(headersOf(this.#head))[0];
    }
    get trailer() {
        return trailerDemux(headersOf(this.#head))[1];
    }
}
/** One attempt of a call. It ends once: with its answer, an error, its signal or its deadline. */
export class UnaryCall {
    method;
    body;
    timeoutMs;
    response;
    /** Empty for none. */
    token = "";
    isOver = false;
    /** Called when the signal or the deadline has ended the call. */
    onAbandoned;
    #resolve;
    #reject;
    #stopListening;
    #timer;
    constructor(method, body, signal, timeoutMs) {
        this.method = method;
        this.body = body;
        this.timeoutMs = timeoutMs;
        this.response = new Promise((resolve, reject) => {
            this.#resolve = resolve;
            this.#reject = reject;
        });
        if (timeoutMs !== undefined)
            this.#timer = setTimeout(() => this.#abandon(new ConnectError("the operation timed out", Code.DeadlineExceeded)), timeoutMs);
        if (signal === undefined)
            return;
        const abort = () => this.#abandon(ConnectError.from(signal.reason, Code.Canceled));
        signal.addEventListener("abort", abort);
        this.#stopListening = () => signal.removeEventListener("abort", abort);
        if (signal.aborted)
            abort();
    }
    answer(message, head) {
        this.#end();
        this.#resolve(new LazyResponse(this.method, message, head));
    }
    fail(error) {
        this.#end();
        this.#reject(ConnectError.from(error));
    }
    #abandon(error) {
        this.fail(error);
        this.onAbandoned?.();
    }
    #end() {
        this.isOver = true;
        if (this.#timer !== undefined)
            clearTimeout(this.#timer);
        this.#stopListening?.();
    }
}
