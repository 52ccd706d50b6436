import { defined } from "../core/defined.js";
import { readable } from "./conversations.js";
import { explainUnimplemented } from "./failure.js";
import { randomKey } from "./random-id.js";
export function feedbackCalls(service, call) {
    return {
        async addFeedback(conversationId, { message: place, idempotencyKey = randomKey(), signal, ...contents }) {
            const message = place && {
                contextId: place.context,
                sequence: BigInt(place.sequence),
                index: place.index,
            };
            const request = { ...defined({ ...contents, message }), conversationId, idempotencyKey };
            const { feedback } = await call(signal, (how) => service.addFeedback(request, how)).catch(explain);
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
const explain = explainUnimplemented("the server has no feedback: it is of version 0.4.0 or older, or no ledger; update it, or check the address");
