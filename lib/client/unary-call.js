import { Code, ConnectError } from "@connectrpc/connect";
import { trailerDemux } from "@connectrpc/connect/protocol-connect";
import { headersOf } from "./response-error.js";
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
export class UnaryCall {
    method;
    body;
    timeoutMs;
    response;
    token = "";
    isOver = false;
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
