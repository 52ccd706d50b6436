// A provider's API on loopback. It refuses what the API refuses, streams the reply that the test gives, and logs each request.
import type { LanguageModel } from "ai";

export type Block =
  | { readonly type: "reasoning" | "text"; readonly text: string }
  | { readonly type: "call"; readonly tool: string; readonly input: string };

export interface Tokens {
  /** Includes `cached`. */
  readonly input: number;
  readonly cached: number;
  readonly output: number;
}

export interface Reply {
  readonly blocks: readonly Block[];
  readonly finish: "stop" | "length" | "filtered";
  readonly tokens: Tokens;
  /** Ends the reply early. `at` is the share of its events that are sent, from 0 to less than 1. */
  readonly cut?:
    | { readonly by: "overload" }
    | { readonly by: "error"; readonly at: number }
    | { readonly by: "hold"; readonly at: number; readonly onHeld: () => void };
}

/** What differs between providers. */
export interface Api<Body> {
  model(settings: { baseURL: string; apiKey: string; fetch: typeof fetch }): LanguageModel;
  /** Yields the API's complaints about a request. */
  faultsOf(body: Body): Iterable<string>;
  /** Returns the user's texts, and the media type of each file. */
  questionsOf(body: Body): string[];
  /** `onComplete` is called if all events are sent. */
  stream(reply: Reply, body: Body): { readonly events: object[]; readonly onComplete?: () => void };
  /** Returns the body of a response with this status, or without one an event. */
  error(message: string, status?: number): object;
}

export interface LoggedCall {
  readonly questions: readonly string[];
  readonly refusal?: string;
  readonly reply?: Reply;
  /** False while a held reply waits for its client to leave. */
  hasEnded: boolean;
}

export interface StandIn extends AsyncDisposable {
  readonly url: string;
  readonly model: LanguageModel;
}

const heldMark = ": held\n\n";

export function startStandIn<Body>(api: Api<Body>, nextReply: () => Reply, log: LoggedCall[]): StandIn {
  let onHeld = (): void => {};
  const server = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    idleTimeout: 0,
    async fetch(request) {
      const body = (await request.json()) as Body;
      const questions = api.questionsOf(body);
      const [refusal] = api.faultsOf(body);
      if (refusal !== undefined) {
        log.push({ questions, refusal, hasEnded: true });
        return Response.json(api.error(refusal, 400), { status: 400 });
      }
      const reply = nextReply();
      const { cut } = reply;
      const call: LoggedCall = { questions, reply, hasEnded: cut?.by !== "hold" };
      log.push(call);
      if (cut?.by === "overload") return Response.json(api.error("Overloaded", 503), { status: 503 });
      const { events, onComplete } = api.stream(reply, body);
      const sent = events.slice(0, Math.floor((cut?.at ?? 1) * events.length));
      if (cut === undefined) onComplete?.();
      if (cut?.by === "error") sent.push(api.error("The server had an error"));
      const text = `: open\n\n${sent.map(serverEventOf).join("")}`;
      const headers = { "content-type": "text/event-stream" };
      if (cut?.by !== "hold") return new Response(text, { headers });
      request.signal.addEventListener("abort", () => (call.hasEnded = true));
      const held = new ReadableStream<string>({ start: (stream) => stream.enqueue(text + heldMark) });
      onHeld = cut.onHeld;
      return new Response(held, { headers });
    },
  });
  const url = server.url.origin;
  const model = api.model({ baseURL: url, apiKey: "none", fetch: fetchUntilHeld(() => onHeld()) });
  return { url, model, [Symbol.asyncDispose]: () => server.stop(true) };
}

/** A reply counts as held only when its client has read all that was sent, so a stop falls after a known event. */
function fetchUntilHeld(onHeld: () => void): typeof fetch {
  const watching = async (...request: Parameters<typeof fetch>): Promise<Response> => {
    const response = await fetch(...request);
    let read = "";
    const watch = new TransformStream<Uint8Array, Uint8Array>({
      transform(bytes, stream) {
        stream.enqueue(bytes);
        read += Buffer.from(bytes).toString("latin1");
        if (read.endsWith(heldMark)) setImmediate(onHeld);
      },
    });
    return new Response(response.body?.pipeThrough(watch), response);
  };
  return watching as typeof fetch;
}

function serverEventOf(event: object): string {
  return `${"type" in event ? `event: ${String(event.type)}\n` : ""}data: ${JSON.stringify(event)}\n\n`;
}

/** Splits a text into deltas. The first is its leading white space, if it has any. */
export function deltasOf(text: string): string[] {
  return text.match(/^\s+|.{1,12}/gs) ?? [];
}

export function newId(prefix: string): string {
  return prefix + crypto.randomUUID().replaceAll("-", "");
}

export function isRecord(value: unknown): boolean {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
