import { limits } from "../../core/limits.ts";
import type { Endpoint } from "./endpoint.ts";
import { stateCodes } from "./member-table.ts";
import type { NodeContext } from "./node-context.ts";
import { retransmitLimit } from "./timing.ts";
import { protocolMaxOf, readsChecksums } from "./versions.ts";
import { encodeMessage } from "./wire/message-codec.ts";
import type { PacketMessage } from "./wire/messages.ts";
import {
  compoundOverhead,
  compoundPartOverhead,
  compoundPartsMax,
  encodeCompound,
} from "./wire/packet-codec.ts";

/** Sends packets, and passes messages on: a few random members each round, and along with every packet. */
export class Gossiper {
  readonly #node: NodeContext;
  /** Messages that are being passed on. */
  readonly queue = new BroadcastQueue();
  /** The token of the next round; undefined while there is nothing to say. */
  #round: number | undefined;

  constructor(node: NodeContext) {
    this.#node = node;
  }

  /** Passes a message on to everybody, in place of an older one about the same subject. */
  broadcast(bytes: Uint8Array, subject: Subject, ended?: () => void): void {
    this.queue.push(bytes, subject, ended);
    const { gossipIntervalMs } = this.#node.options.timing;
    if (this.#round === undefined) this.#arm(this.#node.options.random.below(gossipIntervalMs));
  }

  /** Sends a message to a member, or to a place that is none (-1), with others that fit into the packet. */
  send(slot: number, to: Endpoint, message: PacketMessage): void {
    this.sendAll(slot, to, [encodeMessage(message)]);
  }

  /** Sends a message to a member that may well be dead: nothing else goes with it, for it would count as passed on. */
  sendAlone(slot: number, to: Endpoint, message: PacketMessage): void {
    this.#sendPacket(slot, to, [encodeMessage(message)]);
  }

  /** As {@link send}, with several encoded messages in one packet. */
  sendAll(slot: number, to: Endpoint, own: readonly Uint8Array[]): void {
    if (this.queue.length === 0) return this.#sendPacket(slot, to, own);
    const used = own.reduce((sum, { length }) => sum + compoundPartOverhead + length, compoundOverhead);
    this.#sendPacket(slot, to, [...own, ...this.#take(used, compoundPartsMax - own.length)]);
  }

  /** Runs a round of gossip, if `token` is that of the next one. */
  round(token: number): void {
    if (token !== this.#round) return;
    this.#round = undefined;
    const { table, options, nowMs } = this.#node;
    const { gossipNodes, gossipToTheDeadMs, gossipIntervalMs } = options.timing;
    const hears = (slot: number): boolean =>
      table.isActive(slot) ||
      (table.stateOf(slot) === stateCodes.dead && nowMs - (table.since(slot) ?? 0) <= gossipToTheDeadMs);
    const listeners = table.pick(gossipNodes, hears);
    for (const slot of listeners) {
      const parts = this.#take(compoundOverhead, compoundPartsMax);
      if (parts.length === 0) break;
      this.#sendPacket(slot, table.profileOf(slot).endpoint, parts);
    }
    // Without listeners the next member that joins begins the rounds anew.
    if (this.queue.length > 0 && listeners.length > 0) this.#arm(gossipIntervalMs);
  }

  #take(usedBytes: number, countMax: number): Uint8Array[] {
    const { packetRoom, clusterSize, options } = this.#node;
    const room = { bytesMax: packetRoom - usedBytes, overheadBytes: compoundPartOverhead, countMax };
    return this.queue.take(room, retransmitLimit(options.timing.retransmitMult, clusterSize));
  }

  #sendPacket(slot: number, to: Endpoint, parts: readonly Uint8Array[]): void {
    const { codec, outbox, table } = this.#node;
    const [first] = parts;
    const body = first !== undefined && parts.length === 1 ? first : encodeCompound(parts);
    const crc = slot >= 0 && protocolMaxOf(table.profileOf(slot).versions) >= readsChecksums;
    const packet = codec.wrap(body, { crc });
    if (packet.length <= limits.gossipPacketBytesMax) outbox.send(to, packet);
  }

  #arm(afterMs: number): void {
    this.#round = this.#node.outbox.timer("gossip", afterMs);
  }
}

/** What a broadcast replaces and is replaced by: the slot of the member it is about, or nothing. */
type Subject = number | undefined;

interface Broadcast {
  readonly subject: Subject;
  readonly bytes: Uint8Array;
  /** Called once when it has been sent often enough or was replaced. */
  readonly ended: (() => void) | undefined;
  /** How often it has been sent: its rank. */
  sent: number;
}

/** Broadcasts of one rank that do not fit are passed over so often before the rank is left. */
const misfitsMax = 16;

/**
 * Messages that are passed on with other packets until each has been sent `limit` times: the least sent first, among
 * them the newest first. A new message about a member replaces the old one.
 */
export class BroadcastQueue {
  /** By how often they have been sent; the newest last. */
  readonly #ranks: Broadcast[][] = [[]];
  readonly #bySubject = new Map<number, Broadcast>();
  #length = 0;

  /** How many wait. */
  get length(): number {
    return this.#length;
  }

  /** Queues a message. If the queue is full, the one that was sent most often gives way. */
  push(bytes: Uint8Array, subject: Subject, ended?: () => void): void {
    const broadcast: Broadcast = { subject, bytes, ended, sent: 0 };
    if (subject !== undefined) {
      const old = this.#bySubject.get(subject);
      if (old !== undefined) this.#end(old);
      this.#bySubject.set(subject, broadcast);
    }
    if (this.#length >= limits.gossipQueueMax) {
      const oldest = this.#ranks.findLast((waiting) => waiting.length > 0)?.[0];
      if (oldest !== undefined) this.#end(oldest);
    }
    this.#enter(broadcast);
    this.#length++;
  }

  /**
   * Returns messages that fit into `bytesMax`, each with `overheadBytes`, and at most `countMax`; counts them as sent.
   * Those sent `limit` times leave.
   */
  take(room: { bytesMax: number; overheadBytes: number; countMax: number }, limit: number): Uint8Array[] {
    const taken: Broadcast[] = [];
    let left = room.bytesMax;
    for (const waiting of this.#ranks) {
      let misfits = 0;
      for (let at = waiting.length - 1; at >= 0 && misfits < misfitsMax; at--) {
        if (taken.length >= room.countMax) break;
        const broadcast = waiting[at] as Broadcast;
        const needed = broadcast.bytes.length + room.overheadBytes;
        if (needed > left) {
          misfits++;
          continue;
        }
        waiting.splice(at, 1);
        left -= needed;
        taken.push(broadcast);
      }
    }
    for (const broadcast of taken) {
      broadcast.sent++;
      this.#enter(broadcast);
      if (broadcast.sent >= limit) this.#end(broadcast);
    }
    return taken.map(({ bytes }) => bytes);
  }

  #enter(broadcast: Broadcast): void {
    (this.#ranks[broadcast.sent] ??= []).push(broadcast);
  }

  #end(broadcast: Broadcast): void {
    const waiting = this.#ranks[broadcast.sent] ?? [];
    waiting.splice(waiting.lastIndexOf(broadcast), 1);
    this.#length--;
    if (broadcast.subject !== undefined && this.#bySubject.get(broadcast.subject) === broadcast)
      this.#bySubject.delete(broadcast.subject);
    broadcast.ended?.();
  }
}
