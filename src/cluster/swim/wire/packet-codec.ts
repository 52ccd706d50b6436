import { crc32 } from "node:zlib";
import { assert } from "../../../core/assert.ts";
import { ByteWriter } from "../../../core/byte-writer.ts";
import { joinBytes } from "../../../core/join-bytes.ts";
import { limits } from "../../../core/limits.ts";
import { utf8Length } from "../../../core/utf8.ts";
import type { SwimOptions, SwimRandom } from "../swim-options.ts";
import { inflate } from "./compression.ts";
import { type Cipher, type Keyring, open, seal, sealOverhead } from "./keyring.ts";
import { decodeMessage } from "./message-codec.ts";
import { messageTypes, type PacketMessage, type Refusal } from "./messages.ts";
import { GossipReader } from "./gossip-reader.ts";

export type Unwrapped =
  | {
      readonly kind: "messages";
      readonly messages: readonly PacketMessage[];
      /** How many more, of a compound, could not be read. */
      readonly malformed: number;
    }
  | { readonly kind: "refused"; readonly refusal: Refusal };

/**
 * The layers of packets. From the outside: label, seal, checksum, and compounds and compressed ones in each other. What
 * it reads never shares memory with the packet, and whatever comes in, it never throws.
 */
export class PacketCodec {
  readonly cipher: Cipher;
  readonly random: SwimRandom;
  /** Empty without a label. */
  readonly labelHeader: Uint8Array;
  readonly label: Uint8Array;
  /** Packets that are not sealed are refused unless it is empty. */
  keyring: Keyring;
  readonly #input = new GossipReader();
  #messages: PacketMessage[] = [];
  #malformed = 0;
  #inflatedBytes = 0;
  #firstRefusal: Refusal | undefined;
  #refusalOfAll: Refusal | undefined;

  constructor(options: Pick<SwimOptions, "label" | "keyring" | "cipher" | "random">) {
    this.cipher = options.cipher;
    this.random = options.random;
    this.labelHeader = labelHeader(options.label);
    this.label = this.labelHeader.subarray(labelHeaderOverhead);
    this.keyring = options.keyring;
  }

  /** Bytes that {@link wrap} adds now, checksum included. */
  get overhead(): number {
    const sealing = this.keyring.keys.length === 0 ? 0 : sealOverhead;
    return this.labelHeader.length + sealing + crcOverhead;
  }

  /**
   * Returns a packet with `body`, a message or compound; `body` itself if there is nothing to add. `crc` adds a
   * checksum, for members whose newest protocol is 5 or more.
   */
  wrap(body: Uint8Array, options?: { readonly crc?: boolean }): Uint8Array {
    const plain = options?.crc === true ? withCrc(body) : body;
    const [key] = this.keyring.keys;
    const sealed = key === undefined ? plain : seal(plain, this.label, key, this);
    return this.labelHeader.length === 0 ? sealed : joinBytes([this.labelHeader, sealed]);
  }

  /** Reads a packet. */
  unwrap(bytes: Uint8Array): Unwrapped {
    const header = this.labelHeader;
    if (bytes.length > limits.gossipPacketBytesMax) return refused("too-large");
    if (bytes.length === 0) return refused("malformed");
    if (!startsWithLabel(bytes, header)) return refused("label");
    const body = header.length === 0 ? bytes : bytes.subarray(header.length);
    if (this.keyring.keys.length > 0) return this.#unseal(body);
    const result = this.#readAll(body);
    // Versions of sealing are also types of probes.
    return result.kind === "refused" && result.refusal === "malformed" && seemsSealed(body)
      ? refused("key")
      : result;
  }

  #unseal(body: Uint8Array): Unwrapped {
    const plain = open(body, this.label, this.keyring, this.cipher);
    if (plain !== undefined) return this.#readAll(plain);
    return refused(seemsSealed(body) && this.#readAll(body).kind === "refused" ? "key" : "plain");
  }

