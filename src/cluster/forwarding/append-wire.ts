/**
 * `AppendRequest` and `AppendAnswer` for the node that forwards an append. The generated codecs cost several times as much.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import type { AppendInput } from "../../core/validate.ts";
import {
  bool,
  bytes,
  type Carried,
  decode,
  encode,
  field,
  list,
  message,
  optional,
  text,
  uint,
} from "../peers/wire.ts";

export interface AppendCall<Inputs> {
  readonly contextId: string;
  readonly given: Inputs;
  readonly minCopies: number;
  readonly salt: boolean;
  readonly author?: string | undefined;
}

const anyText = text(limits.peerMessageBytesMax);
const anyBytes = bytes(limits.peerMessageBytesMax);
const noBytes: Uint8Array = new Uint8Array(0);

const request = message({
  contextId: field(1, anyText, ""),
  key: field(2, anyText, ""),
  payload: field(3, anyBytes, noBytes),
  metadata: list(4, message({ name: field(1, anyText), value: field(2, anyText) }), Infinity),
  idempotencyKey: field(6, anyText, ""),
  minCopies: field(8, uint(), 0),
  salt: field(9, bool, false),
});

const answer = message({
  entry: field(1, anyBytes, noBytes),
  duplicate: field(2, bool, false),
  durability: optional(3, message({ copies: field(1, uint(), 0), holders: field(2, uint(), 0) })),
});

/** Takes a checked input, and leaves out its author. Returns undefined if it has causes or a Lamport time. */
export function encodeSimpleAppend({
  contextId,
  given,
  minCopies,
  salt,
}: AppendCall<AppendInput>): Uint8Array | undefined {
  const { key, payload, idempotencyKey, causes, receivedLamport } = given;
  if (causes !== undefined || receivedLamport !== 0n) return undefined;
  const metadata = Array.from(given.metadata, ([name, value]) => ({ name, value }));
  return encode(request, { contextId, key, payload, metadata, idempotencyKey, minCopies, salt });
}

export function decodeAppendAnswer(body: Uint8Array): Carried<typeof answer> {
  return decode(answer, body);
}
