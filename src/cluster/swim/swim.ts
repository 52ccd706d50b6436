/**
 * One node of a SWIM cluster as a state machine: inputs in, effects out, time and randomness as arguments. It speaks
 * memberlist's protocol; `src/cluster/membership` drives it with sockets and timers, `test/sim` with a virtual network.
 *
 * @module
 */

import { refused } from "../../core/reasons.ts";
import { assert } from "../../core/assert.ts";
import { limits } from "../../core/limits.ts";
import { utf8Length } from "../../core/utf8.ts";
import type { Endpoint } from "./endpoint.ts";
import type { Effect, Input, MemberView, Timer } from "./machine.ts";
import { noMember } from "./member-table.ts";
import { NodeContext } from "./node-context.ts";
import { selfSubject } from "./rumours.ts";
import type { SwimOptions } from "./swim-options.ts";
import { encodeMessage, encodeUserStream } from "./wire/message-codec.ts";
import type { PacketMessage } from "./wire/messages.ts";

/** A good-bye that has not gone round after so many rounds of gossip is over all the same. */
const departureRoundsMax = 25;

export class Swim {
  readonly node: NodeContext;
  #hasDeparted = false;

  constructor(options: SwimOptions) {
    checkMeta(options.meta);
    this.node = new NodeContext(options);
  }

  /**
   * Takes one input at a time of a clock that never goes back, in milliseconds, and returns what is to be done, in order.
   * Throws LedgerError for commands that cannot be carried out; nothing that comes from the network makes it throw.
   */
  handle(input: Input, nowMs: number): readonly Effect[] {
    this.node.nowMs = nowMs;
    this.#dispatch(input);
    return this.node.outbox.take();
  }

  /** 0 if this node answers in time, up to `awarenessMax` - 1 if it has reason to doubt itself. */
  get healthScore(): number {
    return this.node.awareness.score;
  }

  get incarnation(): number {
    return this.node.self.incarnation;
  }

  /** This node alone, at no cost. */
  get self(): MemberView {
    const { name, endpoint, meta, versions, incarnation, standing } = this.node.self;
    const state = standing === "leaving" && this.#hasDeparted ? "left" : "alive";
    return { name, endpoint, meta, versions, incarnation, state, isSelf: true };
  }

  /** This node, then every other it knows of, those that somebody made forget excepted. */
  members(): MemberView[] {
    const { table, rumours } = this.node;
    const views = [this.self];
    for (const slot of table.slots()) if (!rumours.isForgotten(slot)) views.push(table.view(slot));
    return views;
  }

