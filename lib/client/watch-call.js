import { Code, ConnectError } from "@connectrpc/connect";
import { endStreamFromJson, validateResponse } from "@connectrpc/connect/protocol-connect";
import { parseAnswer } from "./call-sender.js";
import { EnvelopeReader } from "./envelope-reader.js";
import { explained } from "./foreign-answer.js";
import { headersOf } from "./response-error.js";
const chunksMax = 16;
export async function watchCall(sender, request, signal) {
    const chunks = [];
    let header;
    let failure;
    let wake;
    let resume;
    let cancel = () => { };
    const close = () => {
        signal.removeEventListener("abort", close);
        cancel();
        wake?.();
    };
    const fail = (error) => {
        failure ??= ConnectError.from(error);
        close();
    };
    const chunk = (bytes, head) => {
        try {
            if (header === undefined)
                validateResponse("server_streaming", true, head.status, (header = headersOf(head)));
            if (failure === undefined)
                chunks.push(bytes);
            wake?.();
        }
        catch (error) {
            fail(explained(error));
        }
        return chunks.length === chunksMax ? new Promise((resolve) => (resume = resolve)) : undefined;
    };
    const end = (head) => {
        void chunk(new Uint8Array(0), head);
        fail("missing EndStreamResponse");
    };
    const checkSignal = () => {
        if (signal.aborted)
            throw ConnectError.from(signal.reason, Code.Canceled);
    };
    const nextChunk = async () => {
        for (;;) {
            checkSignal();
            const bytes = chunks.shift();
            if (bytes !== undefined)
                return bytes;
            if (failure !== undefined)
                throw failure;
            resume?.();
            await new Promise((resolve) => (wake = resolve));
        }
    };
    async function* messages(first) {
        const envelopes = new EnvelopeReader();
        for (let bytes = first;; bytes = await nextChunk()) {
            for (const message of envelopes.read(bytes)) {
                yield parseAnswer(request.method, message);
                checkSignal();
            }
            if (envelopes.last !== undefined)
                break;
        }
        const { error } = endStreamFromJson(envelopes.last);
        if (error === undefined)
            return;
        header?.forEach((value, name) => error.metadata.append(name, value));
        throw error;
    }
    checkSignal();
    signal.addEventListener("abort", close);
    cancel = sender.request(request, { chunk, end, fail });
    const message = messages(await nextChunk());
    return {
        stream: true,
        method: request.method,
        service: request.method.parent,
        header,
        trailer: new Headers(),
        message,
    };
}
