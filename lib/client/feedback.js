import { Code, ConnectError } from "@connectrpc/connect";
import { defined } from "../core/defined.js";
import { readable } from "./conversations.js";
import { explainUnimplemented, readFailure } from "./failure.js";
import { randomKey } from "./random-id.js";
export function feedbackCalls(service, call) {
    return {
        async addFeedback(conversationId, options) {
            const { message: place, messageId, idempotencyKey = randomKey(), signal, ...contents } = options;
            const entry = place && {
                contextId: place.context,
                sequence: BigInt(place.sequence),
                index: place.index,
            };
            const message = messageId === undefined ? entry : { ...entry, messageId };
            const request = { ...defined({ ...contents, message }), conversationId, idempotencyKey };
            const { feedback } = await call(signal, (how) => service.addFeedback(request, how)).catch(messageId === undefined ? explain : explainNoMessageIds);
            if (feedback === undefined)
                throw new Error("the answer has no feedback");
            return readable(feedback);
        },
        async feedback(conversationId, { signal } = {}) {
            const list = await call(signal, (how) => service.listFeedback({ conversationId }, how)).catch(explain);
            return readable(list.feedback);
        },
    };
}
function explainNoMessageIds(error) {
    const { reason, field } = readFailure(error);
    if (reason !== "MESSAGE_NOT_FOUND" || field !== "message")
        return explain(error);
    throw new ConnectError('"messageId" needs a server newer than 0.5.0; update it, or give "message"', Code.Unimplemented);
}
const explain = explainUnimplemented("the server has no feedback: it is of version 0.4.0 or older, or no ledger; update it, or check the address");
