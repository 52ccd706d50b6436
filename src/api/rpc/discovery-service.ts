import { refused } from "../../core/reasons.ts";
import type { MessageInitShape } from "@bufbuild/protobuf";
import type { ServiceImpl } from "@connectrpc/connect";
import { LedgerError } from "../../core/errors.ts";
import { hex } from "../../core/hex.ts";
import { limits } from "../../core/limits.ts";
import type { Clock, Random } from "../../core/ports.ts";
import { checkContextId, checkText } from "../../core/validate.ts";
import { SharedPool } from "../../core/shared-pool.ts";
import {
  DiscoveryService,
  type DiscoveryServiceJoinResponseSchema,
  type DiscoveryServiceMembersResponseSchema,
  GroupChangeKind,
} from "../../gen/converge/ledger/v1/discovery_pb.ts";
import { MemberState as StateNumber } from "../../gen/converge/ledger/v1/membership_pb.ts";
import type { GroupJoin, Groups, GroupView, ServerState } from "../../record/groups/groups-port.ts";
import type { GroupChange, GroupSink } from "../../record/groups/groups.ts";
import { checkHeartbeat } from "../../record/ledger/request-checks.ts";
import { Bell, streamed } from "./bell.ts";
import { toConnectError } from "./connect-error.ts";
import { passOf } from "./guard.ts";
import { served, type Served } from "./router.ts";
import { releaseOnAbort } from "../../system/tasks/release-on-abort.ts";

interface DiscoveryParts {
  readonly groups: Groups;
  readonly clock: Pick<Clock, "nowNs">;
  readonly random: Random;
  /** Streams end when it fires. */
  readonly draining: AbortSignal;
}

/** Returns DiscoveryService as the listeners serve it. */
export function discoveryOf(parts: DiscoveryParts): Served {
  return served(DiscoveryService, createDiscoveryService(parts));
}

/** converge.ledger.v1.DiscoveryService over groups; errors are LedgerErrors. */
export function createDiscoveryService(parts: DiscoveryParts): ServiceImpl<typeof DiscoveryService> {
  const { groups, clock, random, draining } = parts;
  const streams = new SharedPool(limits.groupStreamsMax);
  const newId = (): string => {
    const bytes = new Uint8Array(16);
    random.fill(bytes);
    return hex(bytes);
  };
  return {
    async *join({ contextId, memberId: asked, name, metadata, heartbeatMs }, context) {
      checkContextId(contextId);
      checkLabel("member_id", asked);
      checkLabel("name", name);
      checkGroupMetadata(metadata);
      checkHeartbeat(heartbeatMs);
      const share = streams.take(passOf(context).caller, 1);
      if (share === undefined) throw tooManyStreams();
      const cut = new AbortController();
      share.onCut(() => cut.abort(toConnectError(tooManyStreams())));
      const memberId = asked === "" ? newId() : asked;
      const either = AbortSignal.any([context.signal, draining, cut.signal]);
      using _ = releaseOnAbort(either, () => share.close());
      const join = { contextId, memberId, name, metadata };
      for await (const item of groupStream(groups, join, heartbeatMs, either))
        yield { event: eventOf(item, memberId) };
    },

    async members({ contextId }, { signal }) {
      checkContextId(contextId);
      return groupViewMessage(await groups.view(contextId, signal));
    },

    async broadcast({ contextId, payload, fromMemberId }, context) {
      checkContextId(contextId);
      checkGroupPayload(payload);
      checkLabel("from_member_id", fromMemberId);
      const id = newId();
      const message = { id, fromMemberId, payload, sentAtNs: clock.nowNs() };
      return {
        id,
        members: await groups.broadcast(contextId, message, context.signal, passOf(context).caller),
      };
    },
  };
}

function tooManyStreams(): LedgerError {
  const { groupStreamsMax: limit } = limits;
  return refused("GROUP_STREAMS_TOO_MANY", `the server has ${limit} streams of members of groups`, {
    value: limit,
    limit,
  });
}

type SinkEvent = Parameters<GroupSink["event"]>[0];

/** What a stream of a member brings. */
export type GroupItem = SinkEvent | { readonly kind: "heartbeat" };

/**
 * Makes somebody a member, and iterates over what it hears until `signal` fires; throws its reason if the client is to be
 * told. A consumer that falls too far behind is cut: GROUP_MEMBER_TOO_SLOW. The member is gone when the iteration ends, however
 * it ends.
 */
export async function* groupStream(
  groups: Pick<Groups, "join">,
  join: GroupJoin,
  heartbeatMs: number,
  signal: AbortSignal,
): AsyncGenerator<GroupItem> {
  const unsent = new UnsentEvents();
  const seat = await groups.join(join, unsent, signal);
  // One that is too slow is no member while it catches up.
  unsent.close = () => seat.leave();
  if (unsent.failure() !== undefined) seat.leave();
  yield* streamed<GroupItem>(unsent, signal, heartbeatMs, { kind: "heartbeat" });
}

