import { within } from "../support/until.ts";

/** One call of the model. */
export interface ModelCall {
  say(text: string): void;
  end(): void;
  /** Resolves when the application has closed the connection. */
  readonly cancelled: Promise<void>;
}

export interface StandInModel extends AsyncDisposable {
  readonly url: string;
  /** Waits until the model is asked this question. */
  asked(question: string): Promise<ModelCall>;
}

/** Starts a server that answers `/QUESTION` with the text that the test gives it. */
export function startModel(): StandInModel {
  const calls = new Map<string, PromiseWithResolvers<ModelCall>>();
  const callOf = (question: string): PromiseWithResolvers<ModelCall> =>
    calls.getOrInsertComputed(question, () => Promise.withResolvers());
  const server = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    idleTimeout: 0,
    fetch(request) {
      const { promise: cancelled, resolve } = Promise.withResolvers<void>();
      request.signal.addEventListener("abort", () => resolve());
      const start = (body: ReadableStreamDefaultController<string>): void =>
        callOf(new URL(request.url).pathname.slice(1)).resolve({
          say: (text) => {
            // The caller may have been stopped already.
            if (!request.signal.aborted) body.enqueue(text);
          },
          end: () => body.close(),
          cancelled,
        });
      return new Response(new ReadableStream({ start }));
    },
  });
  return {
    url: server.url.origin,
    asked: async (question) => await within(`the model is asked "${question}"`, callOf(question).promise),
    [Symbol.asyncDispose]: () => server.stop(true),
  };
}
