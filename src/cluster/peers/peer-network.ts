import { connect, type Socket } from "node:net";
import { asError, LedgerError } from "../../core/errors.ts";
import { assert } from "../../core/assert.ts";
import { limits } from "../../core/limits.ts";
import type { Log } from "../../core/log.ts";
import { parsePeerAddress } from "../../core/peer-address.ts";
import { within } from "../../system/tasks/within.ts";
import { peerProtocol, type VersionRange } from "./hello.ts";
import type { PlacedRun } from "../rules/runs.ts";
import type { PeerAnswer, PeerCallKind, PeerRequest } from "./messages.ts";
import {
  busy,
  type CallOptions,
  type CountsAsNode,
  messageTooLarge,
  type PeerHandlers,
  type Peers,
  type PeerStreamKind,
  unconnected,
  unreachable,
} from "./peers.ts";
import type { Endpoint } from "../swim/endpoint.ts";
import type { Keyring } from "../swim/wire/keyring.ts";
import { localAddressFor, parseIp } from "../membership/addresses.ts";
import { gossipKeyId } from "../membership/key-holder.ts";
import { StallClock, Timers } from "../membership/timers.ts";
import { Acceptor } from "./acceptor.ts";
import { Asked, Caller } from "./caller.ts";
import { callNumber, readAnswer, streamNumber, writeRequest } from "./codec.ts";
import { Connection } from "./connection.ts";
import { Handshake, shakeHands } from "./handshake.ts";
import { PeerLink } from "./peer-link.ts";
import {
  countOutcome,
  createPeerCounters,
  type PeerClock,
  peerTiming,
  type PeerTiming,
  type Shared,
} from "./shared.ts";

export interface PeerNetworkOptions {
  /** This node. */
  readonly nodeId: string;
  readonly gossipLabel: string;
  /** The gossip keys as they are now. */
  readonly ring: () => Keyring;
  /** Returns HOST:PORT of a node's gossip; undefined if nobody knows it. */
  readonly addressOf: (nodeId: string) => string | undefined;
  /** Where the gossip of this node listens: others are called from there. */
  readonly local?: () => Endpoint | undefined;
  readonly log: Log;
  /** Which process of this node it is; of older versions nobody says. */
  readonly run?: string;
  /** Everybody does, unless given. */
  readonly counts?: CountsAsNode;
  readonly versions?: VersionRange;
  readonly timing?: Partial<PeerTiming>;
  readonly clock?: PeerClock;
  /** From 0 to below 1. */
  readonly random?: () => number;
}

interface DialOptions {
  readonly signal?: AbortSignal;
  /** For the handshake, if not as for any other. */
  readonly handshakeMs?: number;
  /** Somebody listens there. */
  readonly onConnected?: () => void;
}

/** For a process that may be there still to say which it is. */
const probeMs = 500;

/** The connections of this node with others, over the TCP port of gossip: it dials those it asks, and is dialled by those that ask it. */
export class PeerNetwork implements Peers {
  readonly counters = createPeerCounters();
  readonly #options: PeerNetworkOptions;
  readonly #timers: Timers;
  readonly #shared: Shared;
  readonly #acceptor: Acceptor;
  readonly #links = new Map<string, PeerLink>();
  #handlers: PeerHandlers | undefined;
  #isStopped = false;