  #readAll(bytes: Uint8Array): Unwrapped {
    this.#messages = [];
    this.#malformed = 0;
    this.#inflatedBytes = 0;
    this.#firstRefusal = undefined;
    this.#refusalOfAll = undefined;
    let start = 0;
    if (bytes[0] === messageTypes.crc && bytes.length >= crcOverhead) {
      if (this.#input.over(bytes, 1, crcOverhead).unsigned(4) !== crc32(bytes.subarray(crcOverhead)))
        return refused("crc");
      start = crcOverhead;
    }
    this.#read(bytes, start, bytes.length, 0);
    const messages = this.#messages;
    this.#messages = [];
    const refusal = this.#refusalOfAll ?? (messages.length === 0 ? this.#firstRefusal : undefined);
    return refusal === undefined
      ? { kind: "messages", messages, malformed: this.#malformed }
      : refused(refusal);
  }

  /** Reads what is between two offsets, below `depth` layers. */
  #read(bytes: Uint8Array, start: number, end: number, depth: number): void {
    if (this.#refusalOfAll !== undefined) return;
    const type = start < end ? bytes[start] : undefined;
    if (type === undefined) this.#refuse("malformed", 1);
    else if (type === messageTypes.compound || type === messageTypes.compress) {
      if (depth === limits.gossipLayersMax) this.#refusalOfAll = "too-deep";
      else if (type === messageTypes.compound) this.#readCompound(bytes, start + 1, end, depth + 1);
      else this.#readCompressed(bytes, start + 1, end, depth + 1);
    } else if (this.#messages.length >= limits.gossipMessagesMax) this.#refusalOfAll = "too-large";
    else {
      const message = decodeMessage(this.#input.over(bytes, start + 1, end), type);
      if (typeof message === "string") this.#refuse(message, 1);
      else this.#messages.push(message);
    }
  }

  #readCompound(bytes: Uint8Array, start: number, end: number, depth: number): void {
    const cutOff = visitParts(bytes, start, end, (from, to) => this.#read(bytes, from, to, depth));
    if (cutOff !== 0) this.#refuse("malformed", cutOff ?? 1);
  }

  #readCompressed(bytes: Uint8Array, start: number, end: number, depth: number): void {
    const bytesMax = limits.gossipInflatedBytesMax - this.#inflatedBytes;
    const inflated = inflate(this.#input.over(bytes, start, end), bytesMax);
    if (inflated === "malformed") this.#refuse("malformed", 1);
    // A failure may have cost as much as the bound allows; there must not be one for each part.
    else if (typeof inflated === "string") this.#refusalOfAll = inflated;
    else {
      this.#inflatedBytes += inflated.length;
      this.#read(inflated, 0, inflated.length, depth);
    }
  }

  /** Counts messages that are not what they should be; others of the packet may be. */
  #refuse(refusal: Refusal, messages: number): void {
    this.#firstRefusal ??= refusal;
    this.#malformed += messages;
  }
}

/** The type byte, and the checksum: [the CRC-32 of gzip](https://www.rfc-editor.org/rfc/rfc1952#section-8). */
const crcOverhead = 5;

/** What is written is copied out of it at once. */
const scratch = new ByteWriter(2048);

function withCrc(body: Uint8Array): Uint8Array {
  return scratch.reset().u8(messageTypes.crc).u32(crc32(body)).raw(body).copy();
}

function seemsSealed(bytes: Uint8Array): boolean {
  return bytes.length >= sealOverhead && (bytes[0] === 0 || bytes[0] === 1);
}

function refused(refusal: Refusal): Unwrapped {
  return { kind: "refused", refusal };
}

/** Returns the bytes that go before packets and streams of a cluster with this label; none for the empty label. */
export function labelHeader(label: string): Uint8Array {
  const length = utf8Length(label);
  assert(length <= limits.gossipLabelBytesMax, "a label is at most 255 bytes");
  if (length === 0) return new Uint8Array(0);
  return scratch.reset().u8(messageTypes.label).u8(length).utf8(label).copy();
}

/** Bytes of a label header beside the label. */
const labelHeaderOverhead = 2;

/** Tells if a packet begins with a label header. Without a label of ours, packets that begin with one are others'. */
export function startsWithLabel(bytes: Uint8Array, header: Uint8Array): boolean {
  return header.length === 0
    ? bytes[0] !== messageTypes.label
    : header.every((byte, at) => bytes[at] === byte);
}

/** Bytes of a compound beside its parts. */
export const compoundOverhead = 2;
/** Bytes that each part adds to its own. */
export const compoundPartOverhead = 2;
export const compoundPartsMax = 255;

/** Returns several messages as one. */
export function encodeCompound(parts: readonly Uint8Array[]): Uint8Array {
  assert(parts.length >= 1 && parts.length <= compoundPartsMax, "a compound has 1 to 255 parts");
  scratch.reset().u8(messageTypes.compound).u8(parts.length);
  for (const part of parts) scratch.u16(part.length);
  for (const part of parts) scratch.raw(part);
  return scratch.copy();
}

/**
 * Calls `visit` with where each whole part of a compound begins and ends. `start` is after the type byte. Returns how
 * many parts are cut off; undefined if not even the lengths are whole.
 */
export function visitParts(
  bytes: Uint8Array,
  start: number,
  end: number,
  visit: (start: number, end: number) => void,
): number | undefined {
  const count = bytes[start];
  if (count === undefined || start >= end) return undefined;
  let header = start + 1;
  let offset = header + compoundPartOverhead * count;
  if (offset > end) return undefined;
  for (let part = 0; part < count; part++) {
    const length = ((bytes[header] ?? 0) << 8) | (bytes[header + 1] ?? 0);
    header += compoundPartOverhead;
    if (offset + length > end) return count - part;
    visit(offset, offset + length);
    offset += length;
  }
  return 0;
}
