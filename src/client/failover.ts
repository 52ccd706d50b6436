/**
 * Moves a call on from a node that is frozen. A health check tells such a node from one that works on a slow call.
 *
 * @module
 */

import { Code, ConnectError } from "@connectrpc/connect";
import { proxyBypass } from "./proxy-bypass.ts";
import { type AddressRotation, isAway } from "./addresses.ts";
import type { Failure } from "./failure.ts";
import type { Fetch } from "./foreign-answer.ts";
import { unreachable } from "./unreachable.ts";

/** A shorter wait says nothing about a node. */
const shortestSilenceMs = 250;
const longestSilenceMs = 5000;

interface HealthCheck {
  readonly isAlive: Promise<boolean>;
  readonly late: AbortController;
  /** The number of calls that wait for it. */
  waiting: number;
}

/** The nodes of a client that has several. */
export class Nodes {
  readonly rotation: AddressRotation;
  readonly #fetch: Fetch | undefined;
  /** By address. Calls that wait at the same time share one. */
  readonly #checks = new Map<string, HealthCheck>();

  constructor(rotation: AddressRotation, fetch: Fetch | undefined) {
    this.rotation = rotation;
    this.#fetch = fetch;
  }

  /** Never rejects. A check ends early once `unwanted` has been aborted for all who wait for it. */
  isAlive(address: string, limitMs: number, unwanted: AbortSignal): Promise<boolean> {
    const check = this.#checks.get(address) ?? this.#begin(address, limitMs);
    const giveUp = (): void => {
      if ((check.waiting -= 1) > 0) return;
      if (this.#checks.get(address) === check) this.#checks.delete(address);
      check.late.abort();
    };
    check.waiting += 1;
    unwanted.addEventListener("abort", giveUp);
    return check.isAlive.finally(() => {
      unwanted.removeEventListener("abort", giveUp);
      if (this.#checks.get(address) === check) this.#checks.delete(address);
    });
  }

  #begin(address: string, limitMs: number): HealthCheck {
    const late = new AbortController();
    const check = { late, waiting: 0, isAlive: this.#check(address, limitMs, late) };
    if (!isolatesRequests()) this.#checks.set(address, check);
    return check;
  }

  async #check(address: string, limitMs: number, late: AbortController): Promise<boolean> {
    const timer = setTimeout(() => late.abort(), limitMs);
    try {
      const response = await (this.#fetch ?? globalThis.fetch)(`${address}/grpc.health.v1.Health/Check`, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: "{}",
        redirect: "manual",
        signal: late.signal,
        ...proxyBypass(address),
      });
      await response.body?.cancel();
      return true;
    } catch {
      // A server that is stopping takes no connections, but finishes its calls.
      return !late.signal.aborted;
    } finally {
      clearTimeout(timer);
    }
  }
}

/** In workerd, connections and timers belong to one incoming request and end with it. Another request must not wait for them. */
function isolatesRequests(): boolean {
  const { navigator } = globalThis as { readonly navigator?: { readonly userAgent: string } };
  return navigator?.userAgent === "Cloudflare-Workers";
}

/** The attempts of one call. Once a node has timed out, every other gets an attempt before the call fails. */
export class Failover {
  readonly #nodes: Nodes;
  /** The nodes that the call may try. */
  readonly #count: number;
  /** The silence after which a node gets a health check, and the time that the check may take. */
  readonly #probeAfterMs: number;
  /** Of the latest attempt. */
  #address = "";
  #hasTimedOut = false;
  #failures = 0;
  #timeouts = 0;
  /** The latest failures in a row for which a proxy has asked for a wait. */
  #closed = 0;

  constructor(nodes: Nodes, attemptsMax: number, timeoutMs = Infinity) {
    this.#nodes = nodes;
    this.#count = Math.min(nodes.rotation.addresses.length, attemptsMax);
    this.#probeAfterMs = Math.max(
      shortestSilenceMs,
      Math.min(longestSilenceMs, timeoutMs / (2 * this.#count)),
    );
  }

  /** Makes one attempt of a call with a single answer. Throws UNAVAILABLE if its node is frozen. */
  async attempt<T>(signal: AbortSignal | undefined, call: (signal: AbortSignal) => Promise<T>): Promise<T> {
    signal?.throwIfAborted();
    const beganMs = performance.now();
    const cut = new AbortController();
    const abort = (): void => cut.abort(signal?.reason);
    signal?.addEventListener("abort", abort);
    const stop = this.watch(cut);
    try {
      return await call(cut.signal);
    } catch (error) {
      // The caller's signal may be a timeout of its own.
      const isLate =
        signal?.aborted === true
          ? performance.now() - beganMs >= shortestSilenceMs
          : error instanceof ConnectError && error.code === Code.DeadlineExceeded;
      if (isLate) this.leave();
      throw cut.signal.aborted ? cut.signal.reason : error;
    } finally {
      stop();
      signal?.removeEventListener("abort", abort);
    }
  }

  /** Begins an attempt, and aborts `cut` if its node is frozen. Returns a function that ends the health checks. */
  watch(cut: AbortController): () => void {
    const address = (this.#address = this.#nodes.rotation.current);
    this.#hasTimedOut = false;
    // If all nodes are slow, moving on from the last would only begin the work again.
    if (this.#timeouts >= this.#count - 1) return () => {};
    // Most calls end before their first check, and need no controller.
    let over: AbortController | undefined;
    const check = async (): Promise<void> => {
      const { signal } = (over ??= new AbortController());
      const isAlive = await this.#nodes.isAlive(address, this.#probeAfterMs, signal);
      if (signal.aborted) return;
      if (isAlive) return void (timer = later());
      this.leave();
      cut.abort(unreachable(address, new Error("timed out")));
    };
    const later = (): ReturnType<typeof setTimeout> => setTimeout(() => void check(), this.#probeAfterMs);
    let timer = later();
    return () => {
      over?.abort();
      clearTimeout(timer);
    };
  }

  /** Notes that the node of the latest attempt has timed out. */
  leave(): void {
    this.#hasTimedOut = true;
    this.#nodes.rotation.leave(this.#address);
  }

  /** Notes that the node of the latest attempt cannot serve, so that the next attempt goes to another. */
  avoid(): void {
    this.#nodes.rotation.leave(this.#address);
  }

  /** Notes a failure. Returns true if the next node is to be tried at once, whatever `retryMs` says. */
  movesOn({ transient, httpStatus = 0, retryAfterMs }: Failure): boolean {
    this.#failures += 1;
    this.#closed = isAway(httpStatus) && retryAfterMs > 0 ? this.#closed + 1 : 0;
    if (this.#hasTimedOut) return (this.#timeouts += 1) < this.#count && transient;
    // The wait that one node's proxy asks for does not apply to the others.
    if (this.#closed > 0) return transient && this.#closed % this.#count !== 0;
    return transient && this.#failures < this.#count && this.#timeouts > 0;
  }
}
