import { atMost } from "../at-most.js";
import { doneEvent } from "../chunks.js";
import { answerEvents } from "./answer-events.js";
import { storeAnswer } from "./end-run.js";
import { keys } from "./layout.js";
import { heartbeatMsOf, pauseMsOf, silenceMsOf } from "./pace.js";
import { endingTextOf, hasToldEndingAfter, keepAlive, pageTextOf } from "./page-events.js";
import { PendingEvents } from "./pending-events.js";
const drainMs = 1000;
export class Producer {
    #log;
    #run;
    #settings;
    #send;
    #unwanted = new AbortController();
    #pending = new PendingEvents();
    #batches = 0;
    #messageId;
    #hasSourceEnded = false;
    #hasToldEnding = false;
    #error;
    #wake = () => { };
    constructor(log, run, settings, send) {
        [this.#log, this.#run, this.#settings, this.#send] = [log, run, settings, send];
    }
    async produce(generate, close) {
        const { signal } = this.#unwanted;
        const { onError } = this.#settings;
        const done = new AbortController();
        const reading = this.#read(answerEvents(() => generate(signal), done.signal, (error) => signal.aborted || onError(error)));
        const left = new AbortController();
        // The next batch finds a request to stop too, only later.
        this.#watchStops(left.signal).catch(() => { });
        try {
            await this.#storeBatches();
            if (this.#error !== undefined)
                await this.#endWith(this.#error, reading);
            const isStored = this.#isOpen() && (await this.#storeAnswer());
            const stored = this.#log.history.tree.get(this.#run.node)?.run;
            this.#send(isStored && this.#hasToldEnding
                ? doneEvent
                : endingTextOf(isStored || !this.#log.isOutdated ? stored : undefined));
        }
        catch (error) {
            onError(error);
            this.#send(endingTextOf({ ending: "failed", firstPart: 0, error: "The answer could not be stored." }));
        }
        left.abort();
        close();
        if (!this.#hasSourceEnded || this.#error !== undefined)
            this.#stop();
        await atMost(drainMs, reading);
        done.abort();
    }
    #isOpen() {
        return this.#log.history.run === this.#run;
    }
    #stop() {
        this.#unwanted.abort();
        this.#wake();
    }
    async #watchStops(signal) {
        for await (const item of this.#log.watch({ key: keys.stop, signal }))
            if (item.kind === "entry" && item.entry.metadata["start"] === String(this.#run.start))
                return this.#stop();
    }
    async #read(events) {
        for await (const event of events) {
            if (this.#unwanted.signal.aborted)
                continue;
            if (this.#messageId === undefined && event.type !== "start")
                this.#add(this.#named({ type: "start" }));
            if (event.type === "error") {
                this.#error ??= event;
                this.#wake();
            }
            else
                this.#add(event.type === "start" ? this.#named(event) : event);
        }
        this.#hasSourceEnded = true;
        this.#wake();
    }
    async #endWith(error, reading) {
        await atMost(drainMs, reading);
        if (!this.#hasSourceEnded)
            this.#stop();
        this.#pending.add(error);
        this.#hasToldEnding = false;
    }
    #named(start) {
        const { messageId } = start;
        const isFree = (id) => id !== "" && this.#run.continued === undefined && this.#log.history.tree.withId(id).length === 0;
        this.#messageId ??=
            typeof messageId === "string" && isFree(messageId) ? messageId : this.#run.fold.message.id;
        return { ...start, messageId: this.#messageId };
    }
    #add(event) {
        this.#send(pageTextOf(event));
        this.#hasToldEnding = hasToldEndingAfter(this.#hasToldEnding, event);
        const wasEmpty = this.#pending.length === 0;
        this.#pending.add(event);
        if (wasEmpty)
            this.#wake();
    }
    async #storeBatches() {
        const [log, settings] = [this.#log, this.#settings];
        const startedAt = performance.now();
        let pauseMs = pauseMsOf(settings, log.requests, 0);
        while (await this.#untilDue(pauseMs)) {
            // This batch's request counts too.
            pauseMs = pauseMsOf(settings, log.requests + 1, performance.now() - startedAt);
            const result = await log.append(this.#takeBatch(silenceMsOf(settings, pauseMs)));
            if (result !== "stored" || !this.#isOpen() || this.#run.stopAtMs !== undefined)
                this.#stop();
        }
    }
    async #untilDue(pauseMs) {
        const heartbeatMs = heartbeatMsOf(this.#settings);
        const since = performance.now();
        while (!this.#hasSourceEnded && this.#error === undefined && !this.#unwanted.signal.aborted) {
            const leftMs = since + Math.max(pauseMs, this.#pending.length > 0 ? 0 : heartbeatMs) - performance.now();
            if (leftMs < 1)
                return true;
            const woken = new Promise((resolve) => (this.#wake = () => resolve(true)));
            const isWoken = await atMost(Math.min(leftMs, heartbeatMs), woken);
            if (!isWoken && leftMs > heartbeatMs / 2)
                this.#send(keepAlive);
        }
        return false;
    }
    #takeBatch(silenceMs = this.#run.silenceMs) {
        const value = this.#pending.take();
        this.#batches += 1;
        const metadata = {
            producer: String(this.#run.start),
            batch: String(this.#batches),
            // Tells search that the whole answer follows.
            node: this.#run.node,
            ...(silenceMs !== this.#run.silenceMs && { silenceMs: String(silenceMs) }),
        };
        return { key: keys.chunks, metadata, value };
    }
    async #storeAnswer() {
        const ending = this.#unwanted.signal.aborted ? "stopped" : "finished";
        const lastBatch = this.#pending.length > 0 ? this.#takeBatch() : undefined;
        return (await storeAnswer(this.#log, this.#run, ending, lastBatch)) === "stored";
    }
}
