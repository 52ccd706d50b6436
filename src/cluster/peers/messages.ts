/**
 * What nodes ask of each other, and answer, as `proto/converge/peer/v1/peer.proto` has it. Every request is answered once, or
 * fails; a request that failed may have been carried out.
 *
 * @module
 */

import { hashBytes } from "../../core/hasher.ts";
import { type Epoch, noEpoch } from "../rules/epoch.ts";
import { LedgerError } from "../../core/errors.ts";
import { hex, unhex } from "../../core/hex.ts";
import { limits } from "../../core/limits.ts";
import { utf8Length } from "../../core/utf8.ts";
import { checkContextId } from "../../core/validate.ts";
import type { GroupMember, GroupMessage } from "../../record/groups/groups.ts";
import type {
  AnnounceRefusal,
  AnnounceRequest,
  DigestResult,
  Holding,
  PeerFork,
  PeerRow,
  PrepareResult,
  ReplicateResult,
} from "../rules/peer-messages.ts";
import { claimStages, type RunClaim, type RunVerdict } from "../rules/runs.ts";
import {
  bool,
  bytes,
  type Carried,
  checked,
  choice,
  convert,
  counted,
  field,
  type Field,
  list,
  message,
  optional,
  recurring,
  text,
  uint,
  Unfit,
  type Wire,
} from "./wire.ts";

const noBytes: Uint8Array = new Uint8Array(0);
export const runBytes = 8;
const nsPerSecond = 1_000_000_000n;

const hash = bytes(hashBytes, hashBytes);
const nodeId = recurring(digits(16));
const holders = (number: number): Field<readonly string[]> => list(number, nodeId, limits.holdersMax);
export const number = (at: number, max?: number): Field<number> => field(at, uint(max), 0);
export const nothing = message<object>({});

export const contextId = checked(text(limits.contextIdBytesMax), (id) => {
  try {
    checkContextId(id);
  } catch (error) {
    throw error instanceof LedgerError ? new Unfit(error.message) : error;
  }
});
const context = message({ contextId: field(1, contextId) });

const epoch = checked(
  message<Epoch>({ counter: number(1), nodeId: field(2, nodeId, "") }),
  ({ counter, nodeId: writer }) => {
    if ((counter === 0) !== (writer === "")) throw new Unfit("does not go with the counter", {}, "node_id");
  },
);

const position = message({ latest: number(1), root: field(2, hash) });

/** An entry, counted with all others of its message. */
const row = counted(
  message<PeerRow>({ contentHash: field(1, hash), wire: field(2, bytes(limits.entryWireBytesMax, 1)) }),
  limits.peerRowsMax,
);
const rows = (at: number): Field<readonly PeerRow[]> => list(at, row, limits.peerRowsMax);
const offered = message({
  contentHash: field(1, hash),
  wire: field(2, bytes(limits.entryWireBytesMax, 1)),
  sequence: field(3, uint(Number.MAX_SAFE_INTEGER, 1)),
});

const holding = convert(
  message({
    position: field(1, position),
    holders: holders(2),
    promised: field(3, epoch, noEpoch),
    accepted: field(4, epoch, noEpoch),
    committed: number(5),
    leaving: field(6, bool, false),
  }),
  ({ position: end, ...rest }): Holding => ({ ...end, ...rest }),
  ({ latest, root, ...rest }) => ({ position: { latest, root }, ...rest }),
);

const upTo = message({ latest: number(1) });
const refused = message({ promised: field(1, epoch, noEpoch) });
const notHolder = message({ holders: holders(1) });
const result = choice<ReplicateResult>({
  stored: [1, upTo],
  refused: [2, refused],
  gap: [3, upTo],
  behind: [4, upTo],
  "not-holder": [5, notHolder],
  busy: [6, nothing],
});

/** Several requests begin so. */
const begun = { contextId: field(1, contextId), epoch: field(2, epoch, noEpoch), holders: holders(3) };

const item = message({
  ...begun,
  after: number(4),
  rootAfter: field(5, hash),
  rows: rows(6),
  committed: number(7),
});

/** A run of neighbouring nodes on one level of a context's tree. */
const run = message({
  level: number(1, 53),
  first: number(2),
  count: number(3, limits.peerRunNodesMax),
});

