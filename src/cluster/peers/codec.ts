import { defined } from "../../core/defined.ts";
import { refused } from "../../core/reasons.ts";
import { codeNumbers, type ErrorFacts, LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { utf8Length } from "../../core/utf8.ts";
import { codeNames } from "../../api/rpc/connect-error.ts";
import type { PeerStreamKind } from "./peers.ts";
import { messages, type PeerAnswer, type PeerCallKind, type PeerRequest } from "./messages.ts";
import { convert, decode, double, encode, field, message, optional, text, uint } from "./wire.ts";

const streamKinds: readonly PeerStreamKind[] = ["watch", "snapshot", "group", "relay"];
const calls = new Map(Object.entries(messages).map(([kind, [number]]) => [number, kind as PeerCallKind]));

/** Returns the number of a call, as the proto's CallKind. */
export function callNumber(kind: PeerCallKind): number {
  return messages[kind][0];
}

/** Returns the kind of call that another node names by a number; undefined if there is none. */
export function callOf(number: number): PeerCallKind | undefined {
  return calls.get(number);
}

/** Returns the number of a stream, as the proto's StreamKind. */
export function streamNumber(kind: PeerStreamKind): number {
  return streamKinds.indexOf(kind) + 1;
}

export function streamOf(number: number): PeerStreamKind | undefined {
  return streamKinds[number - 1];
}

/** Returns a request as it travels. */
export function writeRequest<Kind extends PeerCallKind>(kind: Kind, request: PeerRequest<Kind>): Uint8Array {
  return encode(messages[kind][1], request);
}

/** Reads a request; its arrays are views of `bytes`. Throws LedgerError INVALID_ARGUMENT naming the field at fault. */
export function readRequest<Kind extends PeerCallKind>(kind: Kind, bytes: Uint8Array): PeerRequest<Kind> {
  return decode(messages[kind][1], bytes);
}

/** Returns an answer as it travels. */
export function writeAnswer<Kind extends PeerCallKind>(kind: Kind, answer: PeerAnswer<Kind>): Uint8Array {
  return encode(messages[kind][2], answer);
}

/** Reads an answer; its arrays are views of `bytes`. Throws LedgerError INTERNAL PEER_ANSWER_INVALID naming the field at fault. */
export function readAnswer<Kind extends PeerCallKind>(kind: Kind, bytes: Uint8Array): PeerAnswer<Kind> {
  try {
    return decode(messages[kind][2], bytes);
  } catch (error) {
    if (!(error instanceof LedgerError)) throw error;
    const why = `another node answered ${kind} with something that is no answer: ${error.message}`;
    const facts = { ...error.facts, reason: "PEER_ANSWER_INVALID" };
    throw new LedgerError("INTERNAL", why, facts, { cause: error });
  }
}

type Fact = NonNullable<ErrorFacts["value"]>;

const textMax = limits.peerErrorTextBytesMax;
const words = convert(text(textMax), (value) => value, cut);
const fact = convert(
  message({ text: optional(1, words), number: optional(2, double), integer: optional(3, words) }),
  ({ text: said = "", number, integer }): Fact => {
    if (integer === undefined) return number ?? said;
    return /^-?\d{1,400}$/.test(integer) ? BigInt(integer) : integer;
  },
  (value) => ({
    text: typeof value === "string" ? value : undefined,
    number: typeof value === "number" ? value : undefined,
    integer: typeof value === "bigint" ? value.toString() : undefined,
  }),
);
const peerError = message({
  code: field(1, uint(), 0),
  message: field(2, words, ""),
  reason: field(3, words, ""),
  field: optional(4, words),
  value: optional(5, fact),
  limit: optional(6, fact),
  remedy: optional(7, words),
  sequence: optional(8, uint()),
  retryAfterMs: optional(9, uint()),
});

/** Returns an error as another node reads it with {@link readError}: its code, sentence and facts; long text is cut. */
export function writeError({ code, message: whole, facts }: LedgerError): Uint8Array {
  const { reason, field: at, value, limit, remedy, sequence, retryAfterMs } = facts;
  const ending = remedy === undefined ? "" : `; ${remedy}`;
  return encode(peerError, {
    code: codeNumbers[code],
    reason,
    field: at,
    value,
    limit,
    remedy,
    sequence,
    message: whole.endsWith(ending) ? whole.slice(0, whole.length - ending.length) : whole,
    retryAfterMs: retryAfterMs === undefined ? undefined : Math.ceil(retryAfterMs),
  });
}

/** Returns the error that another node has sent; bytes that are none become an error that says so. */
export function readError(bytes: Uint8Array): LedgerError {
  try {
    const { code, message: sentence, reason, ...rest } = decode(peerError, bytes);
    const facts = { reason: reason || "INTERNAL", ...defined(rest) };
    return new LedgerError(codeNames.get(code) ?? "INTERNAL", sentence, facts);
  } catch (cause) {
    const why = "another node has failed with an error that this one cannot read";
    return refused("PEER_ANSWER_INVALID", why, {}, { cause });
  }
}

/** Text of errors may hold what a client has sent. */
function cut(value: string): string {
  const formed = value.toWellFormed();
  if (utf8Length(formed) <= textMax) return formed;
  return `${formed.slice(0, Math.floor(textMax / 3) - 1).toWellFormed()}…`;
}
