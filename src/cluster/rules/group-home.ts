import { refused } from "../../core/reasons.ts";
import { LedgerError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import {
  type Delivery,
  type GroupMember,
  type GroupMessage,
  GroupTable,
} from "../../record/groups/groups.ts";
import { ofContext } from "./failures.ts";
import type { AnnounceItem, AnnounceRefusal, AnnounceRequest, GroupNews } from "./peer-messages.ts";

/** A node that has announced members here, for as long as it listens to what they are to hear. */
export interface GroupSession {
  readonly nodeId: string;
  readonly id: number;
  readonly outbox: GroupOutbox;
}

/**
 * The groups that one node keeps, for members at any node. While a group is settling, because its former home may have known
 * members that nobody has announced here yet, nobody hears of it: all hear of everybody when it has settled. It knows no sockets
 * and no clock.
 */
export class GroupHome {
  readonly #table = new GroupTable<GroupSession>();
  /** One of each node. */
  readonly #sessions = new Map<string, GroupSession>();
  /** Groups that are settling, and who is to hear of them afterwards: by the number of its last announcement. */
  readonly #settling = new Map<string, Map<GroupSession, number>>();

  has(contextId: string): boolean {
    return this.#table.has(contextId);
  }

  contextIds(): readonly string[] {
    return [...this.#table.contextIds()];
  }

  isSettling(contextId: string): boolean {
    return this.#settling.has(contextId);
  }

  /** Nodes that have sessions. */
  nodeIds(): readonly string[] {
    return [...this.#sessions.keys()];
  }

  /** Begins to listen to a node, and forgets what it has announced before. */
  open(nodeId: string, id: number): GroupSession {
    this.closeNode(nodeId, "the node has restarted");
    const session: GroupSession = { nodeId, id, outbox: new GroupOutbox() };
    this.#sessions.set(nodeId, session);
    return session;
  }

  /** Forgets everything that a node has announced, at once. Twice is once. */
  close(session: GroupSession): void {
    if (this.#sessions.get(session.nodeId) === session)
      this.closeNode(session.nodeId, "the stream has ended");
  }

  /** Likewise, for whatever session a node has. */
  closeNode(nodeId: string, why = "the node is dead"): void {
    const session = this.#sessions.get(nodeId);
    if (session === undefined) return;
    this.#sessions.delete(nodeId);
    session.outbox.end(sessionOver(why));
    for (const settling of this.#settling.values()) settling.delete(session);
    for (const [contextId, memberId] of this.#table.membersOf(session))
      this.#left(session, contextId, memberId);
  }

  /**
   * Takes what a node announces of groups that this one keeps. New groups settle if `isSettling`. Throws LedgerError
   * GROUP_SESSION_OVER.
   */
  announce(
    nodeId: string,
    { session: id, number, items }: AnnounceRequest,
    isSettling: boolean,
  ): readonly AnnounceRefusal[] {
    const session = this.#sessions.get(nodeId);
    if (session?.id !== id) throw sessionOver("there is no such stream");
    return items.flatMap((item) => this.#announced(session, number, item, isSettling));
  }

  /** Hands a message to everybody, and returns how many members those are. Throws LedgerError GROUP_MEMBER_NOT_FOUND. */
  broadcast(contextId: string, message: GroupMessage): number {
    const { delivery, members } = this.#table.broadcast(contextId, message);
    this.#deliver(contextId, delivery);
    return members;
  }

  members(contextId: string): readonly GroupMember[] {
    return this.#table.members(contextId);
  }

  /** Everybody has had the time to announce its members: tells all who is there. */
  settle(): void {
    for (const [contextId, sessions] of this.#settling)
      for (const [session, number] of sessions) this.#tellState(session, contextId, number);
    this.#settling.clear();
  }

  /** This node does not keep a group any more. */
  drop(contextId: string): void {
    this.#settling.delete(contextId);
    for (const { outbox } of this.#table.drop(contextId)) outbox.push({ kind: "moved", contextId });
  }

  #announced(
    session: GroupSession,
    number: number,
    { contextId, joins, leaves }: AnnounceItem,
    isSettling: boolean,
  ): AnnounceRefusal[] {
    for (const memberId of leaves) this.#left(session, contextId, memberId);
    if (joins.length === 0) return [];
    if (isSettling && !this.#table.has(contextId)) this.#settling.set(contextId, new Map());
    const refusals: AnnounceRefusal[] = [];
    for (const member of joins) {
      const kind = this.#joined(session, contextId, member);
      if (kind !== undefined) refusals.push({ kind, contextId, memberId: member.memberId });
    }
    if (!this.#table.has(contextId)) this.#settling.delete(contextId);
    if (refusals.length === joins.length) return refusals;
    const settling = this.#settling.get(contextId);
    if (settling !== undefined) settling.set(session, number);
    else this.#tellState(session, contextId, number);
    return refusals;
  }

  /** Returns why a member may not join, if so. */
  #joined(session: GroupSession, contextId: string, member: GroupMember): "full" | "too-many" | undefined {
    try {
      const { delivery, replaced } = this.#table.join(contextId, session, member);
      this.#deliver(contextId, delivery);
      replaced?.outbox.push({ kind: "replaced", contextId, memberId: member.memberId });
      return undefined;
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
      return error.facts.reason === "GROUP_FULL" ? "full" : "too-many";
    }
  }

  #left(session: GroupSession, contextId: string, memberId: string): void {
    const delivery = this.#table.leave(contextId, session, memberId);
    this.#deliver(contextId, delivery);
    if (!this.#table.has(contextId)) this.#settling.delete(contextId);
  }

  #tellState({ outbox }: GroupSession, contextId: string, number: number): void {
    outbox.push({ kind: "state", contextId, number, members: this.#table.members(contextId) });
  }

  #deliver(contextId: string, delivery: Delivery<GroupSession> | undefined): void {
    if (delivery === undefined || this.#settling.has(contextId)) return;
    const news = { kind: "event", contextId, event: delivery.event } as const;
    for (const { outbox } of delivery.links) outbox.push(news);
  }
}

/** Nothing was done: another node keeps the group, as this one sees it. */
export function notGroupHome(contextId: string): LedgerError {
  const text = `this node does not lead the group of context ${quote(contextId)}`;
  return refused("NOT_HOME", text, { ...ofContext(contextId), retryAfterMs: 200 });
}

/** Nothing was done: no node is alive that could keep the group. */
export function groupHomeless(contextId: string): LedgerError {
  const text = `no replica of context ${quote(contextId)}, which would lead its group, is alive`;
  return refused("NO_HOME", text, {
    ...ofContext(contextId),
    remedy: "start one of them",
  });
}

/** Nothing was done: `node` keeps the group. */
export function groupHomeUnreachable(contextId: string, node: string, cause?: unknown): LedgerError {
  const text = `node ${node}, which leads the group of context ${quote(contextId)}, cannot be reached`;
  return refused(
    "HOME_UNREACHABLE",
    text,
    { value: node, remedy: "try again", retryAfterMs: 500 },
    { cause },
  );
}

/** The home was lost before it answered. */
export function messageOutcomeUnknown(contextId: string, node: string, cause: unknown): LedgerError {
  const text =
    `node ${node} was lost before it answered; the message may or may not have reached ` +
    `the group of context ${quote(contextId)}`;
  return refused(
    "OUTCOME_UNKNOWN",
    text,
    { value: node, retryAfterMs: 200, remedy: "send it again if a duplicate is harmless" },
    { cause },
  );
}

/** A node is told that what it announces is not heard any more: it begins anew. */
export function sessionOver(why: string): LedgerError {
  return refused("GROUP_SESSION_OVER", `the members of another node are no longer known: ${why}`);
}

/** What one node is to hear of its groups and has not taken; bounded: a node that takes too little is cut. */
export class GroupOutbox {
  #news: GroupNews[] = [];
  #bytes = 0;
  #failure: LedgerError | undefined;
  /** Called when there is something to take, or nothing more comes. */
  onChange = (): void => {};

  /** Why nothing more comes. */
  get failure(): LedgerError | undefined {
    return this.#failure;
  }

  get isEmpty(): boolean {
    return this.#news.length === 0;
  }

  push(news: GroupNews): void {
    if (this.#failure !== undefined) return;
    this.#news.push(news);
    this.#bytes += costOf(news);
    const { groupNodeUnsentMax, groupNodeUnsentBytesMax } = limits;
    if (this.#news.length > groupNodeUnsentMax || this.#bytes > groupNodeUnsentBytesMax)
      this.end(tooSlow(this.#news.length));
    this.onChange();
  }

  /** Nothing more comes, and what waits is not wanted. */
  end(error: LedgerError): void {
    this.#failure ??= error;
    this.#news = [];
    this.#bytes = 0;
    this.onChange();
  }

  /** Takes what waits, up to about `limits.groupItemBytes` on the wire; nothing if nothing waits. */
  take(): readonly GroupNews[] {
    let bytes = 0;
    let count = 0;
    for (const news of this.#news) {
      bytes += wireBytesOf(news);
      if (count > 0 && bytes > limits.groupItemBytes) break;
      this.#bytes -= costOf(news);
      count += 1;
    }
    return this.#news.splice(0, count);
  }
}

const framingBytes = 128;

/** Members are kept anyway: a list of them holds on to no more than itself. */
function costOf(news: GroupNews): number {
  if (news.kind === "state") return framingBytes + 8 * news.members.length;
  if (news.kind === "event" && news.event.kind === "message")
    return framingBytes + news.event.message.payload.length;
  return framingBytes;
}

function wireBytesOf(news: GroupNews): number {
  if (news.kind === "state") return framingBytes + 256 * news.members.length;
  return framingBytes + costOf(news);
}

function tooSlow(waiting: number): LedgerError {
  const { groupNodeUnsentMax: limit } = limits;
  return refused("GROUP_NODE_TOO_SLOW", "a node has fallen behind the groups of its members", {
    value: waiting,
    limit,
  });
}
