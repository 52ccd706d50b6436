import { limits } from "../../core/limits.ts";
import type { Endpoint } from "./endpoint.ts";
import type { StreamId } from "./machine.ts";
import type { NodeContext } from "./node-context.ts";
import type { Refusal, StreamMessage } from "./wire/messages.ts";
import { StreamDecoder, wrapStream } from "./wire/stream-codec.ts";

/** How a stream that this node opened has ended. */
export type StreamOutcome =
  | { readonly kind: "message"; readonly message: StreamMessage }
  | { readonly kind: "refused"; readonly refusal: Refusal }
  /** No answer came; why, if it is known. */
  | { readonly kind: "ended"; readonly error: string | undefined };

interface Session {
  readonly decoder: StreamDecoder;
  readonly peer: Endpoint;
  /** Undefined for streams of others. */
  readonly report: ((outcome: StreamOutcome) => void) | undefined;
}

/** Streams that are open: each brings one message, and at most one goes back. */
export class Streams {
  readonly #node: NodeContext;
  readonly #sessions = new Map<StreamId, Session>();

  constructor(node: NodeContext) {
    this.#node = node;
  }

  /** Connects, sends a message, and calls `report` once with what comes back. */
  open(
    to: Endpoint,
    body: Uint8Array,
    timeoutMs: number,
    report: (outcome: StreamOutcome) => void,
  ): StreamId {
    const { codec, outbox } = this.#node;
    const stream = outbox.openStream(to, wrapStream(codec, body, "dialler"), timeoutMs);
    this.#sessions.set(stream, { decoder: new StreamDecoder(codec, "dialler"), peer: to, report });
    return stream;
  }

  /** Connects and sends a message that has no answer. */
  post(to: Endpoint, body: Uint8Array, timeoutMs: number): void {
    const { codec, outbox } = this.#node;
    outbox.closeStream(outbox.openStream(to, wrapStream(codec, body, "dialler"), timeoutMs));
  }

  /** Sends the answer to a stream of somebody else, and closes it. */
  reply(stream: StreamId, body: Uint8Array): void {
    const { codec, outbox } = this.#node;
    outbox.push({ kind: "write-stream", stream, bytes: wrapStream(codec, body, "acceptor") });
    outbox.closeStream(stream);
  }

  /** Wants nothing more of a stream. */
  close(stream: StreamId): void {
    this.#sessions.delete(stream);
    this.#node.outbox.closeStream(stream);
  }

  opened(stream: StreamId, from: Endpoint): void {
    if (this.#sessions.size >= 2 * limits.gossipStreamsMax) {
      this.#node.outbox.closeStream(stream);
      return;
    }
    const decoder = new StreamDecoder(this.#node.codec, "acceptor");
    this.#sessions.set(stream, { decoder, peer: from, report: undefined });
  }

  data(stream: StreamId, bytes: Uint8Array): void {
    const session = this.#sessions.get(stream);
    if (session === undefined) return;
    const progress = session.decoder.push(bytes);
    if (progress.kind === "more") return;
    this.#sessions.delete(stream);
    if (progress.kind === "refused") this.#node.refuse(session.peer, progress.refusal);
    if (session.report !== undefined) {
      this.#node.outbox.closeStream(stream);
      session.report(progress);
    } else if (progress.kind === "message") this.#answer(stream, progress.message);
    else this.#node.outbox.closeStream(stream);
  }

  ended(stream: StreamId, error: string | undefined): void {
    const session = this.#sessions.get(stream);
    if (session === undefined) return;
    this.#sessions.delete(stream);
    session.report?.({ kind: "ended", error });
  }

  /** Takes the message on a stream that another node opened. */
  #answer(stream: StreamId, message: StreamMessage): void {
    const { exchanges, prober, outbox } = this.#node;
    if (message.kind === "push-pull") return exchanges.answer(stream, message);
    if (message.kind === "ping") return prober.streamPing(stream, message);
    if (message.kind === "user") outbox.push({ kind: "user-message", bytes: message.bytes, reliable: true });
    outbox.closeStream(stream);
  }
}
