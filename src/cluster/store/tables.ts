/**
 * What a node keeps of its cluster beside entries, and how a commit writes it.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { prepareAll, type Statements } from "../../record/store/statements.ts";
import type { Epoch } from "../rules/epoch.ts";
import type { PeerFork } from "../rules/peer-messages.ts";
import type { HolderGroup } from "../rules/replica-count.ts";
import type { Terms } from "../rules/terms.ts";
import { assert } from "../../core/assert.ts";
import { hashBytes } from "../../core/hasher.ts";
import { hex, unhex } from "../../core/hex.ts";
import { limits } from "../../core/limits.ts";
import { decodeUtf8, encodeUtf8 } from "../../core/utf8.ts";
import type { NewRow } from "../../record/ledger/store-port.ts";
import type { Repair, TablesWriter } from "../../record/store/commit-writer.ts";
import { queryOnce } from "../../record/store/sqlite-failure.ts";
import type { TablesReader } from "../../record/store/sqlite-store.ts";

/** What this node has promised and accepted of one context that it keeps, or may be asked to keep, with others. */
export interface Replica extends Terms {
  readonly contextId: string;
  /** What anti-entropy has of the context: 32 bytes, or none while that is not known. */
  readonly digestItem: Uint8Array | undefined;
}

/** The counts of a page of contexts, and the id that the next page follows; none after the last page. */
export interface HolderGroupPage {
  readonly groups: readonly HolderGroup[];
  readonly next: string | undefined;
}

/** Entries that were taken out of a context, until all of them are in its history again. Outlives the context. */
export interface Archive {
  readonly contextId: string;
  /** Where `Store.read` and `Store.contentHashes` find them; by their ids nothing does. */
  readonly log: number;
  /** Sequences `first` to `last`. */
  readonly first: number;
  readonly last: number;
  /** Whose history the entries were. */
  readonly accepted: Epoch;
  readonly archivedAtNs: bigint;
}

/** What is remembered of a fork. */
export interface ForkRecord extends PeerFork {
  readonly contextId: string;
}

/** A ledger node of the cluster, dead or alive. */
export interface RosterMember {
  /** The random id of its data directory: 32 lower-case hex digits. */
  readonly nodeId: string;
  /** What it was called when it was last seen alive. */
  readonly name: string;
  /** HOST:PORT of its gossip. */
  readonly gossipAddress: string;
  /** HOST:PORT of its gRPC listener, if it said so. */
  readonly rpcAddress: string | undefined;
  /** True if it said, when it was last heard, that it may keep contexts that no other node keeps. */
  readonly keepsAlone: boolean;
  /** In milliseconds of the Unix epoch, like `lastAliveMs`, by the clock of this node. */
  readonly firstSeenMs: number;
  readonly lastAliveMs: number;
}

/** One of `Commit.also`. */
export type ClusterWrite =
  /** Takes the place of the one its context had. */
  | { readonly kind: "replica"; readonly replica: Replica }
  /** Takes the place of the one with its context, `after` and `loser`. A context keeps the newest `forksPerContextMax`. */
  | { readonly kind: "fork"; readonly fork: ForkRecord }
  | { readonly kind: "archive"; readonly archive: Archive }
  /** Nobody needs the archive of this log any more, which is to be among `Commit.unneeded`. */
  | { readonly kind: "settled"; readonly log: number }
  /**
   * Takes the place of what is left of the row with its log and sequence. It is left out unless a head covers that sequence
   * after the commit: nothing is added, and archives stay as they are. A row that can be found by an id stays so, unless it
   * becomes a tombstone or was one. Erasure records from there on are pending again.
   */
  | { readonly kind: "repair"; readonly row: NewRow }
  /** Takes the place of the one with its node id. */
  | { readonly kind: "member"; readonly member: RosterMember }
  | { readonly kind: "former-member"; readonly nodeId: string }
  /** Kept if it is above the one that is stored. */
  | { readonly kind: "incarnation"; readonly incarnation: number };

/** What a node id takes in the file. */
export const nodeIdBytes = 16;

export class ClusterWriter implements TablesWriter {
  readonly #db: Database;
  readonly #sql: Statements<typeof texts>;

  constructor(db: Database) {
    this.#db = db;
    this.#sql = prepareAll(db, texts);
  }

  write(what: ClusterWrite, repair: Repair): void {
    switch (what.kind) {
      case "replica":
        return this.#putReplica(what.replica);
      case "fork":
        return this.#putFork(what.fork);
      case "archive":
        return this.#putArchive(what.archive);
      case "settled":
        this.#sql.settle.run(what.log);
        return;
      case "repair":
        return repair(what.row);
      case "member":
        return this.#putMember(what.member);
      case "former-member":
        this.#sql.removeMember.run(nodeIdOf(what.nodeId));
        return;
      case "incarnation":
        this.#sql.raiseIncarnation.run(what.incarnation, what.incarnation);
    }
  }

