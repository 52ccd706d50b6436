/**
 * Errors of the program that makes a call. Waiting does not cure them, so they are never taken for an outage.
 *
 * @module
 */

import { Code, ConnectError, type Interceptor } from "@connectrpc/connect";
import { asError } from "../core/errors.ts";

const interceptorFailed = "an interceptor failed: ";

/** The texts of JavaScript engines and of fetch for a mistake in code. A failed connection is a TypeError too, with other texts. */
const mistake =
  /is not (?:a function|a constructor|an object|iterable)|Cannot (?:read|set) propert|can't access property|Illegal invocation|(?:includes|embedded) credentials/;
/** The client's own refusals of an argument. */
const refusal = /: give |has no (?:option|field) "/;

/** Tells if an error, or one of its causes, is a mistake in code. */
export function isProgramError(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (error instanceof ConnectError)
    return error.rawMessage.startsWith(interceptorFailed) || isProgramError(error.cause);
  if (["TypeError", "RangeError"].includes(error.name) && refusal.test(error.message)) return true;
  return error.name === "ReferenceError" || (error.name === "TypeError" && mistake.test(error.message));
}

/** Surrounds the interceptors of a program, to tell their own errors from those of the connection that pass through them. */
export function guardInterceptors(interceptors: readonly Interceptor[]): Interceptor[] {
  if (interceptors.length === 0) return [];
  const outermost = mapErrors(
    (error) =>
      new ConnectError(interceptorFailed + asError(error).message, Code.Unknown, undefined, undefined, error),
  );
  return [outermost, ...interceptors, mapErrors((error) => ConnectError.from(error))];
}

/** Returns an interceptor that converts each error other than a ConnectError, also in the middle of a stream. */
function mapErrors(convert: (error: unknown) => ConnectError): Interceptor {
  const converted = (error: unknown): ConnectError =>
    error instanceof ConnectError ? error : convert(error);
  async function* messagesOf<T>(messages: AsyncIterable<T>): AsyncGenerator<T, void> {
    try {
      yield* messages;
    } catch (error) {
      throw converted(error);
    }
  }
  return (next) => async (request) => {
    try {
      const response = await next(request);
      return response.stream ? { ...response, message: messagesOf(response.message) } : response;
    } catch (error) {
      throw converted(error);
    }
  };
}
