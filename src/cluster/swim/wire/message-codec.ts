import { joinBytes } from "../../../core/join-bytes.ts";
import { normalAddress } from "../endpoint.ts";
import { type Fields, fieldsReader, writeFields } from "./fields.ts";
import {
  messageTypes,
  type NodeState,
  nodeStates,
  type PacketMessage,
  type Refusal,
  type Source,
} from "./messages.ts";
import type { GossipReader } from "./gossip-reader.ts";
import { MsgpackWriter } from "./msgpack-writer.ts";

/** Returns a message as it goes into a packet: its type, then its fields, sorted by name as memberlist does. */
export function encodeMessage(message: PacketMessage): Uint8Array {
  switch (message.kind) {
    case "user":
      return joinBytes([Uint8Array.of(messageTypes.user), message.bytes]);
    case "ping": {
      const { node: Node, seqNo: SeqNo, source } = message;
      return encoded(messageTypes.ping, { Node, SeqNo, ...sourceFields(source) });
    }
    case "indirect-ping": {
      const { nack: Nack, node: Node, port: Port, seqNo: SeqNo, source, address: Target } = message;
      return encoded(messageTypes.indirectPing, { Nack, Node, Port, SeqNo, ...sourceFields(source), Target });
    }
    case "ack":
      return encoded(messageTypes.ack, { Payload: message.payload, SeqNo: message.seqNo });
    case "nack":
      return encoded(messageTypes.nack, { SeqNo: message.seqNo });
    case "suspect":
    case "dead": {
      const { from: From, incarnation: Incarnation, node: Node } = message;
      return encoded(messageTypes[message.kind], { From, Incarnation, Node });
    }
    case "alive": {
      const {
        address: Addr,
        incarnation: Incarnation,
        meta: Meta,
        node: Node,
        port: Port,
        versions: Vsn,
      } = message;
      return encoded(messageTypes.alive, { Addr, Incarnation, Meta, Node, Port, Vsn });
    }
  }
}

/** Returns bytes of the application as they go over a stream. Pings and acks are the same there as in packets. */
export function encodeUserStream(bytes: Uint8Array): Uint8Array {
  return joinBytes([encoded(messageTypes.user, { UserMsgLen: bytes.length }), bytes]);
}

/** Returns what of a state stays the same as long as the member says nothing new about itself. */
export function nodeStatePrefix(state: Omit<NodeState, "incarnation" | "state">): Uint8Array {
  const { address: Addr, meta: Meta, name: Name, port: Port, versions: Vsn } = state;
  return writeFields(small.reset().map(7), { Addr, Meta, Name, Port, Vsn }).copy();
}

/** A state whose prefix is that of {@link nodeStatePrefix}. */
export interface EncodedState {
  readonly prefix: Uint8Array;
  readonly incarnation: number;
  /** One of `nodeStates`. */
  readonly state: number;
}

/** Returns a push/pull message. */
export function encodePushPull(
  { join, userState }: { readonly join: boolean; readonly userState: Uint8Array },
  states: readonly EncodedState[],
): Uint8Array {
  const writer = new MsgpackWriter(64 + states.length * 128 + userState.length);
  writer.raw(
    encoded(messageTypes.pushPull, { Join: join, Nodes: states.length, UserStateLen: userState.length }),
  );
  for (const { prefix, incarnation, state } of states)
    writeFields(writer.raw(prefix), { Incarnation: incarnation, State: state });
  return writer.raw(userState).copy();
}

/** For messages that are not long; what is written is copied out of it at once. */
const small = new MsgpackWriter(2048);

export function encoded(type: number, said: Partial<Fields>): Uint8Array {
  return writeFields(small.reset().u8(type).map(Object.keys(said).length), said).copy();
}

function sourceFields(source: Source | undefined): Partial<Fields> {
  if (source === undefined) return {};
  const { address: SourceAddr, name: SourceNode, port: SourcePort } = source;
  return SourceNode === "" ? { SourceAddr, SourcePort } : { SourceAddr, SourceNode, SourcePort };
}

/**
 * Returns the message of `type` that `input` stands before, to its end; else why there is none. Layers are no messages.
 */
export function decodeMessage(input: GossipReader, type: number): PacketMessage | Refusal {
  if (type === messageTypes.user) return { kind: "user", bytes: input.verbatim(input.end - input.offset) };
  const read = readersByType[type];
  if (read === undefined) return "type";
  // Each reader has the fields that are looked at for its type.
  const said = read(input) as Fields | undefined;
  return (said && messageOf(type, said)) ?? "malformed";
}

function messageOf(type: number, said: Fields): PacketMessage | undefined {
  const { SeqNo: seqNo, Node: node, Incarnation: incarnation, From: from, Port: port } = said;
  switch (type) {
    case messageTypes.ping:
      return { kind: "ping", seqNo, node, source: sourceOf(said) };
    case messageTypes.indirectPing: {
      if (!isAddress(said.Target)) return undefined;
      const address = normalAddress(said.Target);
      return { kind: "indirect-ping", seqNo, address, port, node, nack: said.Nack, source: sourceOf(said) };
    }
    case messageTypes.ack:
      return { kind: "ack", seqNo, payload: said.Payload };
    case messageTypes.nack:
      return { kind: "nack", seqNo };
    case messageTypes.alive: {
      if (node === "" || !isAddress(said.Addr)) return undefined;
      const { Meta: meta, Vsn: versions } = said;
      return { kind: "alive", incarnation, node, address: normalAddress(said.Addr), port, meta, versions };
    }
    default:
      if (node === "") return undefined;
      return { kind: type === messageTypes.dead ? "dead" : "suspect", incarnation, node, from };
  }
}

/**
 * Returns the state that `input` stands before. Undefined if the input has a problem, and also if the state says
 * nothing about a member that can be: memberlist passes over such ones.
 */
export function decodeState(input: GossipReader): NodeState | undefined {
  const said = readState(input);
  if (said === undefined) return undefined;
  const { Name: name, Addr, Port: port, Meta: meta, Incarnation: incarnation, State: state, Vsn } = said;
  if (name === "" || !isAddress(Addr) || state > nodeStates.left) return undefined;
  return { name, address: normalAddress(Addr), port, meta, incarnation, state, versions: Vsn };
}

function sourceOf({ SourceAddr, SourcePort, SourceNode }: Fields): Source | undefined {
  if (SourcePort === 0 || !isAddress(SourceAddr)) return undefined;
  return { name: SourceNode, address: normalAddress(SourceAddr), port: SourcePort };
}

function isAddress(bytes: Uint8Array): boolean {
  return bytes.length === 4 || bytes.length === 16;
}

const source = ["SourceAddr", "SourcePort", "SourceNode"] as const;
const readAccusation = fieldsReader("Incarnation", "Node", "From");
/** What messages of each type say. */
const readersByType: Readonly<Record<number, (input: GossipReader) => Partial<Fields> | undefined>> = {
  [messageTypes.ping]: fieldsReader("SeqNo", "Node", ...source),
  [messageTypes.indirectPing]: fieldsReader("SeqNo", "Target", "Port", "Node", "Nack", ...source),
  [messageTypes.ack]: fieldsReader("SeqNo", "Payload"),
  [messageTypes.nack]: fieldsReader("SeqNo"),
  [messageTypes.suspect]: readAccusation,
  [messageTypes.dead]: readAccusation,
  [messageTypes.alive]: fieldsReader("Incarnation", "Node", "Addr", "Port", "Meta", "Vsn"),
};
const readState = fieldsReader("Name", "Addr", "Port", "Meta", "Incarnation", "State", "Vsn");