  archives(): readonly number[] {
    return queryOnce(this.#db, "SELECT log FROM archive ORDER BY log").map(([log]) => Number(log));
  }

  #putReplica({ contextId, holders, promised, accepted, committed, leaving, digestItem }: Replica): void {
    assert(holders.length <= limits.holdersMax, "a context has at most holdersMax replicas");
    assert(digestItem === undefined || digestItem.length === hashBytes, "a digest item is a SHA-256");
    const epochs = [...epochOf(promised), ...epochOf(accepted)];
    const packed = new Uint8Array(nodeIdBytes * holders.length);
    for (const [index, holder] of holders.entries()) packed.set(nodeIdOf(holder), nodeIdBytes * index);
    const rest = [committed, leaving ? 1 : 0, digestItem ?? null];
    this.#sql.putReplica.run(encodeUtf8(contextId), packed, ...epochs, ...rest);
  }

  #putFork({ contextId, after, count, hashes, winner, loser, foundAtNs }: ForkRecord): void {
    assert(hashes.length % hashBytes === 0, "content hashes are SHA-256");
    const id = encodeUtf8(contextId);
    const kept = hashes.subarray(0, hashBytes * limits.forkHashesMax);
    this.#sql.putFork.run(id, after, ...epochOf(loser), ...epochOf(winner), foundAtNs, count, kept);
    this.#sql.forgetOldForks.run(id, limits.forksPerContextMax);
  }

  #putArchive({ log, contextId, first, last, accepted, archivedAtNs }: Archive): void {
    this.#sql.putArchive.run(log, encodeUtf8(contextId), first, last, ...epochOf(accepted), archivedAtNs);
  }

  #putMember(member: RosterMember): void {
    const { nodeId, name, gossipAddress, rpcAddress, firstSeenMs, lastAliveMs, keepsAlone } = member;
    this.#sql.putMember.run(
      nodeIdOf(nodeId),
      encodeUtf8(name),
      encodeUtf8(gossipAddress),
      rpcAddress === undefined ? null : encodeUtf8(rpcAddress),
      ...[firstSeenMs, lastAliveMs, keepsAlone ? 1 : 0],
    );
  }
}

function nodeIdOf(nodeId: string): Uint8Array {
  const id = unhex(nodeId);
  assert(id?.length === nodeIdBytes, "a node id is 32 hex digits");
  return id;
}

/** Returns the two columns of an epoch. */
function epochOf({ counter, nodeId }: Epoch): [counter: number, node: Uint8Array] {
  return [counter, nodeId === "" ? new Uint8Array(0) : nodeIdOf(nodeId)];
}

const texts = {
  putReplica: `INSERT OR REPLACE INTO replica (context, holders, promised_counter, promised_node, accepted_counter, accepted_node,
         committed, leaving, digest_item) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)`,
  putFork: `INSERT OR REPLACE INTO fork (context, after, loser_counter, loser_node, winner_counter, winner_node,
         found_at_ns, count, hashes) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)`,
  forgetOldForks: `DELETE FROM fork WHERE rowid IN (SELECT rowid FROM fork WHERE context = ?
         ORDER BY found_at_ns DESC, after DESC, loser_counter DESC, loser_node DESC LIMIT -1 OFFSET ?)`,
  putArchive: `INSERT INTO archive (log, context, first, last, accepted_counter, accepted_node, archived_at_ns)
       VALUES (?, ?, ?, ?, ?, ?, ?)`,
  settle: "DELETE FROM archive WHERE log = ?",
  putMember: `INSERT OR REPLACE INTO roster (node_id, name, gossip_address, rpc_address, first_seen_ms, last_alive_ms,
         keeps_alone) VALUES (?, ?, ?, ?, ?, ?, ?)`,
  removeMember: "DELETE FROM roster WHERE node_id = ?",
  raiseIncarnation: "UPDATE node SET incarnation = ? WHERE incarnation < ?",
};

const replicaColumns = `context, holders, promised_counter, promised_node, accepted_counter, accepted_node,
  committed, leaving, digest_item`;
const archiveColumns = "context, log, first, last, accepted_counter, accepted_node, archived_at_ns";
const forkColumns = `context, after, count, winner_counter, winner_node, loser_counter, loser_node,
  found_at_ns, hashes`;

/** Methods reject with StoreError. */
export class ClusterReader {
  readonly #store: TablesReader;

  constructor(store: TablesReader) {
    this.#store = store;
  }

