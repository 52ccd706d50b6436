import { fromBinary } from "@bufbuild/protobuf";
import { varintSize, writeVarint } from "../core/entry-wire.js";
import { limits } from "../core/limits.js";
import { AppendManyResponseSchema, LedgerService } from "../gen/converge/ledger/v1/ledger_pb.js";
import { isAway } from "./addresses.js";
import { streamType } from "./call-sender.js";
import { envelopeHeaderBytes, EnvelopeReader } from "./envelope-reader.js";
import { responseError, statusError } from "./response-error.js";
const singlyMs = 60_000;
export class AppendQueue {
    #sender;
    #schedule;
    #waiting = new Map();
    #isScheduled = false;
    #singlyUntilMs = 0;
    constructor(sender, schedule) {
        this.#sender = sender;
        this.#schedule = schedule;
    }
    add(call) {
        const key = call.timeoutMs === undefined ? call.token : `${call.token} ${call.timeoutMs}`;
        const bytes = fieldBytes(call);
        let batch = this.#waiting.get(key);
        if (batch !== undefined && !hasRoom(batch, bytes)) {
            this.#send(batch);
            batch = undefined;
        }
        if (batch === undefined)
            this.#waiting.set(key, (batch = { calls: [], bytes: 0 }));
        batch.calls.push(call);
        batch.bytes += bytes;
        if (this.#isScheduled)
            return;
        this.#isScheduled = true;
        this.#schedule(() => {
            this.#isScheduled = false;
            this.flush();
        });
    }
    flush() {
        if (this.#waiting.size === 0)
            return;
        for (const batch of this.#waiting.values())
            this.#send(batch);
        this.#waiting.clear();
    }
    #send(batch) {
        const calls = batch.calls.filter(({ isOver }) => !isOver);
        const [first] = calls;
        if (first !== undefined && calls.length > 1 && performance.now() >= this.#singlyUntilMs)
            this.#sendTogether(calls, first);
        else
            for (const call of calls)
                this.#sender.send(call);
    }
    #sendTogether(calls, { token, timeoutMs }) {
        const unanswered = () => calls.filter(({ isOver }) => !isOver);
        // Then each gets the answer that it would have got alone.
        const sendSingly = () => {
            for (const call of unanswered()) {
                this.#singlyUntilMs = performance.now() + singlyMs;
                this.#sender.send(call);
            }
        };
        const envelopes = new EnvelopeReader();
        const method = LedgerService.method.appendMany;
        const cancel = this.#sender.request({ method, body: requestOf(calls), token, timeoutMs }, {
            chunk(bytes, head) {
                if (head.status !== 200 || head.contentType !== streamType)
                    return;
                try {
                    for (const message of envelopes.read(bytes))
                        answer(calls, message, head);
                }
                catch {
                    cancel();
                    sendSingly();
                }
            },
            end(head) {
                if (!isAway(head.status) && head.status !== 429)
                    return sendSingly();
                for (const call of unanswered())
                    call.fail(responseError(head, new Uint8Array(0)));
            },
            fail(error) {
                for (const call of unanswered())
                    call.fail(error);
            },
        });
        const onAbandoned = () => {
            if (calls.every(({ isOver }) => isOver))
                cancel();
        };
        for (const call of calls)
            call.onAbandoned = onAbandoned;
    }
}
function answer(calls, message, head) {
    for (const { index, result } of fromBinary(AppendManyResponseSchema, message).results) {
        if (result.case === "appended")
            calls[index]?.answer(result.value, head);
        else if (result.case === "error")
            calls[index]?.fail(statusError(result.value));
    }
}
function hasRoom({ calls, bytes }, addedBytes) {
    return calls.length < limits.fieldRepeatsMax && bytes + addedBytes <= limits.smallRequestBytesMax;
}
function fieldBytes({ body }) {
    return 1 + varintSize(body.length) + body.length;
}
function requestOf(calls) {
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
