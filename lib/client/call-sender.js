import { fromBinary } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import { asError } from "../core/errors.js";
import { FollowContextsResponseSchema } from "../gen/converge/ledger/v1/ledger_pb.js";
import { isAway } from "./addresses.js";
import { parseFollowPage } from "./follow-page.js";
import { responseError } from "./response-error.js";
import { joinBytes } from "./split-value.js";
import { unreachable } from "./unreachable.js";
export const streamType = "application/connect+proto";
const answerBytesMax = 256 * 2 ** 20;
export class CallSender {
    #post;
    #addresses;
    constructor(post, addresses) {
        this.#post = post;
        this.#addresses = addresses;
    }
    send(call) {
        const chunks = [];
        let length = 0;
        const cancel = this.request(call, {
            chunk(bytes) {
                if ((length += bytes.length) <= answerBytesMax)
                    return void chunks.push(bytes);
                cancel();
                const text = `the answer has over ${answerBytesMax} bytes, more than a ledger sends; check the address, and any proxy on the way`;
                call.fail(new ConnectError(text, Code.ResourceExhausted));
            },
            end: (head) => settle(call, head, (chunks.length === 1 ? chunks[0] : undefined) ?? joinBytes(chunks)),
            fail: (error) => call.fail(error),
        });
        call.onAbandoned = cancel;
    }
    request({ method, body, token, timeoutMs }, receiver) {
        const type = method.methodKind === "unary" ? "application/proto" : streamType;
        const headers = ["content-type", type, "connect-protocol-version", "1"];
        if (token !== "")
            headers.push("authorization", `Bearer ${token}`);
        if (timeoutMs !== undefined)
            headers.push("connect-timeout-ms", String(timeoutMs));
        const addresses = this.#addresses;
        const address = addresses.current;
        let head;
        const fail = (error) => {
            if (head !== undefined)
                return receiver.fail(error);
            addresses.leave(address);
            receiver.fail(unreachable(address, error));
        };
        try {
            return this.#post({ url: `${address}/${method.parent.typeName}/${method.name}`, headers, body }, {
                head(received) {
                    head = received;
                    if (isAway(head.status))
                        addresses.leave(address);
                },
                chunk: (bytes) => head && receiver.chunk(bytes, head),
                end: () => head && receiver.end(head),
                fail,
            });
        }
        catch (error) {
            fail(error);
            return () => { };
        }
    }
}
function settle(call, head, body) {
    try {
        const error = responseError(head, body);
        if (error === undefined)
            call.answer(parseAnswer(call.method, body), head);
        else
            call.fail(error);
    }
    catch (error) {
        call.fail(error);
    }
}
export function parseAnswer({ output }, bytes) {
    try {
        return output === FollowContextsResponseSchema ? parseFollowPage(bytes) : fromBinary(output, bytes);
    }
    catch (error) {
        throw new ConnectError(`parse binary: ${asError(error).message}`, Code.Internal);
    }
}
