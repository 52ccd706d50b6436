import { answerEvents, Handover } from "./answer.js";
import { pathOf, throughOutage } from "./api.js";
import { Feed } from "./feed.js";
import { StandingMessages } from "./standing-messages.js";
import { OwnDecisions, waitingCalls, withSkippedDenied } from "./tool-parts.js";
import { browser, isHidden } from "./turn.js";
export class ChatSync {
    #chat;
    #init;
    #api;
    #turnOf;
    #feed;
    #decisions = new OwnDecisions();
    #standing = new StandingMessages();
    #followers = new Set();
    #running = new Set();
    #unfinished = 0;
    #connection;
    #view;
    #seen;
    #ending;
    #showsRefusal = false;
    #awaitsAnswer = false;
    constructor(chat, init, api, turnOf) {
        this.#chat = chat;
        this.#init = init;
        this.#api = api;
        this.#turnOf = turnOf;
        this.#feed = new Feed(api, init.id);
        this.#standing.watch(chat);
    }
    get #turn() {
        return this.#turnOf(this.#init.id);
    }
    follow(onChange) {
        const follower = { onChange };
        this.#followers.add(follower);
        browser.document?.addEventListener("visibilitychange", this.#connect);
        if (this.#view !== undefined)
            onChange?.(this.#view);
        for (const request of this.#turn.takeRestored())
            this.#resend(request).catch(this.#fail);
        this.#connect();
        return () => {
            this.#followers.delete(follower);
            if (this.#followers.size === 0)
                browser.document?.removeEventListener("visibilitychange", this.#connect);
            this.#connect();
        };
    }
    send({ messages, trigger, messageId, abortSignal, headers, body, }) {
        const stored = this.#feed.state?.messages ?? [];
        const at = stored.findIndex(({ id }) => id === messages.at(-1)?.id);
        const { parentId, undo } = this.#standing.send(messages);
        const request = copyOf({
            body: { parentId, ...body, id: this.#init.id, messages: lastOf(messages, stored), trigger, messageId },
            replaces: at === -1 ? undefined : stored[at + 1]?.id,
        });
        const controller = this.#begin();
        const end = () => {
            controller.abort();
            this.#end(controller);
        };
        abortSignal.addEventListener("abort", end);
        this.#ending = undefined;
        this.#turn.answer = undefined;
        this.#turn.startedCalls.clear();
        this.#decisions.clear();
        const events = this.#events({ request, headers, signal: controller.signal });
        this.#unfinished += 1;
        const pull = async (stream) => {
            try {
                const { done, value } = await events.next();
                if (value?.type === "start" && value.messageId !== undefined)
                    this.#standing.expect(value.messageId);
                if (value?.type === "error")
                    this.#ending = "failed";
                if (!done)
                    return stream.enqueue(value);
                stream.close();
            }
            catch (error) {
                if (error instanceof Handover)
                    this.#ending = error.reason;
                if (!(error instanceof Handover))
                    undo();
                else if (error.reason === "stale")
                    this.#standing.forget();
                stream.error(error);
            }
            end();
        };
        return new ReadableStream({ pull, cancel: end }, { highWaterMark: 0 });
    }
    onToolCall(toolCall) {
        this.#turn.startedCalls.add(toolCall.toolCallId);
        return this.#init.onToolCall?.({ toolCall });
    }
    onFinish(finish) {
        const turn = this.#turn;
        const isCut = this.#ending === "cut";
        this.#standing.see(this.#chat.messages);
        this.#unfinished -= 1;
        this.#seen = undefined;
        this.#showsRefusal = finish.isError && this.#ending !== "failed";
        this.#awaitsAnswer = isCut || this.#ending === "stale";
        if (isCut)
            this.#chat.setStatus({ status: "streaming" });
        else if (this.#unfinished === 0) {
            const isAnswered = !finish.isAbort && !finish.isError;
            turn.answer =
                isAnswered && turn.answer ? { id: turn.answer.id, calls: [...turn.startedCalls] } : undefined;
        }
        // The SDK may send the next request at once.
        setTimeout(this.#connect);
        this.#init.onFinish?.(isCut ? { ...finish, isAbort: false, isDisconnect: true } : finish);
    }
    async stop(stopReading) {
        const turn = this.#turn;
        turn.abandon();
        const controller = this.#begin();
        const post = () => this.#api.call("POST", pathOf(this.#init.id, "stop"), { body: {} });
        const stopped = turn.inOrder(() => throughOutage(post, controller.signal, () => this.#tell(false)));
        try {
            await Promise.all([stopReading(), stopped]);
        }
        catch (error) {
            if (!controller.signal.aborted)
                this.#fail(error);
        }
        finally {
            this.#end(controller);
        }
    }
    async dispose(stopReading) {
        this.#followers.clear();
        browser.document?.removeEventListener("visibilitychange", this.#connect);
        await stopReading();
        this.#awaitsAnswer = false;
        this.#connect();
    }
    reload() {
        this.#standing.forget();
        this.#seen = undefined;
        this.#showsRefusal = false;
        this.#disconnect();
        this.#connect();
    }
    #events(delivery) {
        const onConnection = (isConnected) => this.#tell(isConnected);
        return answerEvents({ ...delivery, api: this.#api, turn: this.#turn, onConnection });
    }
    async #resend(request) {
        const controller = this.#begin();
        const events = this.#events({ request, isRestored: true, signal: controller.signal });
        try {
            await events.next();
            await events.return();
        }
        catch (error) {
            if (!(error instanceof Handover))
                throw error;
        }
        finally {
            this.#end(controller);
        }
    }
    #begin() {
        const controller = new AbortController();
        this.#running.add(controller);
        this.#turn.running.add(controller);
        this.#disconnect();
        return controller;
    }
    #end(controller) {
        this.#running.delete(controller);
        this.#turn.running.delete(controller);
        setTimeout(this.#connect);
    }
    #connect = () => {
        const isWatched = this.#followers.size > 0 && (!isHidden() || this.#feed.state === undefined);
        const isIdle = this.#running.size === 0 && this.#unfinished === 0;
        if (!isIdle || !(isWatched || this.#awaitsAnswer))
            return this.#disconnect();
        if (this.#connection !== undefined)
            return;
        this.#connection = new AbortController();
        const listener = {
            onState: (state, isFirst) => this.#receive(state, isFirst),
            onLost: () => this.#tell(false),
            onRefused: (error) => {
                this.#disconnect();
                this.#fail(error);
            },
        };
        this.#feed.run(listener, this.#connection.signal).catch(this.#fail);
    };
    #disconnect() {
        this.#connection?.abort();
        this.#connection = undefined;
    }
    #receive(state, isFirst) {
        const isKnown = state.version === this.#seen?.version && state.status === this.#seen.status;
        const keepsPage = isFirst && (isKnown || this.#showsRefusal);
        this.#seen = state;
        this.#showsRefusal = false;
        if (state.status !== "streaming")
            this.#awaitsAnswer = false;
        if (this.#standing.isCutFrom(state.messages, this.#chat.messages))
            this.#keepCut(state);
        else if (!keepsPage)
            this.#show(state);
        this.#tell(true);
        this.#connect();
    }
    #keepCut({ status }) {
        if (this.#chat.status === "streaming" && status !== "streaming")
            this.#chat.setStatus({ status: "ready" });
    }
    #show(state) {
        const chat = this.#chat;
        const hasEnded = chat.status === "streaming" && state.status !== "streaming";
        const stored = state.messages.at(-1);
        const isWaiting = state.status === "ready" && state.ending !== "stopped";
        const keepsDecisions = (isWaiting || state.status === "streaming") && this.#ending !== "stale";
        const shown = chat.messages.at(-1);
        if (!keepsDecisions)
            this.#decisions.clear();
        else if (shown !== undefined)
            this.#decisions.note(shown);
        const last = stored && this.#decisions.addedTo(stored);
        this.#ending = undefined;
        // Outside React the SDK changes a continued message in place, and the feed builds on its own copy.
        chat.messages =
            last === undefined ? [] : [...state.messages.slice(0, -1).map(withSkippedDenied), copyOf(last)];
        this.#standing.show(state.messages);
        const error = state.status === "error" ? errorWith(state.error, chat.error) : undefined;
        chat.setStatus({ status: state.status, error });
        if (hasEnded && error !== undefined)
            this.#init.onError?.(error);
        this.#runOwnTools(state, isWaiting ? last : undefined).catch(this.#fail);
        // The SDK sends no decision that was made while the answer was still running.
        if (hasEnded && isWaiting && last !== stored)
            this.#sendIfComplete().catch(this.#fail);
    }
    async #runOwnTools({ status }, waiting) {
        const turn = this.#turn;
        const { answer } = turn;
        if (answer === undefined || turn.running.size > 0)
            return;
        if (status === "streaming" && answer.calls === undefined)
            return;
        const calls = (waiting?.id === answer.id ? waitingCalls(waiting) : []).filter(({ toolCallId }) => answer.calls?.includes(toolCallId) ?? true);
        turn.answer =
            calls.length === 0 ? undefined : { id: answer.id, calls: calls.map((call) => call.toolCallId) };
        for (const call of calls)
            if (!turn.startedCalls.has(call.toolCallId))
                await this.onToolCall(call);
    }
    async #sendIfComplete() {
        const isComplete = await this.#init.sendAutomaticallyWhen?.({ messages: this.#chat.messages });
        if (isComplete && this.#chat.status === "ready")
            await this.#chat.sendMessage();
    }
    #fail = (thrown) => {
        const error = thrown instanceof Error ? thrown : new Error(String(thrown));
        this.#seen = undefined;
        this.#chat.setStatus({ status: "error", error });
        this.#init.onError?.(error);
    };
    #tell(isConnected) {
        const branches = this.#feed.state?.branches ?? this.#view?.branches ?? {};
        if (this.#view?.isConnected === isConnected && this.#view.branches === branches)
            return;
        const view = (this.#view = { branches, isConnected });
        for (const { onChange } of this.#followers)
            onChange?.(view);
    }
}
function lastOf(messages, stored) {
    const before = messages.at(-2);
    const known = stored.findLast(({ id }) => id === before?.id);
    const isChanged = before?.role === "assistant" && JSON.stringify(before) !== JSON.stringify(known);
    return messages.slice(isChanged ? -2 : -1);
}
function copyOf(value) {
    return JSON.parse(JSON.stringify(value));
}
function errorWith(message, shown) {
    return shown !== undefined && shown.message === message ? shown : new Error(message);
}
