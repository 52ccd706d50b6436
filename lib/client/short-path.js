import { create, toBinary, } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import { bearerText } from "../core/bearer-text.js";
import { asError } from "../core/errors.js";
import { ContextService } from "../gen/converge/context/v1/context_pb.js";
import { LedgerService } from "../gen/converge/ledger/v1/ledger_pb.js";
import { orAborted } from "../system/tasks/or-aborted.js";
import { AppendQueue } from "./append-queue.js";
import { envelope } from "./envelope-reader.js";
import { askForToken } from "./token.js";
import { UnaryCall } from "./unary-call.js";
import { watchCall } from "./watch-call.js";
export function withShortPath(general, { sender, token, isUsable, schedule }) {
    const appends = new AppendQueue(sender, schedule);
    const fixedToken = typeof token === "function" ? "" : bearerText(token);
    const begin = (call, text, mayJoin) => {
        if (call.isOver)
            return;
        call.token = text;
        if (mayJoin)
            return appends.add(call);
        // Another write must not overtake the appends that wait.
        if (!isRead(call.method))
            appends.flush();
        sender.send(call);
    };
    return {
        async stream(method, signal, timeoutMs, header, input, values) {
            const isPlainWatch = isWatch(method) && timeoutMs === undefined && header === undefined;
            if (!isPlainWatch || signal?.aborted !== false || !isUsable())
                return await general.stream(method, signal, timeoutMs, header, input, values);
            const body = envelope(serialize(method.input, (await input[Symbol.asyncIterator]().next()).value));
            const text = typeof token === "function" ? await orAborted(askForToken(token), signal) : fixedToken;
            return (await watchCall(sender, { method, body, token: text, timeoutMs }, signal));
        },
        async unary(method, signal, timeoutMs, header, input, values) {
            if (header !== undefined || !isUsable())
                return await general.unary(method, signal, timeoutMs, header, input, values);
            const limitMs = timeoutMs !== undefined && timeoutMs > 0 ? timeoutMs : undefined;
            const call = new UnaryCall(method, serialize(method.input, input), signal, limitMs);
            const mayJoin = isRepeatableAppend(method, input);
            if (typeof token !== "function")
                begin(call, fixedToken, mayJoin);
            else if (!call.isOver)
                askForToken(token).then((text) => begin(call, text, mayJoin), (error) => call.fail(error));
            return (await call.response);
        },
    };
}
function serialize(schema, input) {
    const message = create(schema, input);
    try {
        return toBinary(schema, message);
    }
    catch (error) {
        throw new ConnectError(`serialize binary: ${asError(error).message}`, Code.Internal);
    }
}
function isRepeatableAppend(method, input) {
    return (method === ContextService.method.append && "idempotencyKey" in input && Boolean(input.idempotencyKey));
}
function isWatch(method) {
    return method === ContextService.method.watch || method === LedgerService.method.followContexts;
}
function isRead(method) {
    return method === ContextService.method.get;
}
