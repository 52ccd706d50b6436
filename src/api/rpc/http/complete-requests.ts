/**
 * Tells a call that waits for the server from one whose client has stopped sending. The runtime does not tell whether all of a body
 * has arrived, so its readers do.
 *
 * @module
 */

const complete = new WeakSet<Request>();

/** Notes that the body of a request was read to its end. */
export function markComplete(request: Request): void {
  complete.add(request);
}

/** Passes on the body of a request, and marks the request at its end. */
export async function* markingComplete(
  request: Request,
  body: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  yield* body;
  markComplete(request);
}

/** Tells if the client has nothing more to send. */
export function isComplete(request: Request): boolean {
  return request.method === "GET" || complete.has(request);
}
