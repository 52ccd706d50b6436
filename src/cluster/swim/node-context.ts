import { GossipCounts } from "../membership/cluster.ts";
import { limits } from "../../core/limits.ts";
import type { Endpoint } from "./endpoint.ts";
import { Exchanges } from "./exchanges.ts";
import { Gossiper } from "./gossiper.ts";
import type { Effect, Notice, StreamId, Timer } from "./machine.ts";
import { MemberTable, NameTable } from "./member-table.ts";
import { Prober } from "./prober.ts";
import { Rumours } from "./rumours.ts";
import { Streams } from "./streams.ts";
import type { SwimOptions } from "./swim-options.ts";
import type { Timing } from "./timing.ts";
import { defaultDelegate, ownVersions } from "./versions.ts";
import { VersionAgreement } from "./version-agreement.ts";
import { nodeStatePrefix } from "./wire/message-codec.ts";
import type { Alive, Refusal } from "./wire/messages.ts";
import { PacketCodec } from "./wire/packet-codec.ts";

/** The parts of one node, and what they share. */
export class NodeContext {
  readonly options: SwimOptions;
  readonly self: LocalNode;
  readonly table: MemberTable;
  readonly awareness: Awareness;
  readonly outbox = new Outbox();
  readonly counters: GossipCounts;
  readonly codec: PacketCodec;
  readonly gossiper = new Gossiper(this);
  readonly versions = new VersionAgreement(this);
  readonly rumours = new Rumours(this);
  readonly streams = new Streams(this);
  readonly exchanges = new Exchanges(this);
  readonly prober: Prober;
  /** The time of the input that is being handled, in milliseconds. */
  nowMs = 0;

  constructor(options: SwimOptions) {
    this.options = options;
    this.self = new LocalNode(options);
    this.table = new MemberTable(options.names ?? new NameTable(), options.random);
    this.awareness = new Awareness(options.timing);
    this.codec = new PacketCodec(options);
    this.counters = options.counters ?? new GossipCounts();
    this.prober = new Prober(this);
  }

  /** Members that count, this node included: what waits and repetitions grow with. */
  get clusterSize(): number {
    return this.table.size + 1;
  }

  /** Bytes of messages that fit into one packet beside all layers. */
  get packetRoom(): number {
    return limits.gossipPacketBytes - this.codec.overhead;
  }

  /** Counts and reports a packet or stream that was not read. */
  refuse(from: Endpoint, refusal: Refusal): void {
    this.counters.refuse(refusal);
    this.outbox.notice({ kind: "refused", from, refusal });
  }
}

/** What a node says about itself. */
class LocalNode {
  readonly name: string;
  readonly endpoint: Endpoint;
  /** `leaving` and `stopping` contradict nothing any more. */
  standing: "member" | "leaving" | "stopping" = "member";
  incarnation: number;
  meta: Uint8Array;
  versions = ownVersions(defaultDelegate);

  constructor({ name, endpoint, incarnation, meta }: SwimOptions) {
    this.name = name;
    this.endpoint = endpoint;
    this.incarnation = incarnation;
    this.meta = meta;
  }

  /** The part of its state on the wire that does not change with its incarnation. */
  get prefix(): Uint8Array {
    const { name, endpoint, meta, versions } = this;
    return nodeStatePrefix({ name, ...endpoint, meta, versions });
  }

  alive(): Alive {
    const { name, incarnation, endpoint, meta, versions } = this;
    return { kind: "alive", node: name, incarnation, ...endpoint, meta, versions };
  }
}

/** Collects the effects of one input. */
class Outbox {
  #effects: Effect[] = [];
  #tokens = 0;
  #streams = 0;

  /** Returns the effects so far, in order, and begins anew. */
  take(): readonly Effect[] {
    const effects = this.#effects;
    if (effects.length > 0) this.#effects = [];
    return effects;
  }

  push(effect: Effect): void {
    this.#effects.push(effect);
  }

  send(to: Endpoint, bytes: Uint8Array): void {
    this.#effects.push({ kind: "send", to, bytes });
  }

  notice(notice: Notice): void {
    this.#effects.push({ kind: "notice", notice });
  }

  /** Sets a timer and returns its token. */
  timer(kind: Timer["kind"], afterMs: number, id = 0): number {
    const token = ++this.#tokens;
    this.#effects.push({ kind: "set-timer", timer: { kind, id, token }, afterMs });
    return token;
  }

  /** Opens a stream, sends `bytes`, and returns its id. */
  openStream(to: Endpoint, bytes: Uint8Array, timeoutMs: number): StreamId {
    const stream = ++this.#streams;
    this.#effects.push({ kind: "open-stream", stream, to, bytes, timeoutMs });
    return stream;
  }

  closeStream(stream: StreamId): void {
    this.#effects.push({ kind: "close-stream", stream });
  }
}

/**
 * How far a node trusts itself, after [Lifeguard](https://arxiv.org/abs/1707.00788): 0 is well; each point makes it
 * wait one probe interval longer before it suspects somebody else.
 */
export class Awareness {
  readonly #max: number;
  #score = 0;

  constructor({ awarenessMax }: Pick<Timing, "awarenessMax">) {
    this.#max = awarenessMax;
  }

  /** From 0 to `awarenessMax` - 1. */
  get score(): number {
    return this.#score;
  }

  /** Adds to the score; negative if the node did well. */
  change(by: number): void {
    this.#score = Math.min(this.#max - 1, Math.max(0, this.#score + by));
  }

  /** Returns a time stretched by the doubt of this node in itself. */
  stretch(ms: number): number {
    return ms * (this.#score + 1);
  }
}
