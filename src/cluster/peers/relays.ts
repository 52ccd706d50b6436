import { hasReason } from "../rules/failures.ts";
import {
  callNumber,
  callOf,
  readAnswer,
  readRequest,
  streamNumber,
  streamOf,
  writeAnswer,
  writeRequest,
} from "./codec.ts";
import { type PeerAnswer, type PeerCallKind, type PeerRequest, relay as relayMessage } from "./messages.ts";
import {
  type CallOptions,
  type PeerHandlers,
  type Peers,
  type PeerStreamKind,
  unknownCall,
  unreachable,
} from "./peers.ts";
import { decode, encode } from "./wire.ts";
import { type ClusterView, othersAlive } from "../rules/view.ts";
import type { Clock } from "../../core/ports.ts";

export interface RelaysParts {
  /** The direct ways. */
  readonly peers: Peers;
  readonly view: Pick<ClusterView, "selfId" | "isAlive" | "roster">;
  readonly clock: Pick<Clock, "monotonicMs">;
  /** What this node does for others, however they reach it. */
  readonly handlers: () => PeerHandlers;
}

/** So many nodes are asked to pass on one call. */
const relaysMax = 3;
/** Another way is tried if there is no connection after so long: a cut link may swallow what is sent. */
const connectMs = 500;
/** For an answer that another node waits for; it gives up before. */
const relayMs = 60_000;
/** Reasons of errors that say that nothing was done: the node is not reached this way. */
export const notReached = ["PEER_UNREACHABLE", "PEER_STARTING", "PEER_CALL_UNKNOWN"];
/** What is answered to a node that does not reach this one. Copies of contexts have ways of their own. */
const relayed: ReadonlySet<PeerCallKind> = new Set([
  ...(["announce", "broadcast", "group", "watchers", "forward", "claim"] as const),
]);

interface Way {
  /** The node that passes it on; undefined for the direct way. */
  readonly relay?: string;
  /** As long as there is time, unless given. */
  readonly connectMs?: number;
}

/**
 * Nodes that are alive and are not reached from here are reached by way of a third one. The direct way is tried first; nobody
 * passes on what was passed on before. A stream stays on the way on which it was opened. Errors are those of {@link Peers}.
 */
export class Relays implements Peers {
  readonly #parts: RelaysParts;
  /** Who has passed on what was for a node, by that node. */
  readonly #proven = new Map<string, string>();
  /** Where to begin among the others: those before have passed on nothing. */
  #next = 0;

  constructor(parts: RelaysParts) {
    this.#parts = parts;
  }

  async call<Kind extends PeerCallKind>(
    nodeId: string,
    kind: Kind,
    request: PeerRequest<Kind>,
    options: CallOptions,
  ): Promise<PeerAnswer<Kind>> {
    const { peers, clock, view } = this.#parts;
    const untilMs = clock.monotonicMs() + options.timeoutMs;
    let failure: unknown;
    for (const { relay, ...way } of this.#waysTo(nodeId)) {
      const terms = { ...options, ...way, timeoutMs: untilMs - clock.monotonicMs() };
      if (failure !== undefined && terms.timeoutMs <= 0) break;
      try {
        if (relay === undefined) return await peers.call(nodeId, kind, request, terms);
        const asked = {
          from: view.selfId,
          to: nodeId,
          call: callNumber(kind),
          body: writeRequest(kind, request),
        };
        const { body } = await peers.call(relay, "relay", asked, terms);
        this.#proven.set(nodeId, relay);
        return readAnswer(kind, body);
      } catch (error) {
        if (!hasReason(error, ...notReached)) throw error;
        if (relay === undefined) failure = error;
      }
    }
    throw failure;
  }

  async *open(
    nodeId: string,
    kind: PeerStreamKind,
    body: Uint8Array,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array, void> {
    const { peers, view } = this.#parts;
    const asked = { from: view.selfId, to: nodeId, call: streamNumber(kind), body };
    let failure: unknown;
    for (const { relay, connectMs: limitMs } of this.#waysTo(nodeId)) {
      const items =
        relay === undefined
          ? peers.open(nodeId, kind, body, signal, limitMs)
          : peers.open(relay, "relay", encode(relayMessage, asked), signal, limitMs);
      let hasBegun = false;
      try {
        for await (const item of items) {
          if (relay !== undefined && !hasBegun) this.#proven.set(nodeId, relay);
          hasBegun = true;
          yield item;
        }
        return;
      } catch (error) {
        if (hasBegun || !hasReason(error, ...notReached)) throw error;
        if (relay === undefined) failure = error;
      }
    }
    throw failure;
  }

  /** Answers what another node passes on, or passes on what is for another one. Rejects with LedgerError. */
  async handle(
    fromNodeId: string,
    request: PeerRequest<"relay">,
    signal: AbortSignal,
  ): Promise<PeerAnswer<"relay">> {
    const { peers, view, handlers } = this.#parts;
    const { from, to, call, body } = request;
    if (to !== view.selfId) {
      requireOwn(fromNodeId, request);
      return await peers.call(to, "relay", request, { timeoutMs: relayMs, connectMs, signal });
    }
    const kind = callOf(call);
    if (kind === undefined || !relayed.has(kind)) throw unknownCall(call);
    return { body: writeAnswer(kind, await handlers().call(from, kind, readRequest(kind, body), signal)) };
  }

  /** Likewise, for a stream that is opened with `body`. */
  async *handleOpen(
    fromNodeId: string,
    body: Uint8Array,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array, void> {
    const { peers, view, handlers } = this.#parts;
    const request = decode(relayMessage, body);
    const kind = streamOf(request.call);
    if (request.to !== view.selfId) {
      requireOwn(fromNodeId, request);
      yield* peers.open(request.to, "relay", body, signal, connectMs);
    } else if (kind === "group") yield* handlers().open(request.from, kind, request.body, signal);
    else throw unknownCall(request.call);
  }

  /** Returns how to reach a node, one way after the other. */
  *#waysTo(nodeId: string): Generator<Way, void> {
    const { view } = this.#parts;
    const others = view.isAlive(nodeId) ? [...othersAlive(view)].filter((other) => other !== nodeId) : [];
    if (others.length === 0) return yield {};
    yield { connectMs };
    const from = this.#next % others.length;
    const inTurn = [...others.slice(from), ...others.slice(0, from)];
    const proven = inTurn.filter((other) => other === this.#proven.get(nodeId));
    for (const relay of new Set([...proven, ...inTurn.slice(0, relaysMax)])) yield { relay, connectMs };
    this.#next += relaysMax;
    // Nobody else reaches it either. The connection may just take its time.
    yield {};
  }
}

/** One node in between is enough: more would pass on what goes round in circles. */
function requireOwn(fromNodeId: string, { from, to }: PeerRequest<"relay">): void {
  if (from !== fromNodeId) throw unreachable(to, "it was passed on once already");
}
