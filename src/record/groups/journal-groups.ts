/**
 * The groups of servers that share a store. Each posts what its clients do to one journal, and applies all of it to a table of its
 * own, so that all come to the same members, order and refusals.
 *
 * @module
 */

import { refused } from "../../core/reasons.ts";
import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { decodeUtf8, encodeUtf8 } from "../../core/utf8.ts";
import { type Holder, SharedPool } from "../../core/shared-pool.ts";
import { fromStoreError } from "../ledger/store-failure.ts";
import type { GroupJoin, Groups, GroupSeat, GroupServer, GroupView } from "./groups-port.ts";
import {
  type Delivery,
  type GroupMember,
  type GroupMessage,
  type GroupSink,
  GroupTable,
  tooManySeats,
} from "./groups.ts";
import type { Journal, JournalEvent } from "./journal-port.ts";

/** What a server says of itself, as JSON. */
export type ServerDescription = Pick<GroupServer, "name" | "rpcAddress" | "httpAddress">;

export interface JournalGroupsOptions {
  readonly journal: Journal;
  readonly clock: Pick<Clock, "nowNs" | "after">;
  /** How many watch a context on this server. */
  readonly watchersOf: (contextId: string) => number;
}

/** A stream of a member at this server. */
interface OwnSeat {
  readonly contextId: string;
  readonly member: GroupMember;
  readonly sink: GroupSink;
  /** Of its newest `join`. */
  id: number;
}

/** A `join` that the table has taken. */
interface Link {
  readonly memberId: string;
  /** Its id, if it is of this server. */
  readonly ownId: number | undefined;
}

const answersMs = 1000;
const retryMs = 1000;
const noBody = new Uint8Array(0);

export class JournalGroups implements Groups {
  readonly #options: JournalGroupsOptions;
  #table = new GroupTable<Link>();
  readonly #links = new Map<string, Link>();
  readonly #seats = new Map<number, OwnSeat>();
  /** What became of the events that this server is posting: a number of members, or a refusal. */
  readonly #outcomes = new Map<number, number | LedgerError>();
  readonly #questions = new Map<string, (serverId: string, watchers: number) => void>();
  #lastId = 0;
  #unsentBytes = 0;
  readonly #broadcasts = new SharedPool(limits.groupNodeUnsentBytesMax);
  /** Leaves that the journal has not taken yet. */
  #leavesOwed = 0;

