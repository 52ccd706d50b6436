import { assert } from "../../../core/assert.ts";
import { ByteWriter } from "../../../core/byte-writer.ts";
import { joinBytes } from "../../../core/join-bytes.ts";
import { limits } from "../../../core/limits.ts";
import { inflate } from "./compression.ts";
import { fieldsReader } from "./fields.ts";
import { open, seal, sealOverhead } from "./keyring.ts";
import { decodeMessage, decodeState } from "./message-codec.ts";
import { messageTypes, type NodeState, type Refusal, type StreamMessage } from "./messages.ts";
import { GossipReader } from "./gossip-reader.ts";
import type { PacketCodec } from "./packet-codec.ts";

/** Who opened the stream: the dialler's bytes begin with the label, the acceptor's do not. */
export type StreamRole = "dialler" | "acceptor";

/** Returns a message as it goes over a stream of which we are the `role`; `body` itself if there is nothing to add. */
export function wrapStream(codec: PacketCodec, body: Uint8Array, role: StreamRole): Uint8Array {
  const header = role === "dialler" ? codec.labelHeader : noHeader;
  const [key] = codec.keyring.keys;
  if (key === undefined) return header.length === 0 ? body : joinBytes([header, body]);
  const sealedBytes = sealOverhead + body.length;
  assert(sealedBytes <= limits.gossipStreamBytesMax, "what others would refuse is not sent");
  const before = sealHeader(sealedBytes);
  const sealed = seal(body, joinBytes([before, codec.label]), key, codec);
  return joinBytes([header, before, sealed]);
}

/**
 * Reads the one message that comes over a stream of which we are the `role`, in parts of any size. Takes time in
 * proportion to what comes, and memory to what is not read yet. What comes after the message, or after the stream was
 * refused, is passed over. Never throws.
 */
export class StreamDecoder {
  /** Bytes that have come and were not yet consumed. */
  #buffer = new ByteWriter();
  readonly #input = new GossipReader();
  /** Undefined once the stream is read. */
  #reading: Reading | undefined;
  /** How much of the buffer is needed at least before it is worth looking again. */
  #wanted = 1;
  /** Bytes that were read already. */
  #consumed = 0;

  constructor(codec: PacketCodec, role: StreamRole) {
    this.#reading = readStream(this.#input, codec, role);
  }

