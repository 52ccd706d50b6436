import { orAborted } from "../../../system/tasks/or-aborted.js";
import { ChatRequestError, isOutage, pathOf, throughOutage } from "./api.js";
import { serverEventsOf } from "./server-events.js";
export class Handover extends Error {
    name = "AbortError";
    reason;
    constructor(reason) {
        super(reason);
        this.reason = reason;
    }
}
export async function* answerEvents(delivery) {
    const { turn, request, signal } = delivery;
    let failure;
    let isStopped = false;
    let isWhole = false;
    let isStarted = false;
    turn.markUnsent(request);
    try {
        const response = await orAborted(turn.inOrder(() => deliver(delivery)), signal);
        delivery.onConnection(true);
        for await (const data of serverEventsOf(response, signal)) {
            isWhole = data === "[DONE]";
            if (isWhole)
                break;
            const event = JSON.parse(data);
            if (!isStarted && event.type === "start" && event.messageId !== undefined) {
                isStarted = true;
                turn.answer = { id: event.messageId };
            }
            turn.markSettled(request);
            isStopped ||= event.type === "abort";
            // The SDK stops reading at an error, and the page would then see the answer as still running.
            if (event.type === "error")
                failure ??= event;
            else
                yield event;
        }
    }
    catch (error) {
        if (error instanceof ChatRequestError && error.statusCode === 409)
            throw new Handover("stale");
        if (!isOutage(error) && !signal.aborted)
            throw error;
    }
    finally {
        turn.markSettled(request);
    }
    if (isStopped || signal.aborted)
        throw new Handover("stopped");
    if (!isWhole)
        throw new Handover("cut");
    if (failure !== undefined)
        yield failure;
}
async function deliver(delivery) {
    const { api, request, headers, isRestored, signal, onConnection } = delivery;
    const attempt = async (isRepeat) => {
        const body = isRepeat || isRestored ? await repeatedBody(api, request) : request.body;
        return await api.call("POST", "", { body: { ...(await api.fields()), ...body }, headers });
    };
    const response = await throughOutage(attempt, signal, () => onConnection(false));
    if (signal.aborted)
        await response.body?.cancel();
    return response;
}
async function repeatedBody(api, { body, replaces }) {
    const question = body.messages.at(-1);
    const isPlain = body.trigger === "submit-message" && body.messageId === undefined;
    if (isPlain || question?.role !== "user")
        return body;
    const { messages, status } = await api.read(pathOf(body.id));
    const at = messages.findIndex(({ id }) => id === question.id);
    const answer = messages[at + 1];
    const hasArrived = at !== -1 && (answer === undefined ? status !== "ready" : answer.id !== replaces);
    return hasArrived ? { ...body, trigger: "submit-message", messageId: undefined } : body;
}
