/**
 * The text form of gRPC-Web: its frames in base64, in both directions. Google's client sends it unless told otherwise, and
 * can read streams in no other form.
 * [gRPC-Web](https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-WEB.md)
 *
 * @module
 */

import { refused } from "../../core/reasons.ts";
import type { UniversalHandlerFn } from "@connectrpc/connect/protocol";
import { toConnectError } from "./connect-error.ts";
import { isStream } from "./incoming/checked-body.ts";

const textType = /^application\/grpc-web-text(?:\+proto)?(?:;|$)/i;
const binaryType = "application/grpc-web+proto";
const answeredType = "application/grpc-web-text+proto";

/** Returns a handler that understands the text form too. */
export function withWebText(handler: UniversalHandlerFn): UniversalHandlerFn {
  return async (request) => {
    if (!textType.test(request.header.get("content-type") ?? "")) return handler(request);
    const header = new Headers(request.header);
    header.set("content-type", binaryType);
    header.delete("content-length");
    const { body } = request;
    const answer = await handler({ ...request, header, body: isStream(body) ? decoded(body) : body });
    const answerHeader = new Headers(answer.header);
    if (answerHeader.get("content-type")?.startsWith("application/grpc-web") === true)
      answerHeader.set("content-type", answeredType);
    return {
      ...answer,
      header: answerHeader,
      ...(answer.body === undefined ? {} : { body: encoded(answer.body) }),
    };
  };
}

/** Each piece is encoded by itself, so that a client can read it when it comes; they may end with padding. */
async function* encoded(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const piece of body) yield Buffer.from(Buffer.from(piece).toString("base64"));
}

/** Decodes base64 that may be padded wherever a client flushed it. Throws INVALID_ARGUMENT. */
async function* decoded(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let rest = "";
  for await (const piece of body) {
    const text = rest + Buffer.from(piece).toString("latin1");
    const whole = text.length - (text.length % 4);
    rest = text.slice(whole);
    if (whole > 0) yield bytesOf(text.slice(0, whole));
  }
  if (rest !== "") yield bytesOf(rest);
}

function bytesOf(text: string): Uint8Array {
  const runs = text.match(/[A-Za-z0-9+/]+={0,2}/g) ?? [];
  const isWhole = runs.every(
    (run, index) => run.length % 4 === 0 || (index === runs.length - 1 && !run.endsWith("=")),
  );
  if (!isWhole || runs.join("").length !== text.length || text.length % 4 === 1)
    throw toConnectError(
      refused("MESSAGE_MALFORMED", "the body is not base64, as application/grpc-web-text must be", {
        remedy: "encode the frames, or send them as application/grpc-web+proto",
      }),
    );
  return Buffer.concat(runs.map((run) => Buffer.from(run, "base64")));
}