/** The numbers of some of the 256 buckets of a digest. */
const buckets = convert(
  bytes(256),
  (all): readonly number[] => [...all],
  (all) => Uint8Array.from(all),
);

/** A context as anti-entropy compares it. */
const digestEntry = message({
  contextId: field(1, contextId),
  latest: number(2),
  committed: number(3),
  accepted: field(4, epoch, noEpoch),
  /** SHA-256(context id ‖ committed ‖ root of the committed entries). */
  item: field(5, hash, noBytes),
});

const secondsMax = Number(limits.timeNsMax / nsPerSecond) - 1;
const seconds = (at: number): Field<number> => number(at, secondsMax);
const nanoseconds = (at: number): Field<number> => number(at, Number(nsPerSecond) - 1);
const fromNs = (ns: bigint): { readonly seconds: number; readonly nanoseconds: number } => ({
  seconds: Number(ns / nsPerSecond),
  nanoseconds: Number(ns % nsPerSecond),
});
const toNs = (time: { readonly seconds: number; readonly nanoseconds: number }): bigint =>
  BigInt(time.seconds) * nsPerSecond + BigInt(time.nanoseconds);
const time = convert(message({ seconds: seconds(1), nanoseconds: nanoseconds(2) }), toNs, fromNs);

const fork = convert(
  message({
    after: number(1),
    count: number(2),
    hashes: hashes(3, limits.forkHashesMax),
    winner: field(4, epoch, noEpoch),
    loser: field(5, epoch, noEpoch),
    seconds: seconds(6),
    nanoseconds: nanoseconds(7),
  }),
  ({ seconds: whole, nanoseconds: part, ...rest }): PeerFork => {
    if (rest.hashes.length > rest.count * hashBytes)
      throw new Unfit(`has more than ${rest.count} elements`, {}, "hashes");
    return { ...rest, foundAtNs: toNs({ seconds: whole, nanoseconds: part }) };
  },
  ({ foundAtNs, ...rest }) => ({ ...rest, ...fromNs(foundAtNs) }),
);
/** What a node knows of the forks of a context. */
const forkNews = {
  /** Of every record it has 8 bytes, packed, that change with whatever is in it. */
  known: field(2, packed(8, limits.forksPerContextMax), noBytes),
  /** Records that the other one lacks. */
  forks: list(3, fork, limits.forksPerContextMax),
};

export const memberId = text(limits.groupMemberIdBytesMax);
const word = text(limits.groupMetadataBytesMax);
const pair = message({ name: field(1, word, ""), value: field(2, word, "") });
export const member = convert(
  message({
    memberId: field(1, text(limits.groupMemberIdBytesMax, 1)),
    name: field(2, text(limits.groupMemberNameBytesMax), ""),
    metadata: list(3, pair, limits.groupMetadataPairsMax),
    nodeId: field(4, nodeId),
    joinedAtNs: field(5, time, 0n),
  }),
  ({ metadata, ...rest }): GroupMember => {
    const length = metadata.reduce((sum, { name, value }) => sum + utf8Length(name) + utf8Length(value), 0);
    if (length > limits.groupMetadataBytesMax) throw new Unfit("is too long", {}, "metadata");
    return { ...rest, metadata: Object.fromEntries(metadata.map(({ name, value }) => [name, value])) };
  },
  ({ metadata, ...rest }) => ({
    ...rest,
    metadata: Object.entries(metadata).map(([name, value]) => ({ name, value })),
  }),
);
export const members = (at: number): Field<readonly GroupMember[]> =>
  list(at, member, limits.groupMembersMax);
export const groupMessage = message<GroupMessage>({
  id: field(1, digits(16)),
  fromMemberId: field(2, memberId, ""),
  payload: field(3, bytes(limits.groupPayloadBytesMax), noBytes),
  sentAtNs: field(4, time, 0n),
});