  async replica(contextId: string): Promise<Replica | undefined> {
    const sql = `SELECT ${replicaColumns} FROM replica WHERE context = ?`;
    return (await this.#store.query("read a replica", sql, encodeUtf8(contextId))).map(toReplica)[0];
  }

  /** Returns at most `limit` replicas in the byte order of their context ids, after `startAfter` (exclusive). */
  async replicas(startAfter: string, limit: number): Promise<readonly Replica[]> {
    const sql = `SELECT ${replicaColumns} FROM replica WHERE context > ? ORDER BY context LIMIT ?`;
    return (await this.#store.query("read replicas", sql, encodeUtf8(startAfter), limit)).map(toReplica);
  }

  /** Looks at `limit` contexts with entries after `startAfter`, and counts those that this node is a holder of. */
  async holderGroups(selfId: string, startAfter: string, limit: number): Promise<HolderGroupPage> {
    const sql = `SELECT holders, sum(holders IS NULL OR (leaving = 0 AND accepted_counter > 0)), count(*), max(id) AS last
      FROM (SELECT id FROM context WHERE id > ? ORDER BY id LIMIT +?) LEFT JOIN replica ON replica.context = id
      GROUP BY holders ORDER BY last DESC`;
    const rows = await this.#store.query("count replicas", sql, encodeUtf8(startAfter), limit);
    const groups = rows.map(([holders, contexts]) => ({
      // A context without a row was made while this node was alone.
      holders: holders instanceof Uint8Array ? toNodeIds(holders) : [selfId],
      contexts: Number(contexts),
    }));
    const seen = rows.reduce((sum, row) => sum + Number(row[2]), 0);
    return {
      groups: groups.filter(({ holders }) => holders.includes(selfId)),
      next: seen < limit ? undefined : decodeUtf8(rows[0]?.[3] as Uint8Array),
    };
  }

  /** Returns the archives of one context, or of all if none is named, by ascending log number, at most `limit`. */
  async archives(contextId: string | undefined, limit: number): Promise<readonly Archive[]> {
    const [where, ids] = ofContext(contextId);
    const sql = `SELECT ${archiveColumns} FROM archive ${where} ORDER BY log LIMIT ?`;
    return (await this.#store.query("read which archives there are", sql, ...ids, limit)).map(toArchive);
  }

  /** Returns the forks of one context, or of all if none is named, by the time they were found, at most `limit`. */
  async forks(contextId: string | undefined, limit: number): Promise<readonly ForkRecord[]> {
    const [where, ids] = ofContext(contextId);
    const order = "found_at_ns, context, after, loser_counter, loser_node";
    const sql = `SELECT ${forkColumns} FROM fork ${where} ORDER BY ${order} LIMIT ?`;
    return (await this.#store.query("read forks", sql, ...ids, limit)).map(toFork);
  }

  /** Returns the roster in the order of node ids, at most `membersMax` of it. */
  async roster(): Promise<readonly RosterMember[]> {
    // All columns: an older program has not written the last one.
    const sql = "SELECT * FROM roster ORDER BY node_id LIMIT ?";
    return (await this.#store.query("read the roster", sql, limits.membersMax)).map(toMember);
  }

  /** Returns a number that no incarnation this node ever announced is above; 0 if it never announced one. */
  async incarnation(): Promise<number> {
    const rows = await this.#store.query("read the gossip incarnation", "SELECT incarnation FROM node");
    return Number(rows[0]?.[0] ?? 0);
  }
}

function ofContext(contextId: string | undefined): [where: string, ids: Uint8Array[]] {
  return contextId === undefined ? ["", []] : ["WHERE context = ?", [encodeUtf8(contextId)]];
}

function toReplica(row: unknown[]): Replica {
  const [context, holders, , , , , committed, leaving, digestItem] = row;
  return {
    contextId: decodeUtf8(context as Uint8Array),
    holders: toNodeIds(holders as Uint8Array),
    promised: toEpoch(row, 2),
    accepted: toEpoch(row, 4),
    committed: Number(committed),
    leaving: Number(leaving) === 1,
    digestItem: digestItem instanceof Uint8Array ? digestItem : undefined,
  };
}

function toArchive(row: unknown[]): Archive {
  const [context, log, first, last, , , archivedAtNs] = row;
  return {
    contextId: decodeUtf8(context as Uint8Array),
    log: Number(log),
    first: Number(first),
    last: Number(last),
    accepted: toEpoch(row, 4),
    archivedAtNs: BigInt(archivedAtNs as bigint),
  };
}

function toFork(row: unknown[]): ForkRecord {
  const [context, after, count, , , , , foundAtNs, hashes] = row;
  return {
    contextId: decodeUtf8(context as Uint8Array),
    after: Number(after),
    count: Number(count),
    hashes: hashes as Uint8Array,
    winner: toEpoch(row, 3),
    loser: toEpoch(row, 5),
    foundAtNs: BigInt(foundAtNs as bigint),
  };
}

function toMember(row: unknown[]): RosterMember {
  const [nodeId, name, gossipAddress, rpcAddress] = row as [Uint8Array, Uint8Array, Uint8Array, Uint8Array?];
  return {
    nodeId: hex(nodeId),
    name: decodeUtf8(name),
    gossipAddress: decodeUtf8(gossipAddress),
    rpcAddress: rpcAddress instanceof Uint8Array ? decodeUtf8(rpcAddress) : undefined,
    firstSeenMs: Number(row[4]),
    lastAliveMs: Number(row[5]),
    keepsAlone: Number(row[6] ?? 0) === 1,
  };
}

/** Reads the columns of an epoch from `offset` on. */
function toEpoch(row: readonly unknown[], offset: number): Epoch {
  return { counter: Number(row[offset]), nodeId: hex(row[offset + 1] as Uint8Array) };
}

function toNodeIds(packed: Uint8Array): string[] {
  return hex(packed).match(/.{32}/g) ?? [];
}
