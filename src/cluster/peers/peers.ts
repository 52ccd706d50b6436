import { type Member, memberOf } from "../membership/member.ts";
import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import type { PeerAnswer, PeerCallKind, PeerRequest } from "./messages.ts";

export interface CallOptions {
  readonly timeoutMs: number;
  /** Nothing is sent, and PEER_UNREACHABLE comes of it, if there is no connection after so long; `timeoutMs` unless given. */
  readonly connectMs?: number;
  readonly signal?: AbortSignal | undefined;
}

/** Tells if a process is the one that counts as its node; `run` is undefined if it does not say which it is, as older versions. */
export type CountsAsNode = (nodeId: string, run: string | undefined) => boolean;

/** The other nodes, by node id. */
export interface Peers {
  /**
   * Asks a node, and resolves with its answer. Rejects with the LedgerError that the other node answered with; with UNAVAILABLE
   * PEER_UNREACHABLE if it was not reached, so that nothing was done; with UNAVAILABLE PEER_LOST if the connection broke
   * before it answered; with PEER_BUSY if too much is under way, so that nothing was done; with DEADLINE_EXCEEDED
   * PEER_TIMEOUT after `timeoutMs`; with CANCELLED PEER_CANCELLED when `signal` fires.
   */
  call<Kind extends PeerCallKind>(
    nodeId: string,
    kind: Kind,
    request: PeerRequest<Kind>,
    options: CallOptions,
  ): Promise<PeerAnswer<Kind>>;
  /**
   * Opens a stream of messages that another node sends until it or the caller ends it. Back-pressure reaches the sender.
   * `kind` and `body` are for the handler there. Throws what `call` rejects with, also for `connectMs`, for which there is no limit
   * unless it is given.
   */
  open(
    nodeId: string,
    kind: PeerStreamKind,
    body: Uint8Array,
    signal: AbortSignal,
    connectMs?: number,
  ): AsyncIterable<Uint8Array>;
}

export type PeerStreamKind = "watch" | "snapshot" | "group" | "relay";

/** What a node does for others. Methods reject with LedgerError. */
export interface PeerHandlers {
  call<Kind extends PeerCallKind>(
    fromNodeId: string,
    kind: Kind,
    request: PeerRequest<Kind>,
    signal: AbortSignal,
  ): Promise<PeerAnswer<Kind>>;
  open(
    fromNodeId: string,
    kind: PeerStreamKind,
    body: Uint8Array,
    signal: AbortSignal,
  ): AsyncIterable<Uint8Array>;
}

/** Returns HOST:PORT where a node takes connections of others; undefined if it is no member. One that seems dead may not be. */
export function peerAddressOf(nodeId: string, members: readonly Member[]): string | undefined {
  return memberOf(
    nodeId,
    members.filter(({ isSelf }) => !isSelf),
  )?.gossipAddress;
}

/** Returns the error of a call that did not get to its node: nothing was done. */
export function unreachable(
  nodeId: string,
  why: string,
  options: { retryAfterMs?: number; cause?: unknown } = {},
): LedgerError {
  const { retryAfterMs = 100, cause } = options;
  const facts = { reason: "PEER_UNREACHABLE", value: nodeId, retryAfterMs: Math.ceil(retryAfterMs) };
  return new LedgerError("UNAVAILABLE", `Cannot reach node ${nodeId}: ${why}`, facts, { cause });
}

/** Likewise, because there was no connection in time. */
export function unconnected(nodeId: string, afterMs: number): LedgerError {
  return unreachable(nodeId, `there was no connection within ${afterMs} ms`);
}

/** Returns the error of a call that was sent and not answered: nobody knows what was done. */
export function lost(nodeId: string, why: string): LedgerError {
  return refused("PEER_LOST", `Node ${nodeId} was lost before it answered: ${why}`, { value: nodeId });
}

/** Returns the refusal of more work than a node takes, or may be asked for, at the same time. */
export function busy(nodeId: string, what: string): LedgerError {
  return refused("PEER_BUSY", `Node ${nodeId} is busy: ${what}`, { value: nodeId });
}

export function deadlineExceeded(timeoutMs: number): LedgerError {
  return refused("PEER_TIMEOUT", `the other node did not answer within ${Math.round(timeoutMs)} ms`, {
    limit: timeoutMs,
  });
}

export function cancelled(): LedgerError {
  return refused("PEER_CANCELLED", "the call to another node was cancelled");
}

/** Returns the refusal of a message that has no place in one call. */
export function messageTooLarge(bytes: number, bytesMax: number = limits.peerMessageBytesMax): LedgerError {
  return refused(
    "PEER_MESSAGE_TOO_LARGE",
    `a message between nodes has ${bytes} bytes, more than ${bytesMax}`,
    { value: bytes, limit: bytesMax },
  );
}

/** Returns the refusal of a call that this version does not know. */
export function unknownCall(kind: number): LedgerError {
  return refused("PEER_CALL_UNKNOWN", `this node knows no call ${kind} of other nodes`, { value: kind });
}

/** Returns the answer to a process that does not count as the node whose id it has, or not yet: nothing was done. */
export function notLetIn(): LedgerError {
  return refused("PEER_STARTING", "this process of the node that asks is not let in");
}

/** Returns the answer of a node that is not ready to be asked. */
export function notReady(): LedgerError {
  return refused("PEER_STARTING", "this node does not answer other nodes yet");
}
