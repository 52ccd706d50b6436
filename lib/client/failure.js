import { Code, ConnectError } from "@connectrpc/connect";
import { defined } from "../core/defined.js";
import { LedgerError } from "../core/errors.js";
import { ErrorInfoSchema, RetryInfoSchema } from "../gen/google/rpc/error_details_pb.js";
import { foreignAnswerOf, isFinal } from "./foreign-answer.js";
import { hindranceOf } from "./hindrance.js";
import { isProgramError } from "./program-error.js";
const domain = "converge-ledger";
export function readFailure(thrown) {
    if (thrown instanceof LedgerError)
        return ownRefusal(thrown);
    const error = ConnectError.from(thrown);
    const info = error.findDetails(ErrorInfoSchema).find((detail) => detail.domain === domain);
    const retryDelay = error.findDetails(RetryInfoSchema)[0]?.retryDelay;
    const retryAfterMs = retryDelay === undefined ? 0 : Number(retryDelay.seconds) * 1000 + retryDelay.nanos / 1_000_000;
    const common = {
        code: codeName(error.code),
        message: error.rawMessage || codeName(error.code),
        retryAfterMs,
    };
    if (info === undefined) {
        const isOfNetwork = fromNetwork.has(error.code) && !unsendable.test(error.rawMessage) && !isProgramError(error);
        const reason = isOfNetwork ? "UNREACHABLE" : common.code;
        const answer = foreignAnswerOf(error);
        if (isOfNetwork)
            common.retryAfterMs ||= retryAfterMsOf(error.metadata);
        if (answer === undefined) {
            const transient = isOfNetwork && hindranceOf(error.cause) === "silent";
            // Runtimes have their own short words for an answer that breaks off, such as "terminated".
            const isCutOff = transient && error === thrown && error.code === Code.Unknown && error.cause instanceof Error;
            const message = isCutOff ? `the connection to the ledger was lost (${common.message})` : common.message;
            return { ...common, reason, message, transient };
        }
        const { status: httpStatus, message, remedy } = answer;
        return { ...common, reason, message, remedy, httpStatus, transient: isOfNetwork && !isFinal(answer) };
    }
    const { field, value, limit, remedy, sequence } = info.metadata;
    const transient = error.code === Code.Unavailable || retryDelay !== undefined;
    const known = defined({ field, value, limit, remedy, sequence });
    return { ...common, transient, reason: info.reason, ...known };
}
const retryAfterMsMax = 3_600_000;
function retryAfterMsOf(headers) {
    const text = headers.get("retry-after") ?? "";
    if (/^\d+(?:\.\d+)?$/.test(text))
        return Math.min(Number(text) * 1000, retryAfterMsMax);
    // The proxy's clock may differ from ours.
    const waitMs = Date.parse(text) - (Date.parse(headers.get("date") ?? "") || Date.now());
    return text.endsWith(" GMT") && waitMs > 0 ? Math.min(waitMs, retryAfterMsMax) : 0;
}
function ownRefusal({ code, message, facts: { reason, field, value, limit, remedy } }) {
    const known = defined({ field, value: value?.toString(), limit: limit?.toString(), remedy });
    return { code, reason, message, retryAfterMs: 0, transient: false, ...known };
}
const fromNetwork = new Set([
    Code.Unavailable,
    Code.Unknown,
    Code.Internal,
    Code.DataLoss,
    Code.Aborted,
    Code.Canceled,
]);
const unsendable = /^serialize (?:binary|JSON): /;
function codeName(code) {
    if (code === Code.Canceled)
        return "CANCELLED";
    return Code[code].replaceAll(/(?<=[a-z])(?=[A-Z])/g, "_").toUpperCase();
}
