// The routes of one user's store, with a model whose events the test writes.
import type { UIMessageChunk } from "ai";
import { type ChatStoreOptions, createChatStore } from "../../../../src/adapters/ai-sdk/index.ts";
import type { HandleOptions } from "../../../../src/adapters/ai-sdk/routes/handle.ts";
import { until } from "../../../support/until.ts";

export interface ModelCall {
  readonly signal: AbortSignal;
  readonly fields: object;
  write(...events: UIMessageChunk[]): void;
  say(delta: string): void;
  finish(): void;
}

export class Application {
  readonly calls: ModelCall[] = [];
  readonly errors: unknown[] = [];
  readonly chats: ReturnType<typeof createChatStore>;
  readonly #options: HandleOptions;

  constructor(store: object, options: HandleOptions = {}) {
    const onError = (error: unknown): void => void this.errors.push(error);
    this.chats = createChatStore({
      userId: crypto.randomUUID(),
      flushMs: 10,
      onError,
      ...store,
    } as ChatStoreOptions);
    this.#options = options;
  }

  readonly fetch = (url: string, init?: RequestInit): Promise<Response> =>
    this.chats.handle(
      new Request(new URL(url, "http://localhost").href, init),
      (_, signal, fields) => this.#generate(signal, fields),
      this.#options,
    );

  post(path: string, body: unknown): Promise<Response> {
    const headers = { "content-type": "application/json" };
    return this.fetch(`/api/chat${path}`, { method: "POST", headers, body: JSON.stringify(body) });
  }

  /** Waits for the model's call with this index. */
  call(index: number): Promise<ModelCall> {
    return until(`call ${index} of the model`, () => this.calls[index]);
  }

  #generate(signal: AbortSignal, fields: object): ReadableStream<UIMessageChunk> {
    return new ReadableStream({
      start: (stream) => {
        const write = (...events: UIMessageChunk[]): void => events.forEach((event) => stream.enqueue(event));
        write({ type: "start" }, { type: "start-step" }, { type: "text-start", id: "text" });
        this.calls.push({
          signal,
          fields,
          write,
          say: (delta) => write({ type: "text-delta", id: "text", delta }),
          finish() {
            write({ type: "text-end", id: "text" }, { type: "finish-step" }, { type: "finish" });
            stream.close();
          },
        });
      },
    });
  }
}

export function textsOf(messages: readonly { readonly parts: readonly object[] }[]): string[] {
  return messages.map(({ parts }) => parts.map((part) => ("text" in part ? part.text : "")).join(""));
}

export function messageOf(id: string, text: string, role: "user" | "assistant" = "user") {
  return { id, role, parts: [{ type: "text" as const, text }] };
}
