import { normalAddress } from "../endpoint.ts";
import { type Fields, fields, fieldSet, readFields, writeField, writeFields } from "./fields.ts";
import {
  messageTypes,
  type NodeState,
  nodeStates,
  type PacketMessage,
  type Refusal,
  type Source,
  type StreamMessage,
} from "./messages.ts";
import type { MsgpackReader } from "./msgpack-reader.ts";
import { MsgpackWriter } from "./msgpack-writer.ts";

/** Returns a message as it goes into a packet: its type, then its fields, sorted by name as memberlist does. */
export function encodeMessage(message: PacketMessage): Uint8Array {
  switch (message.kind) {
    case "user": {
      const bytes = new Uint8Array(1 + message.bytes.length);
      bytes[0] = messageTypes.user;
      bytes.set(message.bytes, 1);
      return bytes;
    }
    case "ping": {
      const { node, seqNo, source } = message;
      return encoded(messageTypes.ping, { node, seqNo, ...sourceFields(source) });
    }
    case "indirect-ping": {
      const { nack, node, port, seqNo, source, address: target } = message;
      return encoded(messageTypes.indirectPing, { nack, node, port, seqNo, ...sourceFields(source), target });
    }
    case "ack":
      return encoded(messageTypes.ack, { payload: message.payload, seqNo: message.seqNo });
    case "nack":
      return encoded(messageTypes.nack, { seqNo: message.seqNo });
    case "suspect":
    case "dead": {
      const { from, incarnation, node } = message;
      return encoded(messageTypes[message.kind], { from, incarnation, node });
    }
    case "alive": {
      const { address: addr, incarnation, meta, node, port, versions: vsn } = message;
      return encoded(messageTypes.alive, { addr, incarnation, meta, node, port, vsn });
    }
  }
}

/** Returns a message as it goes over a stream. */
export function encodeStreamMessage(message: StreamMessage): Uint8Array {
  switch (message.kind) {
    case "push-pull":
      return encodePushPull(message, message.states.map(encodedState));
    case "user": {
      const writer = new MsgpackWriter(32 + message.bytes.length).byte(messageTypes.user).map(1);
      return writeField(writer, fields.userMsgLen).uint(message.bytes.length).verbatim(message.bytes).copy();
    }
    case "error":
      return encoded(messageTypes.error, { error: message.error });
    case "ping":
    case "ack":
      return encodeMessage(message);
  }
}

/** Returns what of a state stays the same as long as the member says nothing new about itself. */
export function nodeStatePrefix(state: Omit<NodeState, "incarnation" | "state">): Uint8Array {
  const { address: addr, meta, name, port, versions: vsn } = state;
  return writeFields(small.reset().map(7), { addr, meta, name, port, vsn }).copy();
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
  const writer = new MsgpackWriter(64 + states.length * 128 + userState.length)
    .byte(messageTypes.pushPull)
    .map(3);
  writeField(writer, fields.join).bool(join);
  writeField(writer, fields.nodes).uint(states.length);
  writeField(writer, fields.userStateLen).uint(userState.length);
  for (const { prefix, incarnation, state } of states) {
    writer.verbatim(prefix);
    writeField(writer, fields.incarnation).uint(incarnation);
    writeField(writer, fields.state).uint(state);
  }
  return writer.verbatim(userState).copy();
}

/** For messages that are not long; what is written is copied out of it at once. */
const small = new MsgpackWriter(2048);

function encodedState(state: NodeState): EncodedState {
  return { prefix: nodeStatePrefix(state), incarnation: state.incarnation, state: state.state };
}

function encoded(type: number, said: Partial<Fields>): Uint8Array {
  return writeFields(small.reset().byte(type).map(Object.keys(said).length), said).copy();
}

function sourceFields(source: Source | undefined): Partial<Fields> {
  if (source === undefined) return {};
  const { address: sourceAddr, name: sourceNode, port: sourcePort } = source;
  return sourceNode === "" ? { sourceAddr, sourcePort } : { sourceAddr, sourceNode, sourcePort };
}

/**
 * Returns the message of `type` that `input` stands before, to its end; else why there is none. Layers are no messages.
 */
export function decodeMessage(input: MsgpackReader, type: number): PacketMessage | Refusal {
  if (type === messageTypes.user) return { kind: "user", bytes: input.verbatim(input.end - input.offset) };
  const known = fieldsOf[type];
  if (known === undefined) return "type";
  const said = readFields(input, known);
  return (said && messageOf(type, said)) ?? "malformed";
}

function messageOf(type: number, said: Fields): PacketMessage | undefined {
  const { seqNo, node, incarnation, from, port } = said;
  switch (type) {
    case messageTypes.ping:
      return { kind: "ping", seqNo, node, source: sourceOf(said) };
    case messageTypes.indirectPing: {
      if (!isAddress(said.target)) return undefined;
      const address = normalAddress(said.target);
      return { kind: "indirect-ping", seqNo, address, port, node, nack: said.nack, source: sourceOf(said) };
    }
    case messageTypes.ack:
      return { kind: "ack", seqNo, payload: said.payload };
    case messageTypes.nack:
      return { kind: "nack", seqNo };
    case messageTypes.alive: {
      if (node === "" || !isAddress(said.addr)) return undefined;
      const { meta, vsn: versions } = said;
      return { kind: "alive", incarnation, node, address: normalAddress(said.addr), port, meta, versions };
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
export function decodeState(input: MsgpackReader): NodeState | undefined {
  const said = readFields(input, stateFields);
  if (said === undefined) return undefined;
  const { name, addr, port, meta, incarnation, state, vsn } = said;
  if (name === "" || !isAddress(addr) || state > nodeStates.left) return undefined;
  return { name, address: normalAddress(addr), port, meta, incarnation, state, versions: vsn };
}

function sourceOf({ sourceAddr, sourcePort, sourceNode }: Fields): Source | undefined {
  if (sourcePort === 0 || !isAddress(sourceAddr)) return undefined;
  return { name: sourceNode, address: normalAddress(sourceAddr), port: sourcePort };
}

function isAddress(bytes: Uint8Array): boolean {
  return bytes.length === 4 || bytes.length === 16;
}

const source = ["sourceAddr", "sourcePort", "sourceNode"] as const;
const accusation = fieldSet("incarnation", "node", "from");
/** What messages of each type say. */
const fieldsOf: Readonly<Record<number, number>> = {
  [messageTypes.ping]: fieldSet("seqNo", "node", ...source),
  [messageTypes.indirectPing]: fieldSet("seqNo", "target", "port", "node", "nack", ...source),
  [messageTypes.ack]: fieldSet("seqNo", "payload"),
  [messageTypes.nack]: fieldSet("seqNo"),
  [messageTypes.suspect]: accusation,
  [messageTypes.dead]: accusation,
  [messageTypes.alive]: fieldSet("incarnation", "node", "addr", "port", "meta", "vsn"),
};
const stateFields = fieldSet("name", "addr", "port", "meta", "incarnation", "state", "vsn");
