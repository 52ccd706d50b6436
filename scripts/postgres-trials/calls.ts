/**
 * Calls to the servers of a trial, of which every failure is recorded.
 *
 * @module
 */

import type { CallOptions } from "@connectrpc/connect";
import { type Failure, readFailure } from "../../src/client/failure.ts";
import { patienceMs } from "../../test/support/until.ts";
import { oneOf, sleepUpTo } from "./chance.ts";
import type { History } from "./history.ts";
import type { Api, Server } from "./server.ts";

export type Call<T> = (api: Api, options: CallOptions) => Promise<T>;

export interface Outcome<T> {
  readonly server: Server;
  readonly answer?: T;
  readonly failure?: Failure;
}

export interface Route {
  /** Any unless given. */
  readonly at?: Server;
  readonly timeoutMs?: number;
}

export class Calls {
  readonly history: History;
  readonly #servers: readonly Server[];

  constructor(servers: readonly Server[], history: History) {
    this.#servers = servers;
    this.history = history;
  }

  /** Returns a server that is up, though it may stand still: another than `avoided` if there is one. */
  pick(avoided?: Server): Server {
    const up = this.#servers.filter(({ isUp }) => isUp);
    return oneOf(up.length > 1 ? up.filter((server) => server !== avoided) : up);
  }

  async once<T>(
    contextId: string,
    call: Call<T>,
    { at = this.pick(), timeoutMs = patienceMs }: Route = {},
  ): Promise<Outcome<T>> {
    try {
      return { server: at, answer: await call(at.running.api, { timeoutMs }) };
    } catch (error) {
      return { server: at, failure: this.failed(contextId, error) };
    }
  }

  /** Goes from server to server until one answers or refuses for good. Throws if none does. */
  async retried<T>(contextId: string, call: Call<T>, route: Route = {}): Promise<Outcome<T>> {
    let { at = this.pick(), timeoutMs = patienceMs } = route;
    for (const endMs = performance.now() + 2 * patienceMs; ;) {
      const outcome = await this.once(contextId, call, { at, timeoutMs });
      const { failure } = outcome;
      if (failure?.transient !== true && failure?.code !== "DEADLINE_EXCEEDED") return outcome;
      if (performance.now() > endMs)
        throw new Error(`No server answers for ${contextId}: ${failure.message}`);
      await sleepUpTo(40);
      at = this.pick(at);
      timeoutMs = Math.min(patienceMs, 2 * timeoutMs);
    }
  }

  failed(contextId: string, error: unknown): Failure {
    const failure = readFailure(error);
    // Without details it would pass for a failure of the network.
    const reason = failure.code === "INTERNAL" ? failure.code : failure.reason;
    this.history.failures.push({ contextId, reason, message: failure.message });
    return failure;
  }
}
