import { encodeUtf8 } from "../../../core/utf8.js";
import { eventStreamHeaders } from "../headers.js";
import { change } from "./change.js";
import { keys, placeMetadata } from "./layout.js";
import { historyForModel } from "./model-history.js";
import { inNamingSpan } from "./naming-span.js";
import { pauseMsOf, silenceMsOf } from "./pace.js";
import { endingTextOf, eventResponse } from "./page-events.js";
import { planOf } from "./plan.js";
import { Producer } from "./produce.js";
import { replayAnswer, replayRun } from "./resume.js";
const requestsToStart = 3;
export async function respond(log, request, generate, settings) {
    let response;
    let node;
    const result = await change(log, (history) => {
        const plan = planOf(history, request);
        if (plan.kind === "join")
            response = replayRun(log, { isWhole: request.message.role === "user" });
        if (plan.kind === "replay")
            response = replayAnswer(plan.answer);
        if (plan.kind !== "answer")
            return [];
        ({ node } = plan.place);
        const start = {
            silenceMs: silenceMsOf(settings, pauseMsOf(settings, log.requests + requestsToStart, 0)),
            messageId: history.tree.get(node)?.message.id ?? settings.generateId(),
        };
        return [
            ...plan.messages.map(({ place, message }) => ({
                key: keys.message,
                metadata: { ...settings.metadata, ...placeMetadata(place) },
                value: message,
            })),
            { key: keys.start, metadata: { ...settings.metadata, ...placeMetadata(plan.place) }, value: start },
        ];
    });
    if (response !== undefined)
        return { response };
    const { run } = log.history;
    if (result === "deleted" || run === undefined || run.node !== node)
        return { response: eventResponse(() => [endingTextOf(undefined)].values()) };
    const named = (...given) => inNamingSpan(request.chatId, settings.userId, () => generate(...given));
    return produce(log, run, settings.nameTraces ? named : generate, settings);
}
function produce(log, run, generate, settings) {
    let page;
    const body = new ReadableStream({
        start: (controller) => {
            page = controller;
        },
        cancel: () => (page = undefined),
    });
    const send = (text) => {
        if (text !== "")
            page?.enqueue(encodeUtf8(text));
    };
    const { tree } = log.history;
    const stored = new Producer(log, run, settings, send).produce((signal) => generate(historyForModel(tree, run.continued, Date.now()), signal), () => page?.close());
    return { response: new Response(body, { headers: eventStreamHeaders }), stored };
}
