/**
 * A message is parsed once, where it is checked. Connect is given an empty one in its place, which costs it nothing, and the
 * interceptor here puts the message back before anybody looks at it.
 *
 * @module
 */

import type { Message } from "@bufbuild/protobuf";
import {
  ConnectError,
  type ContextValues,
  createContextKey,
  createContextValues,
  type Interceptor,
} from "@connectrpc/connect";
import type { Log } from "../../../core/log.ts";
import { throttle } from "../../../core/throttle.ts";

/** The messages of one call that Connect has not asked for yet. */
export class ParsedMessages {
  readonly #messages: Message[] = [];
  readonly #ignored = new Set<string>();

  /** Takes the next message, and the names in it that were ignored. */
  add(message: Message, ignored: readonly string[]): void {
    this.#messages.push(message);
    for (const name of ignored) if (this.#ignored.size < ignoredMax) this.#ignored.add(name);
  }

  take(): Message {
    const message = this.#messages.shift();
    if (message === undefined) throw new Error("every message was parsed before it is asked for");
    return message;
  }

  /** The names that were ignored so far, as a value of the Warning header; undefined if none was. */
  get warning(): string | undefined {
    if (this.#ignored.size === 0) return undefined;
    const names = [...this.#ignored].map(
      (name) => `'${name.slice(0, nameMax).replace(/[^ -~]|["\\]/g, "?")}'`,
    );
    return `299 - "ignored, because the message has no such field or value: ${names.join(", ")}"`;
  }
}

/** How often the log says the same. */
const logMs = 60_000;
const ignoredMax = 8;
const nameMax = 64;
const key = createContextKey<ParsedMessages | undefined>(undefined);

/** Returns what a request carries its messages to the interceptor in. */
export function carrying(messages: ParsedMessages): ContextValues {
  return createContextValues().set(key, messages);
}

/**
 * Returns the interceptor that puts the messages back. Who sends names that are ignored is told in the answer's
 * [Warning header](https://www.rfc-editor.org/rfc/rfc7234#section-5.5); the log says it once a minute for each method, without the
 * names.
 */
export function withParsedMessages(log: Pick<Log, "warn">): Interceptor {
  const isDue = throttle(logMs);
  return (next) => async (request) => {
    const messages = request.contextValues.get(key);
    if (messages === undefined) return await next(request);
    const warn = (header: Headers): void => {
      const { warning } = messages;
      if (warning === undefined) return;
      header.set("warning", warning);
      const method = `${request.service.typeName}/${request.method.name}`;
      if (!isDue(performance.now(), method)) return;
      log.warn("a client sends JSON with names that the method does not have; they are ignored", { method });
    };
    try {
      const answer = await next(
        request.stream
          ? { ...request, message: putBack(request.message, messages, () => warn(new Headers())) }
          : { ...request, message: messages.take() },
      );
      warn(answer.header);
      return answer;
    } catch (error) {
      if (!(error instanceof ConnectError) || messages.warning === undefined) throw error;
      // The error may be that of other calls too.
      const { rawMessage, code, metadata, details, cause } = error;
      const own = new ConnectError(rawMessage, code, metadata, undefined, cause);
      own.details = details;
      warn(own.metadata);
      throw own;
    }
  };
}

/** A stream may have its answer's headers long before its last message, so the log is told at the `end`. */
async function* putBack(
  empty: AsyncIterable<Message>,
  messages: ParsedMessages,
  end: () => void,
): AsyncGenerator<Message> {
  try {
    for await (const _ of empty) yield messages.take();
  } finally {
    end();
  }
}
