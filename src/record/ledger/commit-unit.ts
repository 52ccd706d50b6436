import { erasureIn, erasureKey } from "../../core/erasure.ts";
import type { LedgerError } from "../../core/errors.ts";
import type { ContextState } from "./context-state.ts";
import {
  type Commit,
  type CommitExtras,
  type Head,
  type HeadChange,
  type NewRow,
  nodeLogId,
  type StoredEntry,
} from "./store-port.ts";

/** Something that is written whole or not at all, in the order of the queue. */
export interface Unit {
  /** The context whose head it moves; undefined for rows that no head names yet. */
  readonly state: ContextState | undefined;
  /** What it holds of the queue's bounds. */
  readonly entries: number;
  readonly bytes: number;
  /** True if other nodes take a whole history for it, which lasts as long as there is something to copy. */
  readonly isHistory?: boolean;
  /** True if it may fail where others would not, so that it has a commit of its own. */
  readonly isAlone?: boolean;
  /**
   * Decides what to write, on top of `state.planned`. Called when the unit is queued, and again
   * whenever a commit before it failed or another writer came first. Throws LedgerError, having changed nothing, to leave the queue.
   */
  plan(): void;
  /** The findable ids that it takes to be missing from the store. */
  newIds?(): readonly string[];
  /** Another writer has stored these, by id; `plan` follows. Throws LedgerError to leave the queue. */
  found?(stored: ReadonlyMap<string, StoredEntry>): void;
  /** The rows of the last plan. */
  rows(): readonly NewRow[];
  /** The context's head after this unit; undefined if it does not move it. */
  headAfter(): Head | undefined;
  /** What else to write; called once the unit is in a batch. */
  extras?(): CommitExtras | undefined;
  /**
   * The sequence that must be committed before the unit is answered, for contexts that other nodes keep too; undefined if
   * this node's disk is enough.
   */
  answeredAt?(): number | undefined;
  /** Called once when everything is on this node's disk, before anybody is told or anything else is written. Must not throw. */
  written?(): void;
  /** Called once when everything is on disk, after `state.head` has moved; for shared contexts, on enough disks. */
  committed(): void;
  /** Called once if nothing was written, or nobody knows. */
  failed(error: LedgerError): void;
}

/** What {@link Unit.plan} of a {@link Write} decides. */
export interface Planned {
  readonly rows?: readonly NewRow[];
  /** The context's head after it; undefined if it does not move it. */
  readonly to?: Head;
}

/** A unit for somebody who only waits until it is written. What is not given is nothing. */
export interface Write extends Partial<
  Pick<Unit, "state" | "entries" | "bytes" | "isHistory" | "isAlone" | "written">
> {
  /** As {@link Unit.plan}. */
  readonly plan?: () => Planned;
  readonly extras?: CommitExtras | undefined;
  /** As {@link Unit.answeredAt}. */
  readonly answeredAt?: number | undefined;
}

/**
 * Plans that a context's head moves to `to`. Throws what `refuse` returns if what is planned is not `base` any more.
 */
export function moveHead(
  state: ContextState,
  { base, to }: { readonly base: Head | undefined; readonly to: Head },
  refuse: (planned: Head | undefined) => LedgerError,
): void {
  const { planned } = state;
  if (planned?.log !== base?.log || planned?.latest !== base?.latest) throw refuse(planned);
  state.planned = to;
}

/** Returns whether a disk that is too full for appends may take a unit: it has no entries but erasure records or leaves of the log of logs. */
export function mayUseReserve(unit: Unit): boolean {
  const { state } = unit;
  const isRecord = (row: NewRow): boolean =>
    state !== undefined && row.key === erasureKey && erasureIn(row) !== undefined;
  return state?.id === nodeLogId || unit.rows().every(isRecord);
}

/** What one commit does to one context. */
export interface Change {
  readonly state: ContextState;
  to: Head;
  readonly rows: NewRow[];
}

export type Changes = ReadonlyMap<ContextState, Change>;

export interface Gathered {
  readonly commit: Commit;
  /** What rows do to each context. */
  readonly changes: Changes;
  /** The heads that removals leave, before any rows are added. */
  readonly left: ReadonlyMap<ContextState, Head | undefined>;
}

/** Returns what a batch of units writes, in their order, and what that does to each context. */
export function gather(batch: readonly Unit[]): Gathered {
  const rows: NewRow[] = [];
  const changes = new Map<ContextState, Change>();
  const all: CommitExtras[] = [];
  for (const unit of batch) {
    const own = unit.extras?.();
    if (own !== undefined) all.push(own);
    const added = unit.rows();
    for (const row of added) rows.push(row);
    const to = unit.headAfter();
    if (unit.state === undefined || to === undefined) continue;
    const change = changes.get(unit.state);
    if (change === undefined) changes.set(unit.state, { state: unit.state, to, rows: added.slice() });
    else {
      change.to = to;
      for (const row of added) change.rows.push(row);
    }
  }
  const extras = all.length === 0 ? undefined : joinExtras(all);
  const heads: HeadChange[] = [];
  const left = headsLeft(batch, extras?.removals);
  for (const { state, to } of changes.values())
    heads.push({ contextId: state.id, from: left.has(state) ? left.get(state) : state.local, to });
  return { commit: extras === undefined ? { rows, heads } : { rows, heads, ...extras }, changes, left };
}

/** Returns the head that each context has after a commit, of those whose head moves in any way. */
export function headsAfter({ changes, left }: Gathered): ReadonlyMap<ContextState, Head | undefined> {
  const after = new Map(left);
  for (const { state, to } of changes.values()) after.set(state, to);
  return after;
}

/** Returns the heads that removals leave to the contexts of a batch. */
function headsLeft(
  batch: readonly Unit[],
  removals: CommitExtras["removals"],
): Map<ContextState, Head | undefined> {
  const heads = new Map<ContextState, Head | undefined>();
  if (removals === undefined) return heads;
  const left = new Map(removals.map(({ contextId, to }) => [contextId, to]));
  for (const { state } of batch)
    if (state !== undefined && left.has(state.id)) heads.set(state, left.get(state.id));
  return heads;
}

/** Returns what has the effect of all of them, one after the other. */
function joinExtras(all: readonly CommitExtras[]): CommitExtras {
  const joined: Record<string, unknown[]> = {};
  for (const extras of all)
    for (const [kind, list] of Object.entries(extras) as [string, readonly unknown[]][]) {
      const known = (joined[kind] ??= []);
      for (const one of list) known.push(one);
    }
  return joined;
}

/** Returns the rows of a commit that are not appended to the log of a head. */
export function stagedRows({ rows, heads }: Commit): readonly NewRow[] {
  const appended = heads.filter(({ from, to }) => from === undefined || from.log === to.log);
  if (rows.length === appended.reduce((sum, { from, to }) => sum + to.latest - (from?.latest ?? 0), 0))
    return [];
  const logs = new Set(appended.map(({ to }) => to.log));
  return rows.filter(({ log }) => !logs.has(log));
}

/** Returns whether a commit writes nothing. */
export function isEmpty(commit: Commit): boolean {
  if (commit.rows.length > 0) return false;
  return Object.values(commit).every((list: readonly unknown[] | undefined) => (list ?? []).length === 0);
}
