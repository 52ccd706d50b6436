import type { LedgerApi } from "../../src/record/ledger/ledger-api.ts";
import type { FollowEvent, FollowRequest } from "../../src/record/ledger/order/follow-port.ts";

/** Reads `LedgerApi.follow` event by event. */
export class OrderReader implements Disposable {
  /** Every event that was read, heartbeats included. */
  readonly events: FollowEvent[] = [];
  readonly #over = new AbortController();
  readonly #pages: AsyncGenerator<readonly FollowEvent[], void>;
  readonly #unread: FollowEvent[] = [];

  constructor(ledger: Pick<LedgerApi, "follow">, request: Partial<FollowRequest> = {}) {
    const whole = { prefix: "", key: "", after: "", afterField: "after", heartbeatMs: 0, ...request };
    this.#pages = ledger.follow(whole, this.#over.signal);
  }

  get cursor(): string {
    return this.events.at(-1)?.cursor ?? "";
  }

  async next(): Promise<FollowEvent> {
    for (;;) {
      const event = this.#unread.shift();
      if (event !== undefined) {
        this.events.push(event);
        return event;
      }
      const { value } = await this.#pages.next();
      if (value === undefined) throw new Error("the stream has ended");
      this.#unread.push(...value);
    }
  }

  /** Returns the events before the one with this text, as texts and without heartbeats. */
  async until(last = "caughtUp"): Promise<string[]> {
    const texts: string[] = [];
    for (let text = eventText(await this.next()); text !== last; text = eventText(await this.next()))
      if (text !== "heartbeat") texts.push(text);
    return texts;
  }

  [Symbol.dispose](): void {
    this.#over.abort();
  }
}

/** Returns the events of one call until it is caught up, and its cursor there. */
export async function caughtUp(
  ledger: Pick<LedgerApi, "follow">,
  request: Partial<FollowRequest> = {},
): Promise<{ readonly texts: string[]; readonly cursor: string; readonly events: readonly FollowEvent[] }> {
  using reader = new OrderReader(ledger, request);
  return { texts: await reader.until(), cursor: reader.cursor, events: reader.events };
}

export function eventText({ news }: FollowEvent): string {
  switch (news.kind) {
    case "entry":
      return `${news.contextId}:${news.entry.sequence}`;
    case "reset":
      return `reset ${news.contextId}:${news.sequence}`;
    case "failure":
      return `${news.error.facts.reason} ${news.contextId}:${news.after}-${news.through}`;
    case "erased":
      return `erased ${news.contextId}:${news.after}-${news.through}`;
    case "replay":
      return news.reason;
    case "caughtUp":
    case "heartbeat":
      return news.kind;
  }
}
