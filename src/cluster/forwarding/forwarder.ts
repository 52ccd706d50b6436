import { refused } from "../../core/reasons.ts";
import { LedgerError } from "../../core/errors.ts";
import type { Share } from "../../core/shared-pool.ts";
import { busy } from "../peers/peers.ts";
import { hasReason } from "../rules/failures.ts";
import { othersToTry } from "../rules/view.ts";
import type { AskedCall } from "./call-codecs.ts";
import { afterAttempts, askAgain, callFailure, disputed, isMisrouted, isUnreachable } from "./outcomes.ts";
import { hedged } from "./hedge.ts";
import { LinkShares } from "./link-shares.ts";
import { type CallTerms, type ClusterParts, forwardsMax } from "./cluster-parts.ts";

/** Ends the name of an operation that any copy may answer. */
export const anyCopySuffix = "?any";

/** Another copy may answer what one refuses for these reasons. */
const anyOther = ["HOME_UNREACHABLE", "PEER_BUSY", "HOME_NOT_READY"];

/** Another holder is asked if there is no connection to the home after so long: a cut link may swallow what is sent. */
const aroundMs = 1000;
/** Before its client's deadline a call is not tried again for so long. */
const wayBackMs = 500;

/** A call that the home of a context answers. */
export interface HomeCall<Input, Output> {
  readonly contextId: string;
  readonly call: AskedCall<Input, Output>;
  readonly input: Input;
  readonly terms: CallTerms;
  /** True if the call may write. */
  readonly writes: boolean;
  /** It is tried again for so long, if its caller has no earlier deadline. */
  readonly retryMs: number;
  /** For one answer of another node. */
  readonly answerMs: number;
  /** Answers it on this node, if that is the home. */
  readonly here: () => Promise<Output>;
  /** Tells if it may be tried again after an error. */
  readonly mayRepeat: (error: unknown) => boolean;
  /** True if it may go to a second node while a silent one has it. */
  readonly isIdempotent?: boolean;
  /** Answers it from this node's copy, if the home is silent and other replicas confirm that copy. */
  readonly fromCopy?: (() => Promise<Output>) | undefined;
}

/** As much of it as another node is sent. */
type SentCall<Input, Output> = Omit<HomeCall<Input, Output>, "retryMs" | "here" | "mayRepeat">;

/** Brings calls to the nodes that can answer them. */
export class Forwarder {
  readonly #parts: ClusterParts;
  readonly #links: LinkShares;

  constructor(parts: ClusterParts) {
    this.#parts = parts;
    this.#links = new LinkShares(parts.clock);
  }

