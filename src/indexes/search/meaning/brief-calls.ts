/**
 * The requests of searches to one endpoint. A search never fails because of the endpoint, and waits for it only briefly. The request
 * goes on after that, because a server that is loading its model stops when the caller hangs up.
 *
 * @module
 */

import type { Clock } from "../../../core/ports.ts";
import { orAborted } from "../../../system/tasks/or-aborted.ts";
import { within } from "../../../system/tasks/within.ts";
import { EndpointError } from "./model-endpoint.ts";

export interface BriefCallsParts {
  readonly clock: Pick<Clock, "monotonicMs" | "after">;
  /** Ends all requests when the server stops. */
  readonly stopping: AbortSignal;
}

/** After a failure, searches do not wait for the endpoint for so long, unless it names a time. */
const restMs = 5000;
/** Requests that go on without a search that waits for them. */
const lateRequestsMax = 8;

export class BriefCalls {
  readonly #parts: BriefCallsParts;
  readonly #timeoutMs: number;
  #outage: { readonly error: EndpointError; readonly untilMs: number } | undefined;
  #lateRequests = 0;

  constructor(parts: BriefCallsParts, timeoutMs: number) {
    this.#parts = parts;
    this.#timeoutMs = timeoutMs;
  }

  /** Rejects only with the reason of `signal`. */
  async ask<Result>(
    send: (signal: AbortSignal) => Promise<Result>,
    signal: AbortSignal,
  ): Promise<Result | EndpointError> {
    const { clock, stopping } = this.#parts;
    signal.throwIfAborted();
    if (this.#outage !== undefined && clock.monotonicMs() < this.#outage.untilMs) return this.#outage.error;
    const hangUp = new AbortController();
    const request = send(AbortSignal.any([stopping, hangUp.signal]));
    const late = new EndpointError(`has not answered within ${this.#timeoutMs} ms`);
    try {
      return await within(clock, this.#timeoutMs, orAborted(request, signal), () => Promise.reject(late));
    } catch (error) {
      if (signal.aborted || error === late) this.#letFinish(request, hangUp);
      signal.throwIfAborted();
      if (stopping.aborted) return new EndpointError("is not asked while the server stops");
      if (!(error instanceof EndpointError)) throw error;
      if (error.failure !== "input")
        this.#outage = { error, untilMs: clock.monotonicMs() + (error.retryAfterMs ?? restMs) };
      return error;
    }
  }

  #letFinish(request: Promise<unknown>, hangUp: AbortController): void {
    if (this.#lateRequests >= lateRequestsMax) return hangUp.abort();
    this.#lateRequests += 1;
    request.then(
      () => {
        this.#lateRequests -= 1;
        // The model is awake. A wait that the endpoint has asked for still holds.
        if (this.#outage?.error.retryAfterMs === undefined) this.#outage = undefined;
      },
      () => (this.#lateRequests -= 1),
    );
  }
}
