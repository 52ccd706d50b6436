import type { Message } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import { endStreamFromJson, validateResponse } from "@connectrpc/connect/protocol-connect";
import { type CallSender, type Outgoing, parseAnswer } from "./call-sender.ts";
import { EnvelopeReader } from "./envelope-reader.ts";
import { explained } from "./foreign-answer.ts";
import type { ResponseHead } from "./node-http.ts";
import { headersOf } from "./response-error.ts";

/** The connection is not read while so many chunks wait for the caller. */
const chunksMax = 16;

/** Opens one connection of a watch. Fails as the transport of Connect does. */
export async function watchCall(sender: CallSender, request: Outgoing, signal: AbortSignal): Promise<object> {
  const chunks: Uint8Array[] = [];
  let header: Headers | undefined;
  let failure: ConnectError | undefined;
  let wake: (() => void) | undefined;
  let resume: (() => void) | undefined;
  let cancel = (): void => {};
  const close = (): void => {
    signal.removeEventListener("abort", close);
    cancel();
    wake?.();
  };
  const fail = (error: unknown): void => {
    failure ??= ConnectError.from(error);
    close();
  };
  const chunk = (bytes: Uint8Array, head: ResponseHead): Promise<void> | undefined => {
    try {
      if (header === undefined)
        validateResponse("server_streaming", true, head.status, (header = headersOf(head)));
      if (failure === undefined) chunks.push(bytes);
      wake?.();
    } catch (error) {
      fail(explained(error));
    }
    return chunks.length === chunksMax ? new Promise((resolve) => (resume = resolve)) : undefined;
  };
  const end = (head: ResponseHead): void => {
    void chunk(new Uint8Array(0), head);
    fail("missing EndStreamResponse");
  };
  const checkSignal = (): void => {
    if (signal.aborted) throw ConnectError.from(signal.reason, Code.Canceled);
  };
  const nextChunk = async (): Promise<Uint8Array> => {
    for (;;) {
      checkSignal();
      const bytes = chunks.shift();
      if (bytes !== undefined) return bytes;
      if (failure !== undefined) throw failure;
      resume?.();
      await new Promise<void>((resolve) => (wake = resolve));
    }
  };
  async function* messages(first: Uint8Array): AsyncGenerator<Message, void> {
    const envelopes = new EnvelopeReader();
    for (let bytes = first; ; bytes = await nextChunk()) {
      for (const message of envelopes.read(bytes)) {
        yield parseAnswer(request.method, message);
        checkSignal();
      }
      if (envelopes.last !== undefined) break;
    }
    const { error } = endStreamFromJson(envelopes.last);
    if (error === undefined) return;
    header?.forEach((value, name) => error.metadata.append(name, value));
    throw error;
  }
  checkSignal();
  signal.addEventListener("abort", close);
  cancel = sender.request(request, { chunk, end, fail });
  const message = messages(await nextChunk());
  return {
    stream: true,
    method: request.method,
    service: request.method.parent,
    header,
    trailer: new Headers(),
    message,
  };
}