  push(bytes: Uint8Array): StreamProgress {
    if (this.#reading === undefined) return more;
    if (this.#consumed + this.#buffer.length + bytes.length > receivedBytesMax) return this.#end("too-large");
    const { length } = this.#buffer.raw(bytes);
    if (length < this.#wanted) return more;
    this.#input.over(this.#buffer.view(), 0, length);
    const step = this.#reading.next();
    if (step.done === true) return this.#end(step.value);
    this.#buffer.dropFirst(step.value);
    this.#consumed += step.value;
    this.#wanted = this.#input.wanted - step.value;
    return this.#consumed + this.#wanted > receivedBytesMax ? this.#end("too-large") : more;
  }

  #end(read: StreamMessage | Refusal): StreamProgress {
    this.#reading = undefined;
    this.#buffer = new ByteWriter(0);
    return typeof read === "string" ? { kind: "refused", refusal: read } : { kind: "message", message: read };
  }
}

export type StreamProgress =
  | { readonly kind: "more" }
  | { readonly kind: "message"; readonly message: StreamMessage }
  | { readonly kind: "refused"; readonly refusal: Refusal };

/** A message, and the label and layers before it. */
const receivedBytesMax = limits.gossipStreamBytesMax + 1024;
const noHeader = new Uint8Array(0);
const more: StreamProgress = { kind: "more" };

/** Where its input is short, it yields how many bytes it has used up, and goes on with an input that begins after these. */
type Reading<Value = StreamMessage | Refusal> = Generator<number, Value>;

/** Reads one value, again from its beginning as long as the input ends within it. */
function* take<Value>(input: GossipReader, read: (input: GossipReader) => Value): Reading<Value> {
  for (;;) {
    const start = input.offset;
    const value = read(input);
    if (input.problem !== "short") return value;
    yield start;
  }
}

function* readStream(input: GossipReader, codec: PacketCodec, role: StreamRole): Reading {
  // Nobody puts a label before an answer; if it is there, it is not what it should be.
  const header = role === "acceptor" ? codec.labelHeader : noHeader;
  for (const byte of header) if ((yield* take(input, readByte)) !== byte) return "label";
  const type = yield* take(input, readByte);
  if (type === messageTypes.label && header.length === 0) return "label";
  const hasKeys = codec.keyring.keys.length > 0;
  if (type !== messageTypes.encrypt) return hasKeys ? "plain" : yield* readMessage(input, type, false);
  if (!hasKeys) return "key";
  const length = yield* take(input, () => input.unsigned(4));
  if (length > limits.gossipStreamBytesMax) return "too-large";
  const sealed = yield* take(input, () => input.bytes.subarray(input.pass(length), input.offset));
  const plain = open(sealed, joinBytes([sealHeader(length), codec.label]), codec.keyring, codec.cipher);
  return plain === undefined ? "key" : readWhole(input, plain, false);
}

/** Reads the message in a layer, where nothing more can come. */
function readWhole(input: GossipReader, bytes: Uint8Array, isInflated: boolean): StreamMessage | Refusal {
  if (bytes.length === 0) return "malformed";
  const step = readMessage(input, input.over(bytes, 0, bytes.length).byte(), isInflated).next();
  return step.done === true ? step.value : "malformed";
}

/** `isInflated` if the message was in a compressed layer. */
function* readMessage(input: GossipReader, type: number, isInflated: boolean): Reading {
  switch (type) {
    case messageTypes.pushPull:
      return yield* readPushPull(input);
    case messageTypes.compress: {
      if (isInflated) return "too-deep";
      const inflated = yield* take(input, () => inflate(input, limits.gossipStreamBytesMax));
      return typeof inflated === "string" ? inflated : readWhole(input, inflated, true);
    }
    case messageTypes.user: {
      const said = yield* take(input, readUserHeader);
      if (said === undefined) return "malformed";
      if (said.UserMsgLen > limits.gossipUserStreamBytesMax) return "too-large";
      return { kind: "user", bytes: yield* take(input, () => input.verbatim(said.UserMsgLen)) };
    }
    case messageTypes.error: {
      const said = yield* take(input, readError);
      return said === undefined ? "malformed" : { kind: "error", error: said.Error };
    }
    case messageTypes.ping:
    case messageTypes.ack: {
      const message = yield* take(input, () => decodeMessage(input, type));
      if (typeof message === "string") return "malformed";
      assert(message.kind === "ping" || message.kind === "ack", "a message is of its type");
      return message;
    }
    default:
      return "type";
  }
}

function* readPushPull(input: GossipReader): Reading {
  const said = yield* take(input, readHeader);
  if (said === undefined) return "malformed";
  if (said.Nodes > limits.gossipStatesMax || said.UserStateLen > limits.gossipStreamBytesMax)
    return "too-large";
  const states: NodeState[] = [];
  for (let left = said.Nodes; left > 0; left--) {
    const state = yield* take(input, decodeState);
    if (input.problem !== undefined) return "malformed";
    if (state !== undefined) states.push(state);
  }
  const userState = yield* take(input, () => input.verbatim(said.UserStateLen));
  return { kind: "push-pull", join: said.Join, states, userState };
}

/** Returns what goes before so many sealed bytes: the type, and their length. */
function sealHeader(sealedBytes: number): Uint8Array {
  return new ByteWriter(5).u8(messageTypes.encrypt).u32(sealedBytes).view();
}

const readByte = (input: GossipReader): number => input.byte();
const readHeader = fieldsReader("Nodes", "UserStateLen", "Join");
const readUserHeader = fieldsReader("UserMsgLen");
const readError = fieldsReader("Error");
