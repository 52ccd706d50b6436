/**
 * Produces an answer: sends each event to the page at once, stores the events in batches, and stores the message at the end.
 *
 * @module
 */

import type { UiEvent } from "../../../core/ui-message/message.ts";
import { atMost } from "../at-most.ts";
import { doneEvent } from "../chunks.ts";
import { answerEvents, type Generated } from "./answer-events.ts";
import type { ChatLog } from "./chat-log.ts";
import { storeAnswer } from "./end-run.ts";
import type { OpenRun } from "./history.ts";
import { type ChatValue, keys } from "./layout.ts";
import { heartbeatMsOf, pauseMsOf, silenceMsOf } from "./pace.ts";
import { endingTextOf, hasToldEndingAfter, keepAlive, pageTextOf } from "./page-events.ts";
import { PendingEvents } from "./pending-events.ts";
import type { Settings } from "./settings.ts";

/** After an abort or an error, the SDK needs its stream read in order to end its spans and call its callbacks. */
const drainMs = 1000;

export class Producer {
  readonly #log: ChatLog;
  readonly #run: OpenRun;
  readonly #settings: Settings;
  readonly #send: (text: string) => void;
  /** Aborts when the answer is stopped, deleted or given up by its readers. */
  readonly #unwanted = new AbortController();
  readonly #pending = new PendingEvents();
  #batches = 0;
  #messageId: string | undefined;
  #hasSourceEnded = false;
  #hasToldEnding = false;
  /** A page reads nothing after an error, and may ask again at once. So it gets the error last, when the answer is stored. */
  #error: UiEvent | undefined;
  #wake = (): void => {};

  constructor(log: ChatLog, run: OpenRun, settings: Settings, send: (text: string) => void) {
    [this.#log, this.#run, this.#settings, this.#send] = [log, run, settings, send];
  }

  /** Resolves when the answer is stored, or cannot be. `close` ends the page's stream. */
  async produce(
    generate: (signal: AbortSignal) => Generated | PromiseLike<Generated>,
    close: () => void,
  ): Promise<void> {
    const { signal } = this.#unwanted;
    const { onError } = this.#settings;
    const done = new AbortController();
    const reading = this.#read(
      answerEvents(
        () => generate(signal),
        done.signal,
        (error) => signal.aborted || onError(error),
      ),
    );
    const left = new AbortController();
    // The next batch finds a request to stop too, only later.
    this.#watchStops(left.signal).catch(() => {});
    try {
      await this.#storeBatches();
      if (this.#error !== undefined) await this.#endWith(this.#error, reading);
      const isStored = this.#isOpen() && (await this.#storeAnswer());
      const stored = this.#log.history.tree.get(this.#run.node)?.run;
      this.#send(
        isStored && this.#hasToldEnding
          ? doneEvent
          : endingTextOf(isStored || !this.#log.isOutdated ? stored : undefined),
      );
    } catch (error) {
      onError(error);
      this.#send(endingTextOf({ ending: "failed", firstPart: 0, error: "The answer could not be stored." }));
    }
    left.abort();
    close();
    if (!this.#hasSourceEnded || this.#error !== undefined) this.#stop();
    await atMost(drainMs, reading);
    done.abort();
  }

  #isOpen(): boolean {
    return this.#log.history.run === this.#run;
  }

  #stop(): void {
    this.#unwanted.abort();
    this.#wake();
  }

  async #watchStops(signal: AbortSignal): Promise<void> {
    for await (const item of this.#log.watch({ key: keys.stop, signal }))
      if (item.kind === "entry" && item.entry.metadata["start"] === String(this.#run.start))
        return this.#stop();
  }

  async #read(events: AsyncIterable<UiEvent>): Promise<void> {
    for await (const event of events) {
      if (this.#unwanted.signal.aborted) continue;
      if (this.#messageId === undefined && event.type !== "start") this.#add(this.#named({ type: "start" }));
      if (event.type === "error") {
        this.#error ??= event;
        this.#wake();
      } else this.#add(event.type === "start" ? this.#named(event) : event);
    }
    this.#hasSourceEnded = true;
    this.#wake();
  }

  /** The events that follow an error end its step, and have the tokens. */
  async #endWith(error: UiEvent, reading: Promise<void>): Promise<void> {
    await atMost(drainMs, reading);
    if (!this.#hasSourceEnded) this.#stop();
    this.#pending.add(error);
    this.#hasToldEnding = false;
  }

  /** The first event may name a new message, with an id that the chat does not have yet. */
  #named(start: UiEvent): UiEvent {
    const { messageId } = start;
    const isFree = (id: string): boolean =>
      id !== "" && this.#run.continued === undefined && this.#log.history.tree.withId(id).length === 0;
    this.#messageId ??=
      typeof messageId === "string" && isFree(messageId) ? messageId : this.#run.fold.message.id;
    return { ...start, messageId: this.#messageId };
  }

  #add(event: UiEvent): void {
    this.#send(pageTextOf(event));
    this.#hasToldEnding = hasToldEndingAfter(this.#hasToldEnding, event);
    const wasEmpty = this.#pending.length === 0;
    this.#pending.add(event);
    if (wasEmpty) this.#wake();
  }

  async #storeBatches(): Promise<void> {
    const [log, settings] = [this.#log, this.#settings];
    const startedAt = performance.now();
    let pauseMs = pauseMsOf(settings, log.requests, 0);
    while (await this.#untilDue(pauseMs)) {
      // This batch's request counts too.
      pauseMs = pauseMsOf(settings, log.requests + 1, performance.now() - startedAt);
      const result = await log.append(this.#takeBatch(silenceMsOf(settings, pauseMs)));
      if (result !== "stored" || !this.#isOpen() || this.#run.stopAtMs !== undefined) this.#stop();
    }
  }

  /** Returns false if the answer has ended. Meanwhile the page gets a sign of life for each heartbeat. */
  async #untilDue(pauseMs: number): Promise<boolean> {
    const heartbeatMs = heartbeatMsOf(this.#settings);
    const since = performance.now();
    while (!this.#hasSourceEnded && this.#error === undefined && !this.#unwanted.signal.aborted) {
      const leftMs =
        since + Math.max(pauseMs, this.#pending.length > 0 ? 0 : heartbeatMs) - performance.now();
      if (leftMs < 1) return true;
      const woken = new Promise<true>((resolve) => (this.#wake = () => resolve(true)));
      const isWoken = await atMost(Math.min(leftMs, heartbeatMs), woken);
      if (!isWoken && leftMs > heartbeatMs / 2) this.#send(keepAlive);
    }
    return false;
  }

  #takeBatch(silenceMs = this.#run.silenceMs): ChatValue & { value: readonly UiEvent[] } {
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

  async #storeAnswer(): Promise<boolean> {
    const ending = this.#unwanted.signal.aborted ? "stopped" : "finished";
    const lastBatch = this.#pending.length > 0 ? this.#takeBatch() : undefined;
    return (await storeAnswer(this.#log, this.#run, ending, lastBatch)) === "stored";
  }
}
