/**
 * A watch of the members that outlives its connections: what changed while there was none is told as changes.
 *
 * @module
 */

import { equals } from "@bufbuild/protobuf";
import {
  type Member,
  MemberChangeKind,
  MemberSchema,
  MemberState,
  type WatchMembersResponse,
} from "../gen/converge/ledger/v1/membership_pb.ts";
import { reconnecting } from "./lively-stream.ts";
import type { RetryPolicy } from "./retry.ts";

export interface MemberWatchOptions {
  /** How often a quiet server sends a sign of life. After three times this long without one the client reconnects. */
  readonly heartbeatMs?: number;
  /** Ends the watch, which then throws the signal's reason. */
  readonly signal?: AbortSignal;
}

/** What a watch of the members delivers. */
export type MemberWatchItem =
  /** All members as they were when the watch began. Once, and first. */
  | { readonly kind: "members"; readonly members: readonly Member[] }
  | { readonly kind: "change"; readonly change: MemberChangeKind; readonly member: Member };

/** Opens one connection. */
export type OpenMemberWatch = (
  request: { readonly heartbeatMs: number },
  signal: AbortSignal,
) => AsyncIterable<WatchMembersResponse>;

/** Yields the members and then their changes until the signal is aborted or the server refuses. */
export function watchMembers(
  open: OpenMemberWatch,
  { signal, heartbeatMs = 15_000 }: MemberWatchOptions,
  policy: RetryPolicy,
): AsyncGenerator<MemberWatchItem, never> {
  let known: Map<string, Member> | undefined;
  let listed: Map<string, Member> | undefined;
  const connect = (both: AbortSignal): AsyncIterable<WatchMembersResponse> => {
    listed = new Map();
    return open({ heartbeatMs }, both);
  };
  const read = ({ event }: WatchMembersResponse): Iterable<MemberWatchItem> => {
    if (event.case === "member") listed?.set(event.value.name, event.value);
    else if (event.case === "complete" && listed !== undefined) {
      const items = itemsOf(known, listed);
      known = listed;
      listed = undefined;
      return items;
    } else if (event.case === "change" && event.value.member !== undefined) {
      const { kind: change, member } = event.value;
      if (change === MemberChangeKind.FORGOTTEN) known?.delete(member.name);
      else known?.set(member.name, member);
      return [{ kind: "change", change, member }];
    }
    return [];
  };
  return reconnecting({ open: connect, read, heartbeatMs, signal }, policy);
}

/** Returns what a new list of members says to who knew `known`; undefined if this is the first list. */
function* itemsOf(
  known: ReadonlyMap<string, Member> | undefined,
  listed: ReadonlyMap<string, Member>,
): Generator<MemberWatchItem> {
  if (known === undefined) {
    yield { kind: "members", members: [...listed.values()] };
    return;
  }
  for (const member of listed.values()) {
    const change = changeBetween(known.get(member.name), member);
    if (change !== undefined) yield { kind: "change", change, member };
  }
  for (const member of known.values()) {
    if (!listed.has(member.name)) yield { kind: "change", change: MemberChangeKind.FORGOTTEN, member };
  }
}

function changeBetween(before: Member | undefined, after: Member): MemberChangeKind | undefined {
  if (before === undefined) return MemberChangeKind.JOINED;
  if (before.state === MemberState.SUSPECT && after.state === MemberState.ALIVE)
    return MemberChangeKind.RECOVERED;
  if (before.state !== after.state) return changesTo[after.state] ?? MemberChangeKind.UPDATED;
  // A server that was restarted has seen everybody since then.
  const { stateSinceNs } = after;
  return equals(MemberSchema, { ...before, stateSinceNs }, after) ? undefined : MemberChangeKind.UPDATED;
}

/** A state that this version does not know has none. */
const changesTo: Readonly<Partial<Record<MemberState, MemberChangeKind>>> = {
  [MemberState.ALIVE]: MemberChangeKind.JOINED,
  [MemberState.SUSPECT]: MemberChangeKind.SUSPECTED,
  [MemberState.DEAD]: MemberChangeKind.DIED,
  [MemberState.LEFT]: MemberChangeKind.LEFT,
};
