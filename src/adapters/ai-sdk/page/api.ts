/**
 * The page's requests to the routes of `chats.handle`.
 *
 * @module
 */

import { pause } from "../../../client/pause.ts";
import { backoffMs } from "../../../core/backoff.ts";

type Resolvable<Value> = Value | (() => Value | PromiseLike<Value>);
type HeaderList = Headers | Record<string, string>;

export interface ChatClientOptions {
  /** The address of the routes: "/api/chat" unless given. */
  readonly api?: string;
  readonly headers?: Resolvable<HeaderList>;
  readonly credentials?: "omit" | "same-origin" | "include";
  /** Further fields of each request for an answer, such as the chosen model. */
  readonly body?: Resolvable<object>;
  readonly fetch?: (url: string, init: RequestInit) => Promise<Response>;
}

/** The application's server refused a request, or did not answer. */
export class ChatRequestError extends Error {
  override readonly name = "ChatRequestError";
  /** Undefined if no response arrived. */
  readonly statusCode: number | undefined;

  constructor(message: string, statusCode?: number, options?: { cause: unknown }) {
    super(message, options);
    this.statusCode = statusCode;
  }
}

export interface CallOptions {
  readonly body?: object;
  readonly headers?: HeaderList | undefined;
  readonly signal?: AbortSignal;
}

export class ChatApi {
  readonly address: string;
  readonly #options: ChatClientOptions;

  constructor(options: ChatClientOptions) {
    this.address = (options.api ?? "/api/chat").replace(/\/$/, "");
    this.#options = options;
  }

  async fields(): Promise<object | undefined> {
    return await resolved(this.#options.body);
  }

  /** Throws ChatRequestError unless the response is a success. */
  async call(method: string, path: string, { body, headers, signal }: CallOptions = {}): Promise<Response> {
    const { fetch = globalThis.fetch, credentials = "same-origin" } = this.#options;
    const allHeaders = new Headers(await resolved(this.#options.headers));
    new Headers(headers).forEach((value, name) => allHeaders.set(name, value));
    if (body !== undefined) allHeaders.set("content-type", "application/json");
    const init = { method, headers: allHeaders, credentials, signal: signal ?? null };
    const response = await fetch(
      this.address + path,
      body ? { ...init, body: JSON.stringify(body) } : init,
    ).catch(unreachable);
    if (response.ok) return response;
    const text = await response.text().catch(() => "");
    throw new ChatRequestError(
      text || `The server answered with status ${response.status}.`,
      response.status,
    );
  }

  async read<Value>(path: string): Promise<Value> {
    return JSON.parse(await (await this.call("GET", path)).text().catch(unreachable)) as Value;
  }
}

export function pathOf(id: string, action?: string): string {
  // An address cannot hold these, even encoded.
  if (typeof id !== "string" || /^\.{0,2}$/.test(id))
    throw new TypeError(`id is ${JSON.stringify(id)}: give the chat's id, such as crypto.randomUUID()`);
  return `/${encodeURIComponent(id)}${action === undefined ? "" : `/${action}`}`;
}

export function unreachable(cause: unknown): never {
  throw new ChatRequestError("The server cannot be reached.", undefined, { cause });
}

export function isOutage(error: unknown): boolean {
  return error instanceof ChatRequestError && [undefined, 502, 503, 504].includes(error.statusCode);
}

/** Waits before the next attempt, or until the signal is aborted. */
export async function backOff(failures: number, signal: AbortSignal): Promise<void> {
  await pause(backoffMs({ firstMs: 250, maxMs: 3000 }, failures, Math.random), signal).catch(() => {});
}

/** Repeats an attempt until the outage ends or the signal is aborted. */
export async function throughOutage<Result>(
  attempt: (isRepeat: boolean) => Promise<Result>,
  signal: AbortSignal,
  onOutage: () => void,
): Promise<Result> {
  for (let failures = 0; ; await backOff(++failures, signal)) {
    signal.throwIfAborted();
    try {
      return await attempt(failures > 0);
    } catch (error) {
      if (!isOutage(error)) throw error;
      onOutage();
    }
  }
}

async function resolved<Value extends object>(
  value: Resolvable<Value> | undefined,
): Promise<Value | undefined> {
  return typeof value === "function" ? await value() : value;
}