  #dispatch(input: Input): void {
    const { gossiper, rumours, streams, prober, exchanges } = this.node;
    switch (input.kind) {
      case "start":
        prober.start();
        return exchanges.start();
      case "packet":
        return this.#packet(input.from, input.bytes);
      case "timer":
        return this.#timer(input.timer);
      case "stream-opened":
        return streams.opened(input.stream, input.from);
      case "stream-data":
        return streams.data(input.stream, input.bytes);
      case "stream-ended":
        return streams.ended(input.stream, input.error);
      case "stalled":
        return this.#stalled(input.forMs);
      case "join":
        return exchanges.join(input.to, input.request);
      case "seeds":
        return exchanges.setSeeds(input.seeds);
      case "remember":
        rumours.remember(input.name, input.endpoint, input.meta);
        return;
      case "leave":
        return this.#depart("leaving");
      case "stop":
        return this.#depart("stopping");
      case "forget":
        return rumours.forget(input.name);
      case "meta":
        checkMeta(input.meta);
        this.node.self.meta = input.meta;
        return rumours.announce();
      case "keyring":
        this.node.codec.keyring = input.keyring;
        return;
      case "broadcast":
        checkUserBytes(input.bytes, limits.gossipUserBytesMax);
        return gossiper.broadcast(encodeMessage({ kind: "user", bytes: input.bytes }), undefined);
      case "send-user":
        return this.#sendUser(input.to, input.bytes);
    }
  }

  #packet(from: Endpoint, bytes: Uint8Array): void {
    const { codec, counters } = this.node;
    const read = codec.unwrap(bytes);
    if (read.kind === "refused") return this.node.refuse(from, read.refusal);
    if (read.malformed > 0) counters.refuse("malformed", read.malformed);
    for (const message of read.messages) this.#message(message, from);
  }

  #message(message: PacketMessage, from: Endpoint): void {
    const { rumours, prober } = this.node;
    switch (message.kind) {
      case "ping":
        return prober.ping(message, from);
      case "indirect-ping":
        return prober.indirectPing(message, from);
      case "ack":
        return prober.ack(message.seqNo);
      case "nack":
        return prober.nack(message.seqNo);
      case "alive":
        return rumours.alive(message);
      case "suspect":
        return rumours.suspect(message);
      case "dead":
        return rumours.dead(message);
      case "user":
        return this.node.outbox.push({ kind: "user-message", bytes: message.bytes, reliable: false });
    }
  }

  #timer({ kind, id, token }: Timer): void {
    const { gossiper, rumours, prober, exchanges } = this.node;
    switch (kind) {
      case "probe":
        return prober.tick();
      case "probe-timeout":
        return prober.timeout(id);
      case "probe-end":
        return prober.end(id);
      case "relay-timeout":
        return prober.relayTimeout(id);
      case "suspicion":
        return rumours.suspicionOver(id, token);
      case "gossip":
        return gossiper.round(token);
      case "push-pull":
        return exchanges.pushPull();
      case "reconnect":
        return exchanges.reconnect();
      case "departure":
        return this.#departed();
    }
  }

  /** A node that stood still has missed what it did not read: it trusts itself less for each probe interval. */
  #stalled(forMs: number): void {
    const { awareness, options } = this.node;
    awareness.change(Math.ceil(forMs / options.timing.probeIntervalMs));
  }

  #depart(standing: "leaving" | "stopping"): void {
    const { self, table, options, outbox, gossiper } = this.node;
    if (self.standing !== "member") return;
    self.standing = standing;
    const { name: node, incarnation } = self;
    // Who only stops stays on the roster: its death is not its own word, so others see it dead and not left.
    const from = standing === "leaving" ? node : stoppingName(node);
    if (table.active === 0) return this.#departed();
    const bytes = encodeMessage({ kind: "dead", node, incarnation, from });
    gossiper.broadcast(bytes, selfSubject, () => this.#departed());
    outbox.timer("departure", departureRoundsMax * options.timing.gossipIntervalMs);
  }

  #departed(): void {
    if (this.#hasDeparted || this.node.self.standing === "member") return;
    this.#hasDeparted = true;
    this.node.outbox.push({ kind: "departed" });
  }

  #sendUser(to: string, bytes: Uint8Array): void {
    checkUserBytes(bytes, limits.gossipUserStreamBytesMax);
    const { table, options, streams } = this.node;
    const slot = table.find(to);
    if (slot === -1 || !table.isActive(slot)) throw noMember(to, " that is alive");
    const body = encodeUserStream(bytes);
    streams.post(table.profileOf(slot).endpoint, body, options.timing.streamTimeoutMs);
  }
}

/** Returns a name that is not `node`, to be read by people. */
function stoppingName(node: string): string {
  const name = `${node}~stopping`;
  return utf8Length(name) <= limits.memberNameBytesMax ? name : "~stopping";
}

function checkMeta(meta: Uint8Array): void {
  assert(meta.length <= limits.memberMetaBytesMax, "what a node says about itself is short enough");
}

function checkUserBytes(bytes: Uint8Array, limit: number): void {
  if (bytes.length <= limit) return;
  throw refused("GOSSIP_MESSAGE_TOO_LARGE", `the message is ${bytes.length} bytes, more than ${limit}`, {
    field: "bytes",
    value: bytes.length,
    limit,
  });
}
