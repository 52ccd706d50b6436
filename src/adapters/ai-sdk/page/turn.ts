/**
 * What one tab has asked in one chat. It outlives a reload, and other tabs never see it, so only the asking tab runs a page's tool.
 *
 * @module
 */

import type { PageMessage } from "./sdk.ts";

export interface ChatRequest {
  readonly body: {
    readonly id: string;
    readonly messages: readonly PageMessage[];
    readonly trigger: string;
    readonly messageId?: string | undefined;
    readonly parentId?: string | null | undefined;
  };
  /** The id of the stored answer that an edit or a regeneration replaces. */
  readonly replaces?: string | undefined;
}

export interface OwnAnswer {
  readonly id: string;
  /** The ids of the tool calls that this tab's request brought. Absent until the tab has seen the request's end. */
  readonly calls?: readonly string[];
}

interface Kept {
  readonly unsent?: readonly ChatRequest[];
  readonly answer?: OwnAnswer | undefined;
}

interface Browser extends Partial<EventTarget> {
  readonly document?: EventTarget & { readonly visibilityState: string };
  readonly sessionStorage: {
    getItem(key: string): string | null;
    setItem(key: string, value: string): void;
    removeItem(key: string): void;
  };
}

export const browser = globalThis as unknown as Browser;

export function isHidden(): boolean {
  return browser.document?.visibilityState === "hidden";
}

export class Turn {
  /** The ids of the tool calls that `onToolCall` has received since the last request. */
  readonly startedCalls = new Set<string>();
  /** Of the requests and stops that are under way. */
  readonly running = new Set<AbortController>();
  readonly #key: string;
  readonly #unsent: Set<ChatRequest>;
  #restored: readonly ChatRequest[];
  #answer: OwnAnswer | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(address: string) {
    this.#key = `converge-ledger ${address}`;
    const { unsent = [], answer } = read(this.#key);
    this.#unsent = new Set(unsent);
    this.#restored = unsent;
    this.#answer = answer;
    this.#keep();
  }

  get answer(): OwnAnswer | undefined {
    return this.#answer;
  }

  set answer(answer: OwnAnswer | undefined) {
    this.#answer = answer;
    this.#keep();
  }

  /** Returns, once, the requests that the server had not accepted before the reload. */
  takeRestored(): readonly ChatRequest[] {
    const restored = this.#restored;
    this.#restored = [];
    return restored;
  }

  markUnsent(request: ChatRequest): void {
    this.#unsent.add(request);
    this.#keep();
  }

  markSettled(request: ChatRequest): void {
    this.#unsent.delete(request);
    this.#keep();
  }

  /** A stop must not overtake its question, and the next question must not overtake the stop. */
  inOrder<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.#last.then(task);
    this.#last = result.catch(() => {});
    return result;
  }

  /** Gives up all requests that are under way. */
  abandon(): void {
    for (const controller of this.running) controller.abort();
    this.#unsent.clear();
    this.#restored = [];
    this.answer = undefined;
  }

  /** A duplicated tab gets a copy of the session's storage, so the turn is there only while the page is hidden or gone. */
  readonly #keep = (event?: Event): void => {
    if (browser.document === undefined) return;
    const isEmpty = this.#unsent.size === 0 && this.#answer === undefined;
    const listen = isEmpty ? "removeEventListener" : "addEventListener";
    browser[listen]?.("pagehide", this.#keep);
    browser.document[listen]("visibilitychange", this.#keep);
    const isAway = isHidden() || event?.type === "pagehide";
    write(this.#key, isAway && !isEmpty ? { unsent: [...this.#unsent], answer: this.#answer } : undefined);
  };
}

function read(key: string): Kept {
  try {
    return browser.document ? (JSON.parse(browser.sessionStorage.getItem(key) ?? "{}") as Kept) : {};
  } catch {
    return {};
  }
}

function write(key: string, kept: Kept | undefined): void {
  try {
    browser.sessionStorage.removeItem(key);
    if (kept !== undefined) browser.sessionStorage.setItem(key, JSON.stringify(kept));
  } catch {
    // The storage is forbidden or full. The turn then lasts as long as the page.
  }
}
