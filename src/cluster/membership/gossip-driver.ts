import { refused } from "../../core/reasons.ts";
import { networkInterfaces } from "node:os";
import { asError, LedgerError } from "../../core/errors.ts";
import { assert } from "../../core/assert.ts";
import { createSystemClock } from "../../system/system-clock.ts";
import { within } from "../../system/tasks/within.ts";
import { GossipCounts } from "./cluster.ts";
import { isHere, type JoinOutcome } from "./member.ts";
import type { PeerAddress } from "../../core/peer-address.ts";
import { type Endpoint, sameEndpoint } from "../swim/endpoint.ts";
import type { Effect, Input, Machine, Notice } from "../swim/machine.ts";
import {
  advertisedEndpoint,
  bindBoth,
  formatEndpoint,
  type Lookup,
  lookupAddresses,
  reachesBound,
  resolveEndpoints,
} from "./addresses.ts";
import { Joiner, SeedKeeper, seedPace, type SeedPace } from "./seeds.ts";
import { TcpStreams } from "./tcp-streams.ts";
import { StallClock, Timers } from "./timers.ts";
import type { GossipNodeOptions } from "./gossip-node.ts";
import { UdpSocket } from "./udp-socket.ts";

/** Runs a {@link Machine} on this machine's sockets and clock, until it is stopped or breaks. */
export class GossipDriver {
  readonly counters: GossipCounts;
  /** Resolves if the machine has thrown or a socket is lost; nothing runs any more then. Else never. */
  readonly crashed: Promise<Error>;
  readonly #options: GossipDriverOptions;
  readonly #clock = new StallClock(() => performance.now());
  readonly #timers = new Timers(this.#clock);
  readonly #joiner: Joiner;
  readonly seeds: SeedKeeper;
  readonly #departed = Promise.withResolvers<boolean>();
  readonly #crash: (error: Error) => void;
  /** Endpoints of the other members that are not gone, by name. */
  readonly #members = new Map<string, string>();
  /** What is still to be done. */
  readonly #effects: Effect[] = [];
  #isPerforming = false;
  #sockets: { readonly udp: UdpSocket; readonly tcp: TcpStreams } | undefined;
  #machine: Machine | undefined;
  #bound: Endpoint | undefined;
  #endpoint: Endpoint | undefined;
  #ended: Promise<void> | undefined;