/** What one stream has been told and its client has not taken; bounded. */
class UnsentEvents implements GroupSink {
  readonly #events: SinkEvent[] = [];
  #bytes = 0;
  #failure: LedgerError | undefined;
  readonly bell = new Bell();
  /** Ends the membership; also called when the client is found to be too slow. */
  close = (): void => {};

  /** Why nothing more comes. */
  failure(): LedgerError | undefined {
    return this.#failure;
  }

  event(event: SinkEvent): void {
    if (this.#failure !== undefined) return;
    this.#events.push(event);
    this.#bytes += bytesOf(event);
    if (this.#events.length > limits.groupUnsentEventsMax || this.#bytes > limits.groupUnsentBytesMax) {
      // What waits would only delay the news that there is a gap.
      this.#events.length = 0;
      this.ended(tooSlow());
      // Not now: whoever tells many of one event tells the others first.
      queueMicrotask(() => this.close());
    }
    this.bell.ring();
  }

  ended(error: LedgerError): void {
    this.#failure ??= error;
    this.bell.ring();
  }

  *take(): Generator<SinkEvent> {
    for (let event = this.#events.shift(); event !== undefined; event = this.#events.shift()) {
      this.#bytes -= bytesOf(event);
      yield event;
    }
  }
}

/** The list that comes first is bounded by the size of a group, not by what is unsent. */
function bytesOf(event: SinkEvent): number {
  return event.kind === "message" ? event.message.payload.length : 0;
}

function tooSlow(): LedgerError {
  const { groupUnsentEventsMax: events, groupUnsentBytesMax: bytes } = limits;
  const text = `the stream has fallen behind its group by more than ${events} events or ${bytes} bytes`;
  return refused("GROUP_MEMBER_TOO_SLOW", text, { limit: events });
}

function groupViewMessage(view: GroupView): MessageInitShape<typeof DiscoveryServiceMembersResponseSchema> {
  return {
    members: [...view.members],
    servers: view.servers.map(({ rpcAddress = "", httpAddress = "", state, ...server }) => ({
      ...server,
      rpcAddress,
      httpAddress,
      state: memberStateNumber(state),
    })),
    watchers: view.watchers.map(({ error = "", ...watching }) => ({ ...watching, error })),
  };
}

function eventOf(
  item: GroupItem,
  memberId: string,
): NonNullable<MessageInitShape<typeof DiscoveryServiceJoinResponseSchema>["event"]> {
  switch (item.kind) {
    case "joined":
      return { case: "joined", value: { memberId, members: [...item.members] } };
    case "message":
      return { case: "message", value: item.message };
    case "change": {
      const kind = GroupChangeKind[item.change.toUpperCase() as Uppercase<GroupChange>];
      return { case: "change", value: { kind, member: item.member } };
    }
    case "heartbeat":
      return { case: "heartbeat", value: {} };
  }
}

/** Throws INVALID_ARGUMENT if a member says more about itself than everybody in its group is to be sent. */
function checkGroupMetadata(metadata: Readonly<Record<string, string>>): void {
  const pairs = Object.entries(metadata);
  const { groupMetadataPairsMax: pairsMax, groupMetadataBytesMax: bytesMax } = limits;
  if (pairs.length > pairsMax) throw tooLong(`metadata has ${pairs.length} pairs`, pairs.length, pairsMax);
  const bytes = pairs.reduce(
    (sum, [name, value]) => sum + checkText("metadata", name) + checkText("metadata", value),
    0,
  );
  if (bytes > bytesMax) throw tooLong(`metadata is ${bytes} bytes`, bytes, bytesMax);
}

/** Throws RESOURCE_EXHAUSTED if a message is too long for a group. */
function checkGroupPayload(payload: Uint8Array): void {
  const { groupPayloadBytesMax: limit } = limits;
  if (payload.length <= limit) return;
  throw refused("GROUP_PAYLOAD_TOO_LARGE", `payload is ${payload.length} bytes, more than ${limit}`, {
    field: "payload",
    value: payload.length,
    limit,
  });
}

/** Checks the id or name of a member, which may be empty. Throws INVALID_ARGUMENT. */
function checkLabel(field: "member_id" | "from_member_id" | "name", text: string): void {
  const bytesMax = field === "name" ? limits.groupMemberNameBytesMax : limits.groupMemberIdBytesMax;
  const bytes = checkText(field, text);
  if (bytes <= bytesMax && !/\p{Cc}/u.test(text)) return;
  const said = `${field} is not up to ${bytesMax} bytes without control characters`;
  throw new LedgerError("INVALID_ARGUMENT", said, {
    reason: field === "name" ? "GROUP_MEMBER_NAME_INVALID" : "GROUP_MEMBER_ID_INVALID",
    field,
    value: text.slice(0, 64),
    limit: bytesMax,
    remedy: "choose a short text that fits on a line",
  });
}

function tooLong(said: string, value: number, limit: number): LedgerError {
  return refused("GROUP_METADATA_TOO_LONG", `${said}, more than ${limit}`, {
    field: "metadata",
    value,
    limit,
  });
}

export function memberStateNumber(state: ServerState | undefined): StateNumber {
  return state === undefined
    ? StateNumber.UNSPECIFIED
    : StateNumber[state.toUpperCase() as Uppercase<ServerState>];
}
