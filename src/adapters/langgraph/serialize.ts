/**
 * Serializes values, and refuses those that cannot be. For a BigInt or a `toJSON` that throws, LangGraph's serializer does not fail:
 * it returns a placeholder text instead of the whole value.
 *
 * @module
 */

import type { SerializerProtocol } from "@langchain/langgraph-checkpoint";

export type Serialized = readonly [type: string, bytes: Uint8Array];

/** The value of a channel at one moment. Later changes in place reach only `value`. */
export interface ChannelSnapshot {
  readonly channel: string;
  readonly value: unknown;
  readonly serialized: Serialized;
  /** Defined if the value is small enough for the entry of its checkpoint. */
  readonly inline: { readonly copy: unknown } | undefined;
}

const inlineBytesMax = 256;
const placeholder = "[unable to serialize, circular reference is too complex to analyze]";
const placeholderBytes = new TextEncoder().encode(JSON.stringify(placeholder));

/** Throws a TypeError that begins with `subject` if the value cannot be serialized. */
export async function serialize(
  serde: SerializerProtocol,
  subject: string,
  value: unknown,
): Promise<Serialized> {
  // The serializer returns a Uint8Array itself, not a copy.
  const given = value instanceof Uint8Array ? new Uint8Array(value) : value;
  let serialized: Serialized;
  try {
    serialized = await serde.dumpsTyped(given);
  } catch (cause) {
    throw new TypeError(`${subject} cannot be serialized: ${String(cause)}`, { cause });
  }
  const [type, bytes] = serialized;
  if (isPlaceholder(bytes) && value !== placeholder)
    throw new TypeError(
      `${subject} cannot be serialized: it has a BigInt, or a toJSON or getter that throws; convert that value, or give LedgerSaver a serde for it`,
    );
  // JSON leaves out a function or a symbol, and an empty text could not be read.
  return type === "json" && bytes.length === 0 ? await serde.dumpsTyped(undefined) : serialized;
}

export function serializeChannel(
  serde: SerializerProtocol,
  channel: string,
  value: unknown,
): Promise<Serialized> {
  return serialize(serde, `the value of channel ${JSON.stringify(channel)}`, value);
}

/** Hands all values to the serializer before it returns. */
export function snapshotChannels(
  serde: SerializerProtocol,
  values: Readonly<Record<string, unknown>>,
): Promise<ChannelSnapshot[]> {
  return Promise.all(
    Object.entries(values).map(async ([channel, value]) => {
      const serialized = await serializeChannel(serde, channel, value);
      return { channel, value, serialized, inline: await inlineCopyOf(serde, serialized) };
    }),
  );
}

async function inlineCopyOf(
  serde: SerializerProtocol,
  [type, bytes]: Serialized,
): Promise<ChannelSnapshot["inline"]> {
  if (type !== "json" || bytes.length > inlineBytesMax) return undefined;
  try {
    return { copy: await serde.loadsTyped(type, bytes) };
  } catch {
    // This process cannot load the value. Like a large one, it gets an entry of its own.
    return undefined;
  }
}

function isPlaceholder(bytes: Uint8Array): boolean {
  return bytes.length === placeholderBytes.length && bytes.every((byte, at) => byte === placeholderBytes[at]);
}