  /**
   * Answers a call at the home of its context, wherever that is. The node that the client is connected to tries again, as
   * long as that can change nothing twice; those in between try once.
   */
  async atHome<Input, Output>(asked: HomeCall<Input, Output>): Promise<Output> {
    const { contextId, terms, retryMs, mayRepeat } = asked;
    const beganMs = this.#parts.clock.monotonicMs();
    const { timeoutMs } = terms;
    let unknown: unknown;
    try {
      return await askAgain(this.#parts, () => this.#once(asked, beganMs), {
        // The answer has to get there in time.
        forMs: timeoutMs === undefined ? retryMs : timeoutMs - Math.min(timeoutMs / 10, wayBackMs),
        mayRepeat(error) {
          const failure = afterAttempts(unknown, error);
          if (hasReason(failure, "OUTCOME_UNKNOWN")) unknown = failure;
          return terms.hops === 0 && terms.signal?.aborted !== true && mayRepeat(error);
        },
        prepare: async (error) => {
          if (isMisrouted(error)) await this.#parts.routing.relocate(contextId);
        },
      });
    } catch (error) {
      throw afterAttempts(unknown, error);
    }
  }

  /** Answers a call at any other node that keeps its context, the first one that is reached. */
  async atAny<Input, Output>(asked: SentCall<Input, Output>, holders: readonly string[]): Promise<Output> {
    const { view, clock } = this.#parts;
    const { contextId, terms } = asked;
    const names = holders.map((nodeId) => view.nameOf(nodeId)).join(", ");
    if (terms.hops >= forwardsMax)
      throw disputed(contextId, `${view.nameOf(view.selfId)} takes ${names} for its replicas`);
    let failure: unknown = refused("HOME_UNREACHABLE", `none of ${names} is alive`, {
      remedy: "start one of them",
      retryAfterMs: 1000,
    });
    for (const nodeId of othersToTry(view, holders)) {
      try {
        return await this.#send(nodeId, asked, clock.monotonicMs(), { suffix: anyCopySuffix });
      } catch (error) {
        if (!hasReason(error, ...anyOther)) throw error;
        failure = error;
      }
    }
    throw failure;
  }

  async #once<Input, Output>(asked: HomeCall<Input, Output>, beganMs: number): Promise<Output> {
    const { routing } = this.#parts;
    const { contextId, writes, isIdempotent = !writes, fromCopy } = asked;
    const route = await routing.route(contextId);
    if (route.kind === "here") return await asked.here();
    const { nodeId } = route;
    const ask = (): Promise<Output> => this.#there(nodeId, asked, beganMs);
    const mayMove = route.isProvisional === true && isIdempotent;
    if (!mayMove && fromCopy === undefined) return await ask();
    const findOtherWay = async (): Promise<(() => Promise<Output>) | undefined> => {
      const now = await routing.route(contextId);
      if (now.kind === "here") return asked.here;
      if (now.nodeId !== nodeId) return () => this.#there(now.nodeId, asked, beganMs);
      return fromCopy !== undefined && (await routing.isConfirmed(contextId)) ? fromCopy : undefined;
    };
    return await hedged(this.#parts, { nodeId, writes, ask, findOtherWay });
  }

  async #there<Input, Output>(
    home: string,
    asked: HomeCall<Input, Output>,
    beganMs: number,
  ): Promise<Output> {
    const { view } = this.#parts;
    const { contextId, terms } = asked;
    const own = (): string => `${view.nameOf(view.selfId)} takes ${view.nameOf(home)} for its leader`;
    if (terms.hops >= forwardsMax) throw disputed(contextId, own());
    const mayGoAround = terms.hops + 2 <= forwardsMax;
    try {
      return await this.#send(home, asked, beganMs, mayGoAround ? { connectMs: aroundMs } : {});
    } catch (error) {
      if (hasReason(error, "HOME_DISPUTED") && error instanceof LedgerError)
        throw disputed(contextId, `${own()}, ${String(error.facts.value)}`);
      if (!isUnreachable(error) || !mayGoAround) throw error;
      return await this.#around(home, asked, beganMs, error);
    }
  }

  /** The home is alive, as far as anybody knows, and this node does not reach it: another holder may. */
  async #around<Input, Output>(
    home: string,
    asked: HomeCall<Input, Output>,
    beganMs: number,
    failure: unknown,
  ): Promise<Output> {
    const { routing, view, clock } = this.#parts;
    const { timeoutMs = Number.POSITIVE_INFINITY } = asked.terms;
    for (const nodeId of othersToTry(view, await routing.locate(asked.contextId))) {
      if (nodeId === home) continue;
      // Nobody waits for it any more.
      if (clock.monotonicMs() - beganMs >= timeoutMs) break;
      try {
        return await this.#send(nodeId, asked, beganMs);
      } catch (error) {
        if (!isUnreachable(error)) throw error;
      }
    }
    throw failure;
  }

  async #send<Input, Output>(
    nodeId: string,
    { call, input, terms, answerMs, writes }: SentCall<Input, Output>,
    beganMs: number,
    { suffix = "", ...connect }: { readonly suffix?: string; readonly connectMs?: number } = {},
  ): Promise<Output> {
    const { peers, view, clock } = this.#parts;
    const leftMs =
      terms.timeoutMs === undefined ? answerMs : terms.timeoutMs - (clock.monotonicMs() - beganMs);
    const request = { hops: terms.hops + 1, method: call.method + suffix, body: call.question.encode(input) };
    const share = this.#links.take(nodeId, terms.holder);
    // The outcome of a write that is cut would be unknown.
    const signal = writes || terms.holder === undefined ? terms.signal : untilCut(share, terms.signal);
    const options = { timeoutMs: Math.max(1, leftMs), ...connect, signal };
    let body: Uint8Array;
    try {
      ({ body } = await this.#links.withRoom(share, () => peers.call(nodeId, "forward", request, options)));
    } catch (error) {
      const node = view.nameOf(nodeId);
      const isCut = share.amount === 0;
      throw isCut
        ? busy(node, "this caller has the most calls under way there")
        : callFailure(error, { node, writes });
    } finally {
      share.close();
    }
    return call.answer.decode(body);
  }
}

/** Returns a signal that fires with `signal`, and when the share is cut. */
function untilCut(share: Share, signal: AbortSignal | undefined): AbortSignal {
  const cut = new AbortController();
  share.onCut(() => cut.abort());
  return signal === undefined ? cut.signal : AbortSignal.any([signal, cut.signal]);
}
