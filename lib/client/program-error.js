import { Code, ConnectError } from "@connectrpc/connect";
import { asError } from "../core/errors.js";
const interceptorFailed = "an interceptor failed: ";
const mistake = /is not (?:a function|a constructor|an object|iterable)|Cannot (?:read|set) propert|can't access property|Illegal invocation|(?:includes|embedded) credentials/;
const refusal = /: give |has no (?:option|field) "/;
export function isProgramError(error) {
    if (!(error instanceof Error))
        return false;
    if (error instanceof ConnectError)
        return error.rawMessage.startsWith(interceptorFailed) || isProgramError(error.cause);
    if (["TypeError", "RangeError"].includes(error.name) && refusal.test(error.message))
        return true;
    return error.name === "ReferenceError" || (error.name === "TypeError" && mistake.test(error.message));
}
export function guardInterceptors(interceptors) {
    if (interceptors.length === 0)
        return [];
    const outermost = mapErrors((error) => new ConnectError(interceptorFailed + asError(error).message, Code.Unknown, undefined, undefined, error));
    return [outermost, ...interceptors, mapErrors((error) => ConnectError.from(error))];
}
function mapErrors(convert) {
    const converted = (error) => error instanceof ConnectError ? error : convert(error);
    async function* messagesOf(messages) {
        try {
            yield* messages;
        }
        catch (error) {
            throw converted(error);
        }
    }
    return (next) => async (request) => {
        try {
            const response = await next(request);
            return response.stream ? { ...response, message: messagesOf(response.message) } : response;
        }
        catch (error) {
            throw converted(error);
        }
    };
}
