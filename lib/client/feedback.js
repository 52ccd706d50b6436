import { defined } from "../core/defined.js";
import { readable } from "./conversations.js";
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
            const { feedback } = await call(signal, (how) => service.addFeedback(request, how));
            if (feedback === undefined)
                throw new Error("the answer has no feedback");
            return readable(feedback);
        },
        async feedback(conversationId, { signal } = {}) {
            const list = await call(signal, (how) => service.listFeedback({ conversationId }, how));
            return readable(list.feedback);
        },
    };
}
