import type { JoinOutcome, KeyReport, KeyRequest, Member, MemberChange } from "./member.ts";

/** What the gossip of this node does and has done. */
export interface GossipStatus {
  /** HOST:PORT that others are told. */
  readonly address: string;
  readonly profile: string;
  readonly isEncrypted: boolean;
  readonly label: string;
  /** 0 if this node answers in time; up to 7 if it is often late. */
  readonly healthScore: number;
}

/**
 * The cluster as the API sees it. A node without gossip is a cluster of its own: {@link members} has itself, and what
 * needs others throws LedgerError FAILED_PRECONDITION GOSSIP_OFF.
 */
export interface Cluster {
  /** Undefined while this node does not gossip: that is off, or the node has left, or it is about to come back. */
  status(): GossipStatus | undefined;
  /** Undefined if gossip is off. */
  counts(): Readonly<GossipCounts> | undefined;
  /** This node first, others by name. */
  members(): readonly Member[];
  /**
   * Whether this node knows what its cluster knows: false if it was started to join others, or others are on its roster,
   * until it has asked one who knows. Until then it must not act as if it were alone. Once true it stays true until the node
   * leaves.
   */
  hasExchanged(): boolean;
  /** For people: what {@link hasExchanged} waits for. */
  waitsFor(): string;
  /** Calls `listener` after each change, until the returned function is called. `listener` must not throw. */
  onChange(listener: (change: MemberChange) => void): () => void;
  /** Joins the nodes at `addresses` (HOST[:PORT]; every address that a name has). Never rejects because one is not reached. */
  join(addresses: readonly string[], signal: AbortSignal): Promise<readonly JoinOutcome[]>;
  /**
   * Lets others take over what this node keeps, then says good-bye and ends gossip until {@link join}, or until the process starts
   * again. Doing it twice is doing it once. Rejects with LedgerError COPIES_MISSING if something is left after 10 s, or at once if
   * nobody is there to take it; the others go on until {@link join}.
   */
  leave(signal: AbortSignal): Promise<void>;
  /** Takes a dead member off the roster, everywhere. Rejects with LedgerError MEMBER_NOT_FOUND or MEMBER_NOT_DEAD. */
  forget(name: string): Promise<void>;
  /** Asks every member about gossip keys, or to change them, and tells who has which then. */
  keys(request: KeyRequest, signal: AbortSignal): Promise<KeyReport>;
}

/** What the gossip of this node has done and met since the process started, in all of its sessions. */
export class GossipCounts {
  packetsIn = 0;
  packetsOut = 0;
  bytesIn = 0;
  bytesOut = 0;
  /** Packets that were not sent: the system refused them, or too many waited. */
  sendErrors = 0;
  streamsIn = 0;
  streamsOut = 0;
  /** Streams that failed: not opened, broken, too slow, too long. */
  streamErrors = 0;
  /** Streams of others that were cut at once because too many were open. */
  streamsRefused = 0;
  /** How often the event loop stood still. */
  stalls = 0;
  probesAnswered = 0;
  /** Only a helper, or a stream, brought the answer. */
  probesAnsweredIndirectly = 0;
  probesFailed = 0;
  /** Members that this node took for suspect or dead, by its own probes or on others' word. */
  suspicions = 0;
  deaths = 0;
  /** Times this node contradicted what was said about it. */
  refutations = 0;
  nameConflicts = 0;
  /** Whole states that were not merged because of their versions. */
  versionsRefused = 0;
  /** Well-formed messages that say what cannot be, such as addresses of 5 bytes. */
  invalidMessages = 0;
  /** Packets and streams that were not read, by why. */
  readonly refused: Record<string, number>;

  /** `refusals` are there from the start. */
  constructor(refusals: readonly string[] = []) {
    this.refused = Object.fromEntries(refusals.map((refusal) => [refusal, 0]));
  }

  refuse(refusal: string, times = 1): void {
    this.refused[refusal] = (this.refused[refusal] ?? 0) + times;
  }
}
