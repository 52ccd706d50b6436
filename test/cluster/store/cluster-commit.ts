import {
  type Archive,
  ClusterReader,
  type ClusterWrite,
  type ForkRecord,
  type Replica,
  type RosterMember,
} from "../../../src/cluster/store/tables.ts";
import type {
  Commit,
  CommitOutcome,
  Head,
  NewRow,
  Removal,
  Store,
} from "../../../src/record/ledger/store-port.ts";
import type { LastingStore } from "../../../src/record/store/replaceable-store.ts";
import type { SqliteReader } from "../../../src/record/store/sqlite-reader.ts";

/** A removal that keeps what it takes out, as replication does it. */
export interface Truncation extends Removal {
  readonly archive: number;
  readonly accepted: Archive["accepted"];
  readonly archivedAtNs: bigint;
}

/** A commit with what the cluster writes by itself, told by kinds. */
export interface ClusterCommit extends Partial<Omit<Commit, "also" | "removals">> {
  readonly truncations?: readonly Truncation[];
  readonly drops?: readonly { readonly contextId: string; readonly from: Head }[];
  readonly settled?: readonly number[];
  readonly repairs?: readonly NewRow[];
  readonly replicas?: readonly Replica[];
  readonly forks?: readonly ForkRecord[];
  readonly roster?: { readonly put: readonly RosterMember[]; readonly remove: readonly string[] };
  readonly incarnation?: number;
}

/** Returns what the store is given for it. */
export function clusterCommit(commit: ClusterCommit): Commit {
  const { truncations = [], drops = [], settled = [], repairs = [], replicas = [], forks = [] } = commit;
  const { roster = { put: [], remove: [] }, incarnation, rows = [], heads = [], ...rest } = commit;
  const { subtrees, signed, logged, damage } = rest;
  const removals: Removal[] = [
    ...truncations.map(({ contextId, from, to, archive }) => ({ contextId, from, to, archive })),
    ...drops.map((drop) => ({ ...drop, to: undefined, archive: undefined })),
  ];
  const also: ClusterWrite[] = [
    ...truncations.map((one): ClusterWrite => ({ kind: "archive", archive: archiveOf(one) })),
    ...settled.map((log): ClusterWrite => ({ kind: "settled", log })),
    ...repairs.map((row): ClusterWrite => ({ kind: "repair", row })),
    ...replicas.map((replica): ClusterWrite => ({ kind: "replica", replica })),
    ...forks.map((fork): ClusterWrite => ({ kind: "fork", fork })),
    ...roster.remove.map((nodeId): ClusterWrite => ({ kind: "former-member", nodeId })),
    ...roster.put.map((member): ClusterWrite => ({ kind: "member", member })),
    ...(incarnation === undefined ? [] : [{ kind: "incarnation", incarnation } as const]),
  ];
  return {
    ...{ rows, heads, removals, also, unneeded: settled },
    ...{ subtrees: subtrees ?? [], signed: signed ?? [], logged: logged ?? [], damage: damage ?? [] },
  };
}

function archiveOf({ contextId, from, to, archive, accepted, archivedAtNs }: Truncation): Archive {
  return {
    ...{ contextId, log: archive, first: (to?.latest ?? 0) + 1 },
    ...{ last: from.latest, accepted, archivedAtNs },
  };
}

export function commit(store: Store, parts: ClusterCommit): Promise<CommitOutcome> {
  return store.commit(clusterCommit(parts));
}

/** Returns what reads that a store, or a reader of its file, keeps of its cluster. */
export function kept(source: { query: SqliteReader["query"] } | Pick<LastingStore, "query">): ClusterReader {
  return new ClusterReader({ query: async (...query) => await source.query(...query) });
}

/** Returns what a commit writes of one kind. */
export function written<Kind extends ClusterWrite["kind"]>(
  { also = [] }: Pick<Commit, "also">,
  kind: Kind,
): readonly Extract<ClusterWrite, { kind: Kind }>[] {
  return (also as readonly ClusterWrite[]).filter(
    (one): one is Extract<ClusterWrite, { kind: Kind }> => one.kind === kind,
  );
}