  constructor(options: JournalGroupsOptions) {
    this.#options = options;
    options.journal.follow({ event: (event) => this.#apply(event), restarted: () => this.#restart() });
  }

  async join({ contextId, ...who }: GroupJoin, sink: GroupSink): Promise<GroupSeat> {
    const { journal, clock } = this.#options;
    if (this.#leavesOwed > limits.groupStreamsMax)
      throw noRoom(this.#leavesOwed, limits.groupStreamsMax, "members that have left");
    // A server that starts later may find this join alone.
    const known = this.#table.member(contextId, who.memberId);
    const member = { ...who, nodeId: journal.serverId, joinedAtNs: known?.joinedAtNs ?? clock.nowNs() };
    const seat = { contextId, member, sink, id: 0 };
    await this.#take(seat);
    return { leave: () => this.#leave(seat) };
  }

  async view(contextId: string): Promise<GroupView> {
    const { journal } = this.#options;
    const listed = await journal.servers().catch((error: unknown) => Promise.reject(fromStoreError(error)));
    const servers = listed.map(([nodeId, description]): GroupServer => ({
      ...(JSON.parse(description) as ServerDescription),
      nodeId,
      state: "alive",
      isHome: nodeId === journal.serverId,
    }));
    const counts = await this.#countWatchers(contextId, servers);
    const watchers = servers.flatMap(({ nodeId, name }) => {
      const count = counts.get(nodeId);
      const error = count === undefined ? "it has not answered in time" : undefined;
      return count === 0 ? [] : [{ nodeId, name, watchers: count ?? 0, error }];
    });
    servers.sort((a, b) => Number(b.isHome) - Number(a.isHome));
    return { members: this.#table.members(contextId), servers, watchers };
  }

  async broadcast(
    contextId: string,
    message: GroupMessage,
    _?: AbortSignal,
    holder?: Holder,
  ): Promise<number> {
    const body = encode({ ...message, payload: message.payload.toBase64(), sentAtNs: `${message.sentAtNs}` });
    const pool = this.#broadcasts;
    using share = pool.take(holder, body.length, this.#unsentBytes - pool.held);
    if (share === undefined) throw noRoom(this.#unsentBytes, pool.capacity, "bytes for groups");
    return await this.#post({ kind: "message", id: ++this.#lastId, contextId, body });
  }

  async #countWatchers(contextId: string, servers: readonly GroupServer[]): Promise<Map<string, number>> {
    const { journal, clock } = this.#options;
    const counts = new Map<string, number>();
    const all = Promise.withResolvers<void>();
    const id = ++this.#lastId;
    const question = nameOf({ serverId: journal.serverId, id });
    this.#questions.set(question, (serverId, watchers) => {
      counts.set(serverId, watchers);
      if (servers.every(({ nodeId }) => counts.has(nodeId))) all.resolve();
    });
    const cancel = clock.after(answersMs, all.resolve);
    try {
      await this.#post({ kind: "ask", id, contextId, body: noBody });
      await all.promise;
      return counts;
    } finally {
      cancel();
      this.#questions.delete(question);
    }
  }

  /** Resolves with what the table has made of an event. Rejects with LedgerError. */
  async #post(event: Omit<JournalEvent, "serverId">): Promise<number> {
    this.#outcomes.set(event.id, unseen);
    this.#unsentBytes += event.body.length;
    try {
      await this.#options.journal.post(event);
      const outcome = this.#outcomes.get(event.id) ?? unseen;
      if (typeof outcome !== "number") throw outcome;
      return outcome;
    } catch (error) {
      throw fromStoreError(error);
    } finally {
      this.#outcomes.delete(event.id);
      this.#unsentBytes -= event.body.length;
    }
  }

  async #take(seat: OwnSeat): Promise<void> {
    const { contextId, member } = seat;
    const id = (seat.id = ++this.#lastId);
    this.#seats.set(id, seat);
    try {
      await this.#post({
        kind: "join",
        id,
        contextId,
        body: encode({ ...member, joinedAtNs: `${member.joinedAtNs}` }),
      });
    } catch (error) {
      // It was left meanwhile, or taken again.
      if (!this.#seats.has(id)) return;
      this.#leave(seat);
      throw error;
    }
  }

  /** For a member that is still there, while the journal has lost it or has taken this server for gone. */
  #takeAgain(seat: OwnSeat): void {
    const before = { ...seat };
    this.#take(seat).catch((error: unknown) => seat.sink.ended(fromStoreError(error)));
    this.#leave(before);
  }

  #leave({ id, contextId }: OwnSeat): void {
    const { journal, clock } = this.#options;
    const tell = (): void => {
      journal.post({ kind: "leave", id, contextId, body: noBody }).then(
        () => (this.#leavesOwed -= 1),
        () => clock.after(retryMs, tell),
      );
    };
    if (!this.#seats.delete(id)) return;
    this.#leavesOwed += 1;
    tell();
  }

  #restart(): void {
    this.#table = new GroupTable();
    this.#links.clear();
    for (const seat of [...this.#seats.values()]) this.#takeAgain(seat);
  }

  #apply(event: JournalEvent): void {
    const ownId = event.serverId === this.#options.journal.serverId ? event.id : undefined;
    let outcome: number | LedgerError = 0;
    try {
      if (event.kind === "join") this.#joined(event, ownId);
      else if (event.kind === "leave") return this.#left(event, ownId);
      else if (event.kind === "message") outcome = this.#sent(event);
      else this.#counted(event);
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
      outcome = error;
    }
    if (ownId !== undefined && this.#outcomes.has(ownId)) this.#outcomes.set(ownId, outcome);
  }

  #joined(event: JournalEvent, ownId: number | undefined): void {
    const said = decode(event.body) as Omit<GroupMember, "joinedAtNs"> & { joinedAtNs: string };
    const link = { memberId: said.memberId, ownId };
    const member = { ...said, joinedAtNs: BigInt(said.joinedAtNs) };
    const { delivery, replaced } = this.#table.join(event.contextId, link, member);
    this.#links.set(nameOf(event), link);
    this.#seatOf(ownId)?.sink.event({ kind: "joined", members: this.#table.members(event.contextId) });
    this.#deliver(delivery);
    const oldest = this.#seatOf(replaced?.ownId);
    if (oldest === undefined) return;
    this.#leave(oldest);
    oldest.sink.ended(tooManySeats());
  }

  #left(event: JournalEvent, ownId: number | undefined): void {
    const link = this.#links.get(nameOf(event));
    this.#links.delete(nameOf(event));
    if (link !== undefined) this.#deliver(this.#table.leave(event.contextId, link, link.memberId));
    const seat = this.#seatOf(ownId);
    if (seat !== undefined) this.#takeAgain(seat);
  }

  #sent({ contextId, body }: JournalEvent): number {
    if (body.length === 0) return 0;
    const said = decode(body) as Record<keyof GroupMessage, string>;
    const message = {
      ...said,
      payload: Uint8Array.fromBase64(said.payload),
      sentAtNs: BigInt(said.sentAtNs),
    };
    const { delivery, members } = this.#table.broadcast(contextId, message);
    this.#deliver(delivery);
    return members;
  }

  /** Takes a question for the number of watchers, or an answer to one. */
  #counted(event: JournalEvent): void {
    const { journal, watchersOf } = this.#options;
    const { kind, serverId, contextId } = event;
    if (kind === "answer") {
      const [question, watchers] = decode(event.body) as [string, number];
      return this.#questions.get(question)?.(serverId, watchers);
    }
    const body = encode([nameOf(event), watchersOf(contextId)]);
    // Whoever asks goes on without it.
    journal.post({ kind: "answer", id: ++this.#lastId, contextId, body }).catch(() => {});
  }

  #seatOf(ownId: number | undefined): OwnSeat | undefined {
    return ownId === undefined ? undefined : this.#seats.get(ownId);
  }

  #deliver(delivery: Delivery<Link> | undefined): void {
    if (delivery === undefined) return;
    for (const { ownId } of delivery.links) this.#seatOf(ownId)?.sink.event(delivery.event);
  }
}

const unseen = refused("STORAGE_RESTARTING", "the server's database has restarted, and forgotten its groups");

function noRoom(value: number, limit: number, what: string): LedgerError {
  const facts = { value, limit, remedy: "retry later", retryAfterMs: 200 };
  return refused("OVERLOADED", `${value} ${what} wait for the database`, facts);
}

function nameOf({ serverId, id }: Pick<JournalEvent, "serverId" | "id">): string {
  return `${serverId}/${id}`;
}

function encode(value: object): Uint8Array {
  return encodeUtf8(JSON.stringify(value));
}

function decode(body: Uint8Array): unknown {
  return JSON.parse(decodeUtf8(body));
}