const announced = message({
  contextId: field(1, contextId),
  joins: list(2, member, limits.groupAnnounceMembersMax),
  leaves: list(3, memberId, limits.groupAnnounceMembersMax),
});
const refusalKinds = ["not-home", "full", "too-many"] as const;
const refusal = convert(
  message({ why: number(1), contextId: field(2, contextId), memberId: field(3, memberId, "") }),
  ({ why, ...rest }): AnnounceRefusal => {
    const kind = refusalKinds[why - 1];
    // Whatever a later version refuses: somebody else may take it.
    if (kind === undefined || kind === "not-home") return { kind: "not-home", contextId: rest.contextId };
    return { kind, ...rest };
  },
  (value) => ({ memberId: "", ...value, why: refusalKinds.indexOf(value.kind) + 1 }),
);

const body = field(1, bytes(limits.peerMessageBytesMax), noBytes);
/** A call on its way round a cut link: first to a node that reaches both, then to the one that is to answer it. */
export const relay = message({
  /** The node that asks, and the one that is to answer. */
  from: field(1, nodeId),
  to: field(2, nodeId),
  /** The kind of the call, and its request, as they travel. */
  call: number(3, 255),
  body: field(4, bytes(limits.peerMessageBytesMax), noBytes),
});

const ownRun = { run: field(1, digits(runBytes)), step: number(2) };
const placedRun = message({ ...ownRun, address: field(3, text(limits.peerAddressLengthMax), "") });
const stage = convert(
  uint(),
  (at) => {
    const known = claimStages[at - 1];
    if (known === undefined) throw new Unfit("is not known");
    return known;
  },
  (value) => claimStages.indexOf(value) + 1,
);

const encoded = bytes(limits.peerMessageBytesMax);
/** Has neither an answer nor an error if its call is to be asked again. */
const setResult = message({ answer: optional(1, encoded), error: optional(2, encoded) });

