/**
 * The messages of memberlist's protocol, as values. Field names on the wire are those of hashicorp/memberlist's
 * net.go; see `message-codec.ts`.
 *
 * @module
 */

import type { Endpoint } from "../endpoint.ts";

/** Who asks, and where to answer: optional in probes, because old versions answer to where the packet came from. */
export interface Source extends Endpoint {
  readonly name: string;
}

export interface Ping {
  readonly kind: "ping";
  readonly seqNo: number;
  /** Name of the node that is meant. */
  readonly node: string;
  readonly source: Source | undefined;
}

export interface IndirectPing extends Endpoint {
  readonly kind: "indirect-ping";
  readonly seqNo: number;
  /** Name of the node that is to be pinged. */
  readonly node: string;
  /** The asker wants a nack if the node does not answer. */
  readonly nack: boolean;
  readonly source: Source | undefined;
}

export interface Ack {
  readonly kind: "ack";
  readonly seqNo: number;
  readonly payload: Uint8Array;
}

export interface Nack {
  readonly kind: "nack";
  readonly seqNo: number;
}

export interface Suspect {
  readonly kind: "suspect";
  readonly incarnation: number;
  readonly node: string;
  readonly from: string;
}

export interface Alive extends Endpoint {
  readonly kind: "alive";
  readonly incarnation: number;
  readonly node: string;
  readonly meta: Uint8Array;
  /** pmin, pmax, pcur, dmin, dmax, dcur; empty if the sender said nothing. */
  readonly versions: Uint8Array;
}

/** `from` is equal to `node` if the node left. */
export interface Dead extends Omit<Suspect, "kind"> {
  readonly kind: "dead";
}

/** Bytes of the application. */
interface User {
  readonly kind: "user";
  readonly bytes: Uint8Array;
}

/** What a packet can hold, beside layers. */
export type PacketMessage = Ping | IndirectPing | Ack | Nack | Suspect | Alive | Dead | User;

/** States of a member, with the numbers of the wire. */
export const nodeStates = { alive: 0, suspect: 1, dead: 2, left: 3 } as const;

export interface NodeState extends Omit<Alive, "kind" | "node"> {
  readonly name: string;
  /** One of {@link nodeStates}. */
  readonly state: number;
}

/** The whole state of one node, sent to another and answered with its own. */
export interface PushPull {
  readonly kind: "push-pull";
  readonly join: boolean;
  /** Without those, of what was read, that no member can have. */
  readonly states: readonly NodeState[];
  readonly userState: Uint8Array;
}

/** A stream that could not be read is answered with this. */
interface ErrorReply {
  readonly kind: "error";
  readonly error: string;
}

/** What a stream can hold: one of these, and at most one in answer. */
export type StreamMessage = PushPull | Ping | Ack | User | ErrorReply;

/** First bytes of messages and layers, in packets and on streams. */
export const messageTypes = {
  ping: 0,
  indirectPing: 1,
  ack: 2,
  suspect: 3,
  alive: 4,
  dead: 5,
  pushPull: 6,
  compound: 7,
  user: 8,
  compress: 9,
  /** On streams only: sealed packets begin with the version of their sealing. */
  encrypt: 10,
  nack: 11,
  crc: 12,
  error: 13,
  label: 244,
} as const;

/** Why a packet or stream was not read. A closed set: counters have one of each. */
export const refusals = [
  /** It is for another label, or for none, or has one and we have none. */
  "label",
  /** Not sealed, and we have keys. */
  "plain",
  /** Sealed, and none of our keys opens it. */
  "key",
  /** The checksum is another. */
  "crc",
  /** A kind of message that is not known, or not here. */
  "type",
  /** Not what its kind of message looks like. */
  "malformed",
  /** Beyond a bound of `core/limits.ts`, or it would be when expanded. */
  "too-large",
  /** More layers than anybody needs. */
  "too-deep",
  /** Compressed in a way that is not known, or damaged. */
  "compression",
] as const;

export type Refusal = (typeof refusals)[number];
