import { type DescMethod, fromBinary, type Message } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import { asError } from "../core/errors.ts";
import { FollowContextsResponseSchema } from "../gen/converge/ledger/v1/ledger_pb.ts";
import { type AddressRotation, isAway } from "./addresses.ts";
import { parseFollowPage } from "./follow-page.ts";
import type { Post, Receiver, ResponseHead } from "./node-http.ts";
import { responseError } from "./response-error.ts";
import { joinBytes } from "./split-value.ts";
import type { UnaryCall } from "./unary-call.ts";
import { unreachable } from "./unreachable.ts";

export const streamType = "application/connect+proto";
/** Of a decompressed answer. The server's largest has 64 MiB. */
const answerBytesMax = 256 * 2 ** 20;

/** A request of the Connect protocol. */
export interface Outgoing extends Pick<UnaryCall, "body" | "token" | "timeoutMs"> {
  readonly method: DescMethod;
}

interface AnswerReceiver {
  chunk(bytes: Uint8Array, head: ResponseHead): ReturnType<Receiver["chunk"]>;
  end(head: ResponseHead): void;
  fail(error: unknown): void;
}

/** Sends requests of the Connect protocol to the address that answered last. */
export class CallSender {
  readonly #post: Post;
  readonly #addresses: AddressRotation;

  constructor(post: Post, addresses: AddressRotation) {
    this.#post = post;
    this.#addresses = addresses;
  }

  /** Sends a call in a request of its own. */
  send(call: UnaryCall): void {
    const chunks: Uint8Array[] = [];
    let length = 0;
    const cancel = this.request(call, {
      chunk(bytes) {
        if ((length += bytes.length) <= answerBytesMax) return void chunks.push(bytes);
        cancel();
        const text = `the answer has over ${answerBytesMax} bytes, more than a ledger sends; check the address, and any proxy on the way`;
        call.fail(new ConnectError(text, Code.ResourceExhausted));
      },
      end: (head) => settle(call, head, (chunks.length === 1 ? chunks[0] : undefined) ?? joinBytes(chunks)),
      fail: (error) => call.fail(error),
    });
    call.onAbandoned = cancel;
  }

  /** Returns a function that cancels the request. Never throws. */
  request({ method, body, token, timeoutMs }: Outgoing, receiver: AnswerReceiver): () => void {
    const type = method.methodKind === "unary" ? "application/proto" : streamType;
    const headers = ["content-type", type, "connect-protocol-version", "1"];
    if (token !== "") headers.push("authorization", `Bearer ${token}`);
    if (timeoutMs !== undefined) headers.push("connect-timeout-ms", String(timeoutMs));
    const addresses = this.#addresses;
    const address = addresses.current;
    let head: ResponseHead | undefined;
    const fail = (error: unknown): void => {
      if (head !== undefined) return receiver.fail(error);
      addresses.leave(address);
      receiver.fail(unreachable(address, error));
    };
    try {
      return this.#post(
        { url: `${address}/${method.parent.typeName}/${method.name}`, headers, body },
        {
          head(received) {
            head = received;
            if (isAway(head.status)) addresses.leave(address);
          },
          chunk: (bytes) => head && receiver.chunk(bytes, head),
          end: () => head && receiver.end(head),
          fail,
        },
      );
    } catch (error) {
      fail(error);
      return () => {};
    }
  }
}

function settle(call: UnaryCall, head: ResponseHead, body: Uint8Array): void {
  try {
    const error = responseError(head, body);
    if (error === undefined) call.answer(parseAnswer(call.method, body), head);
    else call.fail(error);
  } catch (error) {
    call.fail(error);
  }
}

export function parseAnswer({ output }: DescMethod, bytes: Uint8Array): Message {
  try {
    return output === FollowContextsResponseSchema ? parseFollowPage(bytes) : fromBinary(output, bytes);
  } catch (error) {
    throw new ConnectError(`parse binary: ${asError(error).message}`, Code.Internal);
  }
}