  constructor(options: GossipDriverOptions) {
    this.#options = options;
    this.counters = options.counters ?? new GossipCounts();
    const { promise, resolve } = Promise.withResolvers<Error>();
    this.crashed = promise;
    this.#crash = (error) => {
      // What is cut short by a stop is no crash.
      if (this.#ended === undefined) resolve(error);
      this.stop().catch(reportError);
    };
    this.#joiner = new Joiner({
      join: (to, request) => this.command({ kind: "join", to, request }),
      isOwn: (endpoint) =>
        sameEndpoint(endpoint, this.endpoint) ||
        reachesBound(endpoint, { bound: this.bound, interfaces: networkInterfaces() }),
      lookup: options.lookup ?? lookupAddresses,
    });
    this.seeds = new SeedKeeper({
      joiner: this.#joiner,
      pace: options.seedPace ?? seedPace,
      onSeeds: (seeds) => this.#feed({ kind: "seeds", seeds }),
      onTried: (outcomes) => options.onSeedsTried?.(outcomes),
      members: () => new Set(this.#members.values()),
      isAllNeeded: () => options.isAllNeeded?.() === true,
      onFailed: (error) => this.#crash(asError(error)),
    });
  }

  /** Binds, and starts the machine. Rejects with LedgerError if the address cannot be used, with nothing left open. */
  async begin(): Promise<void> {
    try {
      await this.#open();
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  /** What others are told. */
  get endpoint(): Endpoint {
    assert(this.#endpoint !== undefined, "a driver has begun");
    return this.#endpoint;
  }

  /** Where it listens. */
  get bound(): Endpoint {
    assert(this.#bound !== undefined, "a driver has begun");
    return this.#bound;
  }

  /** Joins the nodes at `addresses`: every address that a name has. Never rejects because one is not reached. */
  join(addresses: readonly string[], signal: AbortSignal): Promise<readonly JoinOutcome[]> {
    return this.#joiner.join(addresses, signal);
  }

  /** Joins one of `addresses` as soon as one answers, and keeps in touch with all. Throws LedgerError JOIN_ADDRESS_INVALID. */
  setSeeds(addresses: readonly string[]): void {
    if (this.#ended === undefined) this.seeds.set(addresses);
  }

  /** Throws LedgerError if the machine refuses, or does not run any more. */
  command(input: Input): void {
    if (this.#ended !== undefined) throw refused("GOSSIP_STOPPED", "gossip does not run");
    try {
      this.#handle(input);
    } catch (error) {
      if (!(error instanceof LedgerError)) this.#crash(asError(error));
      throw error;
    } finally {
      this.#perform();
    }
  }

  /** Says good-bye. Resolves with true once that has gone round, with false if it has not within `timeoutMs`. */
  async depart(kind: "leave" | "stop", timeoutMs: number): Promise<boolean> {
    if (this.#ended !== undefined) return false;
    this.seeds.stop();
    this.#feed({ kind });
    return await within(createSystemClock(), timeoutMs, this.#departed.promise, () => false);
  }

  /** Ends everything at once and frees the ports, without a good-bye. Never rejects. */
  stop(): Promise<void> {
    this.#ended ??= this.#end();
    return this.#ended;
  }

  async #end(): Promise<void> {
    this.seeds.stop();
    this.#timers.close();
    this.#effects.length = 0;
    this.#joiner.stop("gossip has stopped");
    this.#departed.resolve(false);
    await Promise.all([this.#sockets?.udp.close(), this.#sockets?.tcp.stop()]);
  }

  async #open(): Promise<void> {
    const { gossip, advertise, lookup, createMachine } = this.#options;
    const local = await firstEndpoint("--gossip", gossip, lookup);
    const given =
      advertise === undefined ? undefined : await firstEndpoint("--gossip-advertise", advertise, lookup);
    this.#sockets = await this.#bind(local);
    this.#bound = { ...local, port: this.#sockets.udp.port };
    const interfaces = networkInterfaces();
    this.#endpoint = advertisedEndpoint({ given, bound: this.#bound, interfaces });
    this.#machine = createMachine(this.#endpoint);
    this.#handle({ kind: "start" });
    this.#perform();
  }

  async #bind(local: Endpoint): Promise<{ udp: UdpSocket; tcp: TcpStreams }> {
    const { counters } = this;
    const { streamTimeoutMs, onPeerConnection } = this.#options;
    return await bindBoth(
      local,
      (at) =>
        UdpSocket.open({
          local: at,
          counters,
          onPacket: (from, bytes) => this.#feed({ kind: "packet", from, bytes }),
          onDied: this.#crash,
        }),
      (at) =>
        TcpStreams.open({
          local: at,
          timeoutMs: streamTimeoutMs,
          after: (afterMs, ring) => this.#timers.after(afterMs, ring),
          counters,
          events: {
            onOpened: (stream, from) => this.#feed({ kind: "stream-opened", stream, from }),
            onData: (stream, bytes) => this.#feed({ kind: "stream-data", stream, bytes }),
            onEnded: (stream, error) => this.#feed({ kind: "stream-ended", stream, error }),
          },
          onPeerConnection,
          onDied: this.#crash,
        }),
    );
  }

  /** Takes what the world does. */
  #feed(input: Input): void {
    if (this.#ended !== undefined || this.#machine === undefined) return;
    try {
      this.#handle(input);
    } catch (error) {
      this.#crash(asError(error));
    }
    this.#perform();
  }

  #handle(input: Input): void {
    assert(this.#machine !== undefined, "inputs follow the start");
    const nowMs = this.#clock.nowMs();
    const forMs = this.#clock.takeStalledMs();
    if (forMs > 0) {
      this.counters.stalls += 1;
      this.#effects.push(...this.#machine.handle({ kind: "stalled", forMs }, nowMs));
    }
    for (const effect of this.#machine.handle(input, nowMs)) this.#effects.push(effect);
  }

  /** Does what is to be done. What that leads to at once, such as a command of a callback, is done after it. */
  #perform(): void {
    if (this.#isPerforming) return;
    this.#isPerforming = true;
    try {
      for (let next = 0; next < this.#effects.length; next += 1) {
        const effect = this.#effects[next];
        if (effect !== undefined) this.#do(effect);
      }
    } catch (error) {
      this.#crash(asError(error));
    } finally {
      this.#effects.length = 0;
      this.#isPerforming = false;
    }
  }

  #do(effect: Effect): void {
    assert(this.#sockets !== undefined, "effects follow the start");
    const { udp, tcp } = this.#sockets;
    switch (effect.kind) {
      case "send":
        return udp.send(effect.to, effect.bytes);
      case "open-stream":
        return tcp.connect(effect.stream, effect.to, effect.bytes, effect.timeoutMs);
      case "write-stream":
        return tcp.write(effect.stream, effect.bytes);
      case "close-stream":
        return tcp.close(effect.stream);
      case "set-timer":
        this.#timers.after(effect.afterMs, () => this.#feed({ kind: "timer", timer: effect.timer }));
        return;
      case "member":
        this.#note(effect);
        return this.#options.onMember(effect);
      case "notice":
        return this.#options.onNotice(effect.notice);
      case "join-ended":
        return this.#joiner.ended(effect);
      case "exchanged":
        this.seeds.answered(effect.at);
        return this.#options.onExchanged?.(effect);
      case "user-message":
        return this.#options.onUserMessage(effect);
      case "departed":
        return this.#departed.resolve(true);
    }
  }

  #note({ member }: Extract<Effect, { kind: "member" }>): void {
    if (!member.isSelf && isHere(member)) this.#members.set(member.name, formatEndpoint(member.endpoint));
    else this.#members.delete(member.name);
  }
}

/** IPv4 first: it is what most of a cluster can reach. */
async function firstEndpoint(
  flag: string,
  address: PeerAddress,
  lookup: Lookup | undefined,
): Promise<Endpoint> {
  const found = await resolveEndpoints(address, lookup, ` of ${flag}`);
  const endpoint = found.find(({ address: bytes }) => bytes.length === 4) ?? found[0];
  assert(endpoint !== undefined, "a host that is found has an address");
  return endpoint;
}

/** The callbacks must not throw: that ends the driver as a mistake of the machine does. */
export interface GossipDriverOptions
  extends
    Pick<GossipNodeOptions, "gossip" | "advertise" | "onPeerConnection">,
    Partial<Pick<GossipNodeOptions, "isAllNeeded" | "onSeedsTried" | "counters">> {
  /** Of an exchange that another node begins. */
  readonly streamTimeoutMs: number;
  /** Called once, with what others are told. */
  readonly createMachine: (endpoint: Endpoint) => Machine;
  readonly onMember: (effect: Extract<Effect, { kind: "member" }>) => void;
  readonly onNotice: (notice: Notice) => void;
  readonly onUserMessage: (effect: Extract<Effect, { kind: "user-message" }>) => void;
  readonly onExchanged?: (effect: Extract<Effect, { kind: "exchanged" }>) => void;
  readonly lookup?: Lookup;
  readonly seedPace?: SeedPace;
}