  /** Nothing happens until somebody calls, or is called. */
  constructor(options: PeerNetworkOptions) {
    this.#options = options;
    // What a stopped process has not heard is no silence of others.
    const stallClock = new StallClock(() => performance.now());
    this.#timers = new Timers(stallClock);
    const { nodeId, gossipLabel: label, ring, versions = peerProtocol, run, log } = options;
    this.#shared = {
      self: () => ({ nodeId, versions, label, ring: ring(), run }),
      clock: options.clock ?? {
        nowMs: () => stallClock.nowMs(),
        after: (afterMs, ring_) => this.#timers.after(afterMs, ring_),
      },
      timing: { ...peerTiming, ...options.timing },
      counters: this.counters,
      log,
    };
    this.#acceptor = new Acceptor(this.#shared, {
      handlers: () => this.#handlers,
      counts: (other, itsRun) => this.#counts(other, itsRun),
    });
  }

  /** How many connections there are: to others, and of others. */
  get connections(): { readonly out: number; readonly in: number } {
    const connected = [...this.#links.values()].filter(({ isConnected }) => isConnected);
    return { out: connected.length, in: this.#acceptor.connections };
  }

  /** What is done for others. Until it is set they are answered UNAVAILABLE PEER_STARTING. */
  setHandlers(handlers: PeerHandlers | undefined): void {
    this.#handlers = handlers;
  }

  /** Takes a connection to the port of gossip that begins as those of nodes do; `first` was read from it. */
  accept(socket: Socket, first: Uint8Array, from: Endpoint): void {
    this.#acceptor.accept(socket, first, from);
  }

  /** A node has come (back), or is somewhere else now: if it is sought, it is tried at once. */
  peerChanged(nodeId: string): void {
    this.#links.get(nodeId)?.retry();
  }

  /** Moves connections to the key that is used now, and cuts those whose key is not in the ring any more. */
  keysChanged(): void {
    const ids = this.#options.ring().keys.map(gossipKeyId);
    const isKnown = (keyId: string | undefined): boolean =>
      keyId === undefined ? ids.length === 0 : ids.includes(keyId);
    this.#acceptor.renew(isKnown);
    for (const link of this.#links.values()) link.renew(ids[0], isKnown);
  }

  /** Cuts everything. Calls under way fail with PEER_UNREACHABLE, as those that are made later. */
  stop(): void {
    this.#isStopped = true;
    this.#acceptor.stop();
    for (const link of this.#links.values()) link.stop();
    this.#timers.close();
  }

  /**
   * Tells if a process of another node answers at `address`. One that is connected there and says nothing may stand still, and
   * go on at any time.
   */
  async isRunning(nodeId: string, { run, address }: PlacedRun): Promise<boolean> {
    let isThere = false;
    try {
      const caller = await this.#dial(nodeId, address, {
        handshakeMs: probeMs,
        onConnected: () => (isThere = true),
      });
      caller.connection.end({ kind: "closed", text: "it was asked who it is" });
      return caller.connection.session.run === run;
    } catch (error) {
      return isThere && error instanceof LedgerError && error.facts.value === "timeout";
    }
  }

  async call<Kind extends PeerCallKind>(
    nodeId: string,
    kind: Kind,
    request: PeerRequest<Kind>,
    options: CallOptions,
  ): Promise<PeerAnswer<Kind>> {
    const count = (error?: LedgerError): void => countOutcome(this.counters.asked, kind, error?.code ?? "OK");
    try {
      const body = writeRequest(kind, request);
      if (body.length > limits.peerMessageBytesMax) throw messageTooLarge(body.length);
      const answer = readAnswer(kind, await this.#send(nodeId, callNumber(kind), body, options));
      count();
      return answer;
    } catch (error) {
      if (error instanceof LedgerError) count(error);
      throw error;
    }
  }

  async *open(
    nodeId: string,
    kind: PeerStreamKind,
    body: Uint8Array,
    signal: AbortSignal,
    connectMs?: number,
  ): AsyncGenerator<Uint8Array, void> {
    const link = this.#linkOf(nodeId);
    if (body.length > limits.peerItemBytesMax) throw messageTooLarge(body.length, limits.peerItemBytesMax);
    if (!link.streams.take(body.length)) throw busy(nodeId, "too many streams of this node are open there");
    const stream = new Asked({ nodeId, kind: streamNumber(kind), body, signal, clock: this.#shared.clock });
    let code: Parameters<typeof countOutcome>[2] = "CANCELLED";
    try {
      this.#begin(link, stream, connectMs);
      for (;;) {
        const item = await stream.next();
        if (item === undefined) break;
        yield item;
      }
      code = "OK";
    } catch (error) {
      code = error instanceof LedgerError ? error.code : "UNKNOWN";
      throw error;
    } finally {
      stream.close();
      link.streams.give(body.length);
      countOutcome(this.counters.asked, kind, code);
    }
  }

  async #send(nodeId: string, kind: number, body: Uint8Array, options: CallOptions): Promise<Uint8Array> {
    const link = this.#linkOf(nodeId);
    if (!link.calls.take(body.length)) throw busy(nodeId, "too many calls of this node are under way there");
    const { timeoutMs, connectMs, signal } = options;
    try {
      const call = new Asked({ nodeId, kind, body, timeoutMs, signal, clock: this.#shared.clock });
      this.#begin(link, call, connectMs);
      const answer = await call.next();
      assert(answer !== undefined, "a call ends with its answer, or fails");
      return answer;
    } finally {
      link.calls.give(body.length);
    }
  }

  /** Sends it now, or when there is a connection; not at all if that takes longer than `connectMs`. */
  #begin(link: PeerLink, asked: Asked, connectMs?: number): void {
    const failed = (error: unknown): void => asked.ended(asLedgerError(error));
    try {
      const connection = link.connection();
      if (!(connection instanceof Promise)) return this.#sendBy(connection, asked);
      const sent = connection.then((caller) => this.#sendBy(caller, asked), failed);
      if (connectMs === undefined) return;
      const late = (): void => failed(unconnected(link.nodeId, connectMs));
      within(this.#shared.clock, connectMs, sent, late).catch(reportError);
    } catch (error) {
      failed(error);
    }
  }

  /** What a process answers that does not count as its node is not what the node says: it is not asked. */
  #sendBy(caller: Caller, asked: Asked): void {
    const { nodeId, run } = caller.connection.session;
    const isClaim = !asked.isStream && asked.options.kind === callNumber("claim");
    if (isClaim || this.#counts(nodeId, run)) asked.sendBy(caller);
    else asked.ended(unreachable(nodeId, "the process there is not let in as that node"));
  }

  #counts(nodeId: string, run: string | undefined): boolean {
    return this.#options.counts?.(nodeId, run) ?? true;
  }

  /** Connects to a node and agrees with it. Rejects with an Error that says why not, a LedgerError if it was refused. */
  async #dial(nodeId: string, address: string, options: DialOptions): Promise<Caller> {
    try {
      const caller = await agree(this.#shared, open(address, this.#options.local?.()), nodeId, options);
      this.counters.dialled += 1;
      return caller;
    } catch (error) {
      this.counters.dialFailures += 1;
      throw asError(error);
    }
  }

  #linkOf(nodeId: string): PeerLink {
    assert(nodeId !== this.#options.nodeId, "a node does not ask itself");
    const known = this.#links.get(nodeId);
    if (known !== undefined) return known;
    const link = new PeerLink(this.#shared, {
      nodeId,
      random: this.#options.random ?? Math.random,
      onIdle: () => this.#links.delete(nodeId),
      dial: (signal) => {
        const address = this.#options.addressOf(nodeId);
        return address === undefined ? undefined : this.#dial(nodeId, address, { signal });
      },
    });
    if (this.#isStopped) link.stop();
    else this.#links.set(nodeId, link);
    return link;
  }
}

function asLedgerError(error: unknown): LedgerError {
  if (error instanceof LedgerError) return error;
  throw asError(error);
}

function agree(
  shared: Shared,
  socket: Socket,
  nodeId: string,
  { signal, handshakeMs = shared.timing.handshakeMs, onConnected }: DialOptions,
): Promise<Caller> {
  const { promise, resolve, reject } = Promise.withResolvers<Caller>();
  const onAbort = (): void => {
    socket.destroy();
  };
  signal?.addEventListener("abort", onAbort);
  const handshake = new Handshake("dialer", shared.self(), undefined, nodeId);
  let cause: Error | undefined;
  socket.on("error", (error) => (cause = asError(error)));
  socket.on("connect", () => onConnected?.());
  socket.write(handshake.begin());
  const terms = { clock: shared.clock, timing: { ...shared.timing, handshakeMs } };
  shakeHands(terms, socket, handshake, {
    onDone: (session, rest) => resolve(new Caller(new Connection(shared, socket, session), rest)),
    onFailed({ problem, error }) {
      // A connection that was not had is no handshake.
      if (cause === undefined) shared.counters.refusals[problem] += 1;
      reject(cause ?? error);
    },
  });
  return promise.finally(() => signal?.removeEventListener("abort", onAbort));
}

/** `local` is where this node listens, if it does. */
function open(address: string, local: Endpoint | undefined): Socket {
  const target = parsePeerAddress(address);
  if (target === undefined) throw new Error(`its address ${JSON.stringify(address)} is none`);
  const ip = parseIp(target.host);
  const localAddress =
    ip === undefined || local === undefined ? undefined : localAddressFor({ address: ip, port: 0 }, local);
  const socket = connect({ ...target, ...(localAddress === undefined ? {} : { localAddress }) });
  socket.setNoDelay(true);
  return socket;
}
