import { create, type MessageInitShape } from "@bufbuild/protobuf";
import type { ServiceImpl } from "@connectrpc/connect";
import type { Cluster, GossipStatus } from "./cluster.ts";
import type { JoinOutcome, KeyReport, KeyRequest, Member, MemberChange } from "./member.ts";
import { quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { requirePeerAddress } from "../../core/peer-address.ts";
import { refused } from "../../core/reasons.ts";
import { utf8Length } from "../../core/utf8.ts";
import type { WriteCopies } from "../../core/write-copies.ts";
import {
  type GossipKeyReport,
  GossipKeyReportSchema,
  type GossipStatusSchema,
  type JoinOutcomeSchema,
  type Member as MemberMessage,
  MemberChangeKind as KindNumber,
  MemberSchema,
  type MembershipService,
  WatchMembersResponseSchema,
  WriteCopies as CopiesNumber,
} from "../../gen/converge/ledger/v1/membership_pb.ts";
import { memberStateNumber } from "../../api/rpc/discovery-service.ts";
import { checkHeartbeat } from "../../record/ledger/request-checks.ts";
import { Bell, streamed } from "../../api/rpc/bell.ts";
import { releaseOnAbort } from "../../system/tasks/release-on-abort.ts";
import { keyLengths } from "../swim/wire/keyring.ts";

/** converge.ledger.v1.MembershipService over a cluster; errors are LedgerErrors. Watches end when `draining` fires. */
export function createMembershipService(
  cluster: Cluster,
  draining: AbortSignal,
): ServiceImpl<typeof MembershipService> {
  const watchers = new Set<AbortSignal>();
  const command = commandGate();
  const changeKeys = (request: KeyRequest, signal: AbortSignal): Promise<GossipKeyReport> =>
    command(async () => {
      if (request.operation === "add") checkGossipKey(request.key);
      else if (request.operation !== "list") checkGossipKeyId(request.id);
      return keyReportMessage(await cluster.keys(request, signal));
    });
  return {
    members() {
      return {
        gossip: gossipMessage(cluster.status()),
        members: cluster.members().map(memberMessage),
      };
    },

    async *watchMembers({ heartbeatMs }, { signal }) {
      checkHeartbeat(heartbeatMs);
      if (watchers.size >= limits.memberWatchersMax)
        throw refused("TOO_MANY_WATCHERS", `the server has ${watchers.size} watchers of members`, {
          value: watchers.size,
          limit: limits.memberWatchersMax,
          remedy: "retry when others have ended",
        });
      const either = AbortSignal.any([signal, draining]);
      watchers.add(either);
      using _ = releaseOnAbort(either, () => watchers.delete(either));
      for await (const event of memberStream(cluster, heartbeatMs, either))
        yield create(WatchMembersResponseSchema, { event });
    },

    join: ({ addresses }, { signal }) =>
      command(async () => {
        checkJoinAddresses(addresses);
        const outcomes = await cluster.join(addresses, signal);
        return { outcomes: outcomes.map(outcomeMessage) };
      }),

    leave: (_, { signal }) =>
      command(async () => {
        await cluster.leave(signal);
        return {};
      }),

    forgetMember: ({ name }) =>
      command(async () => {
        checkMemberName(name);
        await cluster.forget(name);
        return {};
      }),

    listGossipKeys: (_, { signal }) => changeKeys({ operation: "list" }, signal),

    addGossipKey: ({ key }, { signal }) => changeKeys({ operation: "add", key }, signal),

    useGossipKey: ({ id }, { signal }) => changeKeys({ operation: "use", id }, signal),

    removeGossipKey: ({ id }, { signal }) => changeKeys({ operation: "remove", id }, signal),
  };
}

/** Returns what runs commands, so many at a time, and refuses others: each of them may speak to every member. */
function commandGate(): <T>(run: () => Promise<T>) => Promise<T> {
  let running = 0;
  return async (run) => {
    if (running >= limits.clusterCommandsMax)
      throw refused("OVERLOADED", `${running} commands to the cluster are on their way`, {
        value: running,
        limit: limits.clusterCommandsMax,
        remedy: "send it again when they are done",
        retryAfterMs: 1000,
      });
    running += 1;
    try {
      return await run();
    } finally {
      running -= 1;
    }
  };
}

/** Throws INVALID_ARGUMENT unless a Join names places that can be. */
function checkJoinAddresses(addresses: readonly string[]): void {
  const { joinAddressesMax: limit } = limits;
  const facts = {
    field: "addresses",
    value: addresses.length,
    limit,
    remedy: "name a few nodes that others know",
  };
  if (addresses.length === 0) throw refused("JOIN_ADDRESSES_MISSING", "addresses is empty", facts);
  if (addresses.length > limit)
    throw refused(
      "JOIN_ADDRESSES_TOO_MANY",
      `addresses has ${addresses.length} places, more than ${limit}`,
      facts,
    );
  for (const address of addresses) requirePeerAddress(address);
}

/** Throws INVALID_ARGUMENT unless a text can be the name of a member. */
function checkMemberName(name: string): void {
  const { memberNameBytesMax: limit } = limits;
  const bytes = utf8Length(name);
  const facts = { field: "name", value: bytes, limit, remedy: "name a member as Members does" };
  if (bytes === 0) throw refused("MEMBER_NAME_MISSING", "name is missing", facts);
  if (bytes > limit)
    throw refused("MEMBER_NAME_TOO_LONG", `name is ${bytes} bytes, more than ${limit}`, facts);
}

/** Throws INVALID_ARGUMENT unless a key can be one of AES-128, AES-192 or AES-256. The error does not tell it. */
function checkGossipKey(key: Uint8Array): void {
  if (keyLengths.includes(key.length)) return;
  throw refused("GOSSIP_KEY_LENGTH", `key is ${key.length} bytes, not ${keyLengths.join(", ")}`, {
    field: "key",
    value: key.length,
    limit: 32,
    remedy: "send 32 random bytes",
  });
}

/** Throws INVALID_ARGUMENT unless a text can be the id of a key. */
function checkGossipKeyId(id: string): void {
  if (/^[0-9a-f]{16}$/.test(id)) return;
  throw refused("GOSSIP_KEY_ID_INVALID", `id ${quote(id)} is not 16 hexadecimal digits in lower case`, {
    field: "id",
    value: id.slice(0, 64),
    limit: 16,
  });
}

/** What a watch of the members brings. */
type MemberEvent = NonNullable<MessageInitShape<typeof WatchMembersResponseSchema>["event"]>;

/**
 * Iterates over the members as they are, and then over their changes, at the pace of the consumer: what it has not taken
 * is kept once for each member. Ends when `signal` fires, and throws its reason if the client is to be told.
 */
async function* memberStream(
  cluster: Pick<Cluster, "members" | "onChange">,
  heartbeatMs: number,
  signal: AbortSignal,
): AsyncGenerator<MemberEvent> {
  const members = cluster.members();
  const pending = new PendingChanges(members.map(({ name }) => name));
  const bell = new Bell();
  const unsubscribe = cluster.onChange((change) => {
    pending.put(change);
    bell.ring();
  });
  const first: MemberEvent[] = members.map((member) => ({ case: "member", value: memberMessage(member) }));
  first.push({ case: "complete", value: {} });
  const source = {
    bell,
    *take(): Generator<MemberEvent> {
      yield* first.splice(0);
      for (let change = pending.take(); change !== undefined; change = pending.take())
        yield { case: "change", value: changeMessage(change) };
    },
    close: unsubscribe,
  };
  yield* streamed(source, signal, heartbeatMs, { case: "heartbeat", value: {} });
}

const copies: Readonly<Record<WriteCopies, CopiesNumber>> = {
  "1": CopiesNumber.ONE,
  majority: CopiesNumber.MAJORITY,
  all: CopiesNumber.ALL,
};

function changeMessage({ kind, member }: MemberChange) {
  return { kind: KindNumber[kind.toUpperCase() as Uppercase<typeof kind>], member: memberMessage(member) };
}

function memberMessage(member: Member): MemberMessage {
  const { name, state, isSelf, incarnation, stateSinceMs, gossipAddress, tags } = member;
  return create(MemberSchema, {
    // Tags that the message has a field for are called the same there.
    ...tags,
    name,
    state: memberStateNumber(state),
    isSelf,
    incarnation: BigInt(incarnation),
    stateSinceNs: BigInt(Math.floor(stateSinceMs)) * 1_000_000n,
    gossipAddress,
    writeCopies: tags.writeCopies === undefined ? CopiesNumber.UNSPECIFIED : copies[tags.writeCopies],
    readOnly: tags.canWrite === false,
    leaving: tags.isLeaving === true,
  });
}

function outcomeMessage(outcome: JoinOutcome): MessageInitShape<typeof JoinOutcomeSchema> {
  const { address, members, error = "", isRefused } = outcome;
  return { address, members, error, reason: isRefused === true ? "SETTINGS_DIFFER" : "" };
}

function gossipMessage(status: GossipStatus | undefined): MessageInitShape<typeof GossipStatusSchema> {
  if (status === undefined) return { on: false };
  const { address, profile, isEncrypted, label, healthScore } = status;
  return { on: true, address, timing: profile, encrypted: isEncrypted, label, healthScore };
}

function keyReportMessage({ keys, failures }: KeyReport): GossipKeyReport {
  return create(GossipKeyReportSchema, {
    keys: keys.map(({ id, members, primaryOf }) => ({
      id,
      members: members.toSorted(),
      primaryOf: primaryOf.toSorted(),
    })),
    failures: [...failures],
  });
}

/**
 * Changes that one watcher has not been told of, one for each member. It holds at most the members there are and those
 * that the watcher knows of, however long it does not take any.
 */
export class PendingChanges {
  /** In the order in which they are told. */
  readonly #changes = new Map<string, MemberChange>();
  /** Names that the watcher was told of, and not that they are forgotten. */
  readonly #known: Set<string>;

  /** `known` are the members that the watcher hears of otherwise. */
  constructor(known: readonly string[]) {
    this.#known = new Set(known);
  }

  put(change: MemberChange): void {
    const { name } = change.member;
    const earlier = this.#changes.get(name);
    this.#changes.delete(name);
    // Who never heard of it need not hear that it is no more.
    if (change.kind === "forgotten" && !this.#known.has(name)) return;
    this.#changes.set(name, earlier === undefined ? change : joined(earlier, change));
  }

  /** Returns the oldest change, which the watcher is then told of; undefined if there is none. */
  take(): MemberChange | undefined {
    const [change] = this.#changes.values();
    if (change === undefined) return undefined;
    const { name } = change.member;
    this.#changes.delete(name);
    if (change.kind === "forgotten") this.#known.delete(name);
    else this.#known.add(name);
    return change;
  }
}

/** That a member says something else about itself is part of any other change. */
function joined(earlier: MemberChange, later: MemberChange): MemberChange {
  return later.kind === "updated" ? { kind: earlier.kind, member: later.member } : later;
}
