import type { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { releaseOnAbort } from "../../system/tasks/release-on-abort.ts";
import { throwReason } from "./shutdown.ts";

/** Wakes the one who waits for news. A ring that nobody hears is heard by the next one who waits. */
export class Bell {
  #woken: (() => void) | undefined;
  #isRung = false;

  ring(): void {
    this.#isRung = true;
    this.#woken?.();
  }

  /** Resolves at the next ring, or after a silence of so long; 0 means never. */
  async heard(silenceMs = 0): Promise<"rung" | "silent"> {
    let timer: ReturnType<typeof setTimeout> | undefined;
    if (!this.#isRung) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#woken = resolve;
      if (silenceMs > 0) timer = setTimeout(resolve, silenceMs);
      await promise;
      clearTimeout(timer);
      this.#woken = undefined;
    }
    const isRung = this.#isRung;
    this.#isRung = false;
    return isRung ? "rung" : "silent";
  }
}

/** The events that the consumer of a watch has not taken. */
export class Backlog<Event> {
  /** Rings when there is something, and when there will be nothing more. */
  readonly bell = new Bell();
  bytes = 0;
  /** Why nothing more comes. */
  failure: LedgerError | undefined;
  #events: Event[] = [];

  /** Nobody is to be asked for more now. */
  get isFull(): boolean {
    return this.bytes >= limits.watcherBufferBytes;
  }

  get isEmpty(): boolean {
    return this.#events.length === 0;
  }

  put(event: Event, bytes = 0): void {
    this.#events.push(event);
    this.bytes += bytes;
    this.bell.ring();
  }

  end(error: LedgerError): void {
    this.failure ??= error;
    this.bell.ring();
  }

  /** Returns what there is, in order, and makes room. */
  take(): readonly Event[] {
    this.bytes = 0;
    return this.#events.splice(0);
  }

  /** Returns the source of a stream of the events that `producer` puts here. */
  of(producer: { resume(): void; close(): void }): Source<Event> {
    return {
      bell: this.bell,
      take: () => this.take(),
      failure: () => this.failure,
      resume: () => producer.resume(),
      close: () => producer.close(),
    };
  }
}

/** Where the events of a stream come from. */
interface Source<Event> {
  /** Rings when there is something new to take, or why nothing more comes. */
  readonly bell: Bell;
  /** Returns what waits, in order. */
  take(): Iterable<Event>;
  /** Returns why nothing more comes, once everything was taken; undefined as long as something may. */
  failure?(): Error | undefined;
  /** Everything was taken, and more is wanted. */
  resume?(): void;
  close(): void;
}

/**
 * Iterates over what a source brings, at the pace of the consumer. Throws why it has ended, and the reason of `signal` when that
 * fires and the client is to be told. `heartbeat` comes after each silence of so long; 0 means never.
 */
export async function* streamed<Event>(
  source: Source<Event>,
  signal: AbortSignal,
  heartbeatMs = 0,
  heartbeat?: Event,
): AsyncGenerator<Event, void> {
  const { bell } = source;
  let isOpen = true;
  using _ = releaseOnAbort(signal, () => {
    if (isOpen) source.close();
    isOpen = false;
    bell.ring();
  });
  while (!signal.aborted) {
    let hasTaken = false;
    for (const event of source.take()) {
      if (signal.aborted) break;
      yield event;
      hasTaken = true;
    }
    if (hasTaken || signal.aborted) continue;
    const failure = source.failure?.();
    if (failure !== undefined) throw failure;
    source.resume?.();
    if ((await bell.heard(heartbeatMs)) === "silent" && heartbeat !== undefined) yield heartbeat;
  }
  throwReason(signal);
}