/** Every call: its number in the proto's CallKind, its request and its answer. */
const calls = {
  /** There is a result for each item, in order. */
  replicate: [
    1,
    message({ items: list(1, item, limits.peerItemsMax) }),
    message({ results: list(1, result, limits.peerItemsMax) }),
  ],
  prepare: [
    2,
    message(begun),
    choice<PrepareResult>({
      promised: [1, holding],
      refused: [2, refused],
      "not-holder": [3, notHolder],
    }),
  ],
  /** Answered when the history is adopted and on disk. */
  adopt: [3, message({ ...begun, target: field(4, position), committed: number(5) }), result],
  /** Hashes in the tree of the first `size` entries. */
  nodes: [
    4,
    message({ contextId: field(1, contextId), size: number(2), runs: list(3, run, limits.peerRunsMax) }),
    message({ hashes: hashes(1, limits.peerRunNodesMax) }),
  ],
  /** At least one row if there is one. */
  rows: [
    5,
    message({
      contextId: field(1, contextId),
      after: number(2),
      through: number(3),
      bytesMax: number(4, limits.peerMessageBytesMax),
    }),
    message({ rows: rows(1) }),
  ],
  /** What the node has of a context; nothing if it has nothing. */
  holding: [6, context, message({ holding: optional(1, holding) })],
  digest: [
    7,
    message({
      /** Of the contexts that both nodes keep. */
      all: field(1, hash),
      /** Sums of the 256 buckets, packed; empty if the other has not said yet that `all` differs. */
      buckets: field(2, bytes(256 * hashBytes, 256 * hashBytes), noBytes),
    }),
    choice<DigestResult>({
      equal: [1, nothing],
      differs: [2, nothing],
      buckets: [3, message({ differing: field(1, buckets, []) })],
    }),
  ],
  /** Contexts of some buckets, in the byte order of their ids, at most `limit` after `startAfter`. */
  buckets: [
    8,
    message({
      buckets: field(1, buckets, []),
      startAfter: field(2, text(limits.contextIdBytesMax), ""),
      limit: number(3, limits.peerBucketEntriesMax),
    }),
    message({
      entries: list(1, digestEntry, limits.peerBucketEntriesMax),
      /** The context after which to ask on, which need not be of these buckets; undefined if there is nothing more. */
      through: optional(2, text(limits.contextIdBytesMax)),
    }),
  ],
  /** Entries that lost their place in a fork; the home appends those it lacks. Settled if all are in the committed history. */
  offer: [
    9,
    message({
      contextId: field(1, contextId),
      /** Entries after this one may be in the home's history in another place. */
      forkedAfter: number(2),
      /** The home's, whose history the sender has: what it lost of that, and came before, was offered before. */
      epoch: field(3, epoch, noEpoch),
      rows: list(4, offered, limits.peerRowsMax),
    }),
    message({ settled: field(1, bool, false) }),
  ],
  /** New holders of a context, under the epoch of its home. */
  holders: [10, message({ ...begun, position: field(4, position) }), result],
  /** The receiver is the leader of a context whose copies differ, and is to make them equal. */
  nudge: [11, context, message({})],
  /** A call of a client on its way to the home of its context. */
  forward: [
    12,
    message({
      /** Nodes it has passed. */
      hops: number(1, 255),
      /** The operation, which defines how the body is encoded. */
      method: field(2, text(limits.peerMethodBytesMax, 1)),
      body: field(3, bytes(limits.peerMessageBytesMax), noBytes),
    }),
    message({ body }),
  ],
  /**
   * What both know of forks of a context, afterwards, if it is asked until nothing comes and nothing is left to tell. Of records
   * that the asker lacks at least one is answered, if there is any.
   */
  forks: [13, message({ contextId: field(1, contextId), ...forkNews }), message(forkNews)],
  /** The receiver keeps groups that the sender has members of. */
  announce: [
    14,
    message<AnnounceRequest>({
      session: number(1),
      number: number(2),
      items: list(3, announced, limits.groupAnnounceGroupsMax),
    }),
    message({ refusals: list(1, refusal, limits.peerRowsMax) }),
  ],
  /** The receiver hands a message to all members of a group that it keeps, and answers how many there are. */
  broadcast: [
    15,
    message({ contextId: field(1, contextId), message: field(2, groupMessage) }),
    message({ members: number(1) }),
  ],
  /** Who is in a group that the receiver keeps. */
  group: [16, context, message({ members: members(1) })],
  /** How many clients of the receiver watch a context. */
  watchers: [17, context, message({ watchers: number(1) })],
  /** The receiver answers a call of a node that does not reach it, or asks the one that is to answer. The answer is as it travels. */
  relay: [18, relay, message({ body })],
  /** The process that asks is to be the only one that counts as its node. */
  claim: [
    19,
    message<RunClaim>({
      stage: field(1, stage),
      run: field(2, placedRun),
      after: optional(3, message(ownRun)),
      isLetIn: field(4, bool, false),
    }),
    choice<RunVerdict>({
      granted: [1, nothing],
      busy: [2, nothing],
      known: [3, message({ known: field(1, placedRun), isRunning: field(2, bool, false) })],
    }),
  ],
  /** Several calls of one kind, as they travel. There is a result for each, in order. */
  set: [
    20,
    message({ call: number(1, 255), requests: list(2, encoded, limits.peerSetCallsMax) }),
    message({ results: list(1, setResult, limits.peerSetCallsMax) }),
  ],
} as const;

export type PeerCallKind = keyof typeof calls;
export type PeerRequest<Kind extends PeerCallKind> = Carried<(typeof calls)[Kind][1]>;
export type PeerAnswer<Kind extends PeerCallKind> = Carried<(typeof calls)[Kind][2]>;
export type DigestEntry = Carried<typeof digestEntry>;
export type SetResult = Carried<typeof setResult>;

export const messages: {
  readonly [Kind in PeerCallKind]: readonly [number, Wire<PeerRequest<Kind>>, Wire<PeerAnswer<Kind>>];
} = calls;

/** So many bytes, as twice as many hexadecimal digits. */
function digits(length: number): Wire<string> {
  return convert(bytes(length, length), hex, (value) => {
    const made = unhex(value);
    if (made?.length !== length) throw new Error(`${value} is not ${length} bytes in hexadecimal digits`);
    return made;
  });
}

function packed(elementBytes: number, countMax: number): Wire<Uint8Array> {
  return checked(bytes(elementBytes * countMax), ({ length }) => {
    if (length % elementBytes !== 0) throw new Unfit(`is not made of ${elementBytes} bytes each`);
  });
}

function hashes(at: number, countMax: number): Field<Uint8Array> {
  return field(at, packed(hashBytes, countMax), noBytes);
}
