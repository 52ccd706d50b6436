/**
 * Carries out the erasure records of this node's copies, however they came here. The store remembers which are pending, and each
 * step can be repeated, so a crash loses nothing: rows are overwritten, indexes forget them, files are wiped, and only then a
 * record counts as done.
 *
 * @module
 */

import { erasureIn, type RecordedErasure, tombstone } from "../../core/erasure.ts";
import { LedgerError } from "../../core/errors.ts";
import { erasuresOf } from "../damage/erasure-records.ts";
import { judgePage, type RawPage, readRawPage } from "../damage/verification-page.ts";
import type { ContextState } from "../ledger/context-state.ts";
import { entryDamaged } from "../ledger/data-loss.ts";
import type { LedgerCore } from "../ledger/ledger-core.ts";
import { type ErasureStep, type PendingErasure, type StoredEntry, StoreError } from "../ledger/store-port.ts";
import { orAborted } from "../../system/tasks/or-aborted.ts";
import { inSameTurn } from "../../system/tasks/same-turn.ts";
import { singleFlight } from "../../system/tasks/serial.ts";
import { type Share, wholeShare } from "../../system/tasks/share.ts";
import { type CleanUpParts, CleanUps, type Pass } from "./clean-ups.ts";
import { inTurns } from "./in-turns.ts";
import { pendingPages } from "./pending-pages.ts";
import { applies, RecordChains } from "./record-checks.ts";
import type { Loader } from "../snapshots/loader.ts";

type ErasedContext = Pick<ContextState, "id" | "head" | "cuts" | "shared" | "pin">;

export interface EraserParts extends CleanUpParts, Pick<LedgerCore, "hasher"> {
  readonly contexts: { load(contextId: string): Promise<ErasedContext> };
  readonly clock: Pick<LedgerCore["clock"], "yield">;
  readonly damage: Pick<LedgerCore["damage"], "load" | "verified">;
  /** Is given what `contexts` has returned. */
  readonly watches: { advanced(state: ErasedContext, entries: readonly StoredEntry[]): void };
  readonly loader: Pick<Loader, "abandonOvertaken">;
}

interface CarryOutOptions {
  readonly log?: number | undefined;
  /** Records in other contexts stay pending. */
  readonly share?: Share | undefined;
  readonly signal?: AbortSignal | undefined;
  /** A record that meets a damaged entry stays pending, and is no failure. */
  readonly ignoresDamage?: boolean;
  /** Only the entries are overwritten. The records stay pending until the next clean-up. */
  readonly leavesCleanUp?: boolean;
}

const sharedLogsMax = 256;
/** Records that are carried out at the same time, so that they share their commits. Each holds a page of its context in memory. */
const smallLanes = 256;
const largeLanes = 8;
const smallBytesMax = 128 * 1024;
const smallEntriesMax = 256;
/** Earlier records that are looked at. */
const earlierMax = 16;

/** Methods reject with LedgerError or StoreError. */
export class Eraser {
  /** Entries that this process has erased. */
  erased = 0;
  readonly #parts: EraserParts;
  readonly #chains: RecordChains;
  readonly #running = new Map<string, Promise<Pass | undefined>>();
  /** What the next commit writes. */
  readonly #steps: ErasureStep[] = [];
  readonly #commit = singleFlight(() => this.#parts.store.erase(this.#steps.splice(0)));
  readonly #cleanUps: CleanUps;
  readonly #carryOutTogether = this.#together({});
  readonly #overwriteTogether = this.#together({ leavesCleanUp: true });

  constructor(parts: EraserParts, chains: RecordChains = new RecordChains(parts)) {
    this.#parts = parts;
    this.#chains = chains;
    this.#cleanUps = new CleanUps(parts);
  }

  /**
   * Carries out the committed records of one log, or of all. One that fails does not hold up the others. When `signal` fires, this
   * rejects at once, and unfinished records stay pending.
   */
  carryOut({ log, ...options }: CarryOutOptions = {}): Promise<void> {
    return this.#carryOut(log === undefined ? undefined : [log], options);
  }

  /** Carries out all records that it can, and wipes the files in any case. Rejects only if the wipe fails. */
  async cleanUp(): Promise<void> {
    // A record that fails stays pending, which tells its caller.
    await this.#carryOut(undefined, { leavesCleanUp: true }).catch(() => {});
    await this.#cleanUps.finish([]);
  }

  /** As `carryOut` for one log. The calls of one turn share their commits. */
  carryOutWithOthers(log: number): Promise<void> {
    return this.#carryOutTogether(log);
  }

  /** Like `carryOutWithOthers`, but indexes and files keep what they have until any record is carried out. */
  overwriteWithOthers(log: number): Promise<void> {
    return this.#overwriteTogether(log);
  }

  #together(options: CarryOutOptions): (log: number) => Promise<void> {
    return inSameTurn(
      sharedLogsMax,
      (logs: readonly number[]) => {
        const all = this.#carryOut([...new Set(logs)], options);
        // The failure may be that of another log.
        return logs.map((log) => (logs.length === 1 ? all : all.catch(() => this.#carryOut([log], options))));
      },
      () => this.#parts.clock.yield(),
    );
  }

  async #carryOut(logs: readonly number[] | undefined, options: CarryOutOptions = {}): Promise<void> {
    const { signal = new AbortController().signal, ignoresDamage = false, share = wholeShare } = options;
    const { store, contexts, clock } = this.#parts;
    const failures: unknown[] = [];
    const damage: LedgerError[] = [];
    for await (const page of pendingPages(store, logs)) {
      const passes: Pass[] = [];
      using pins = new DisposableStack();
      const large: PendingErasure[] = [];
      const carryOutOne = async (pending: PendingErasure, onlySmall: boolean): Promise<void> => {
        if (signal.aborted || !share.isMine(pending.contextId)) return;
        share.renew();
        try {
          const state = await contexts.load(pending.contextId);
          pins.use(state.pin());
          if (onlySmall && !isSmall(state)) {
            large.push(pending);
            return;
          }
          // The run may be that of a client's call, which this signal does not end.
          const pass = await orAborted(this.#once(state, pending, signal), signal);
          if (pass !== undefined) passes.push(pass);
        } catch (error) {
          if (error instanceof LedgerError && error.code === "DATA_LOSS") damage[0] ??= error;
          else failures[0] ??= error;
        }
      };
      await inTurns(clock, page, smallLanes, (pending) => carryOutOne(pending, true));
      await inTurns(clock, large, largeLanes, (pending) => carryOutOne(pending, false));
      signal.throwIfAborted();
      if (options.leavesCleanUp === true) {
        this.#parts.derived?.forgetInMemory?.(passes.flatMap(({ erased }) => erased ?? []));
      } else if (passes.length + failures.length + damage.length > 0 || logs !== undefined) {
        // A wipe can take minutes; closing the store ends it.
        const cleaning = this.#cleanUps.finish(passes).catch((error: unknown) => failures.unshift(error));
        await orAborted(cleaning, signal);
      }
    }
    if (!ignoresDamage) failures.push(...damage);
    if (failures.length > 0) throw failures[0];
  }

  async #once(state: ErasedContext, pending: PendingErasure, signal: AbortSignal): Promise<Pass | undefined> {
    const name = `${pending.log} ${pending.sequence}`;
    const overwrite = async (): Promise<Pass | undefined> => {
      const pass = await this.#overwrite(state, pending, signal);
      if (pass !== undefined) this.#cleanUps.add(name, pass, state.pin());
      return pass;
    };
    return (
      this.#cleanUps.waiting(name) ??
      (await this.#running.getOrInsertComputed(name, () =>
        overwrite().finally(() => this.#running.delete(name)),
      ))
    );
  }

  /** Returns undefined if the record is not committed yet or not the context's any more, or if `signal` has fired. */
  async #overwrite(
    state: ErasedContext,
    { contextId, log, sequence }: PendingErasure,
    signal: AbortSignal,
  ): Promise<Pass | undefined> {
    const { repairOrder } = this.#parts;
    const repairs = repairOrder.countOf(state);
    const { cuts } = state;
    const stands = (): boolean =>
      state.head?.log === log && state.head.latest >= sequence && state.cuts === cuts;
    if (!stands()) return undefined;
    const pass: Pass = {
      done: { log, tombstones: [], done: sequence },
      holds: () => stands() && repairOrder.countOf(state) === repairs,
    };
    const erasure = await this.#recordAt(contextId, log, sequence);
    if (erasure === undefined) return pass;
    await this.#parts.loader.abandonOvertaken(contextId);
    const leavesNothing =
      erasure.isWhole &&
      erasure.to === sequence - 1 &&
      (await this.#chains.reachesStart(contextId, log, erasure));
    let damaged: number | undefined;
    for (
      let after = await this.#begun(contextId, log, erasure);
      after < erasure.to;
      await this.#parts.clock.yield()
    ) {
      const page = await this.#page(state, log, after, erasure);
      if (!stands() || signal.aborted) return undefined;
      after = page.through;
      const isLast = after === erasure.to;
      const isHidden = isLast && leavesNothing;
      // Even an empty step deletes the shared values that an interrupted one has left, and that must come before the wipe.
      if (page.tombstones.length > 0 || isLast)
        await this.#write({ log, tombstones: page.tombstones, ...(isHidden && { hiddenAt: sequence }) });
      this.erased += page.tombstones.length;
      // Watchers share the newest entries in memory.
      this.#parts.watches.advanced(state, []);
      const intact = page.tombstones.map((row) => row.sequence);
      await this.#parts.damage.load();
      await this.#parts.damage.verified(contextId, log, { damaged: page.left, intact });
      damaged ??= page.left[0]?.sequence;
    }
    if (damaged !== undefined) throw entryDamaged(damaged);
    return { ...pass, erased: { contextId, from: erasure.from, through: erasure.to } };
  }

  /** Returns the tombstones of one page, and the damaged entries that cannot have one yet. */
  async #page(
    { id, shared }: ErasedContext,
    log: number,
    after: number,
    erasure: RecordedErasure,
  ): Promise<ErasedPage> {
    const { store, hasher } = this.#parts;
    const page = await readWholeBlocks(store, log, after, erasure.to);
    const rows = new Map(page.rows.map((row) => [row.sequence, row]));
    const erased: ErasedPage = { through: page.through, tombstones: [], left: [] };
    for (const { sequence, problem, stored } of judgePage(id, page, after, hasher)) {
      const row = rows.get(sequence);
      // It may be the hash that is damaged, which nobody could tell afterwards: where there are other copies it is repaired first.
      const canErase = row?.contentHash === stored && (problem === undefined || (shared?.holders ?? 1) === 1);
      const made = canErase ? tombstone(row, erasure, hasher) : undefined;
      if (made !== undefined) erased.tombstones.push(made);
      if (!canErase) erased.left.push({ sequence, detail: problem ?? "" });
    }
    return erased;
  }

  /** Returns undefined if the entry erases nothing. A damaged one might name other entries than it did. */
  async #recordAt(contextId: string, log: number, sequence: number): Promise<RecordedErasure | undefined> {
    const page = await readRawPage(this.#parts.store, { log, after: sequence - 1, through: sequence });
    const [row] = page.rows;
    const [verdict] = judgePage(contextId, page, sequence - 1, this.#parts.hasher);
    if (row === undefined || verdict?.problem !== undefined) throw entryDamaged(sequence);
    const erasure = erasureIn(row);
    return erasure && (await applies(this.#parts, contextId, log, erasure)) ? erasure : undefined;
  }

  /** Returns up to where a recent record erases the same entries, so that a context that is erased often is not read each time. */
  async #begun(contextId: string, log: number, { from, to, sequence }: RecordedErasure): Promise<number> {
    if (to - from < earlierMax) return from - 1;
    let left = earlierMax;
    const range = { log, after: from, through: sequence - 1, newestFirst: true };
    for await (const earlier of erasuresOf(this.#parts.store, range)) {
      const isBeginning = earlier.from <= from && from <= earlier.to;
      if (isBeginning && (await this.#recordAt(contextId, log, earlier.sequence).catch(() => {})))
        return Math.min(earlier.to, to - 1);
      if ((left -= 1) === 0) break;
    }
    return from - 1;
  }

  async #write(step: ErasureStep): Promise<void> {
    this.#steps.push(step);
    try {
      await this.#commit();
    } catch (error) {
      if (!(error instanceof StoreError) || error.failure !== "full") throw error;
      // The step without room may be another one of the shared commit.
      await this.#parts.store.erase([step]);
    }
  }
}

/** Reads a page, and the rest of a long block in which it ends: a step that ended there would write that rest again, uncompressed. */
async function readWholeBlocks(
  store: EraserParts["store"],
  log: number,
  after: number,
  through: number,
): Promise<RawPage> {
  const page = await readRawPage(store, { log, after, through, forErasure: true });
  const end = Math.min(through, page.rows.at(-1)?.blockEnd ?? page.through);
  if (end <= page.through) return page;
  const rest = await readRawPage(store, { log, after: page.through, through: end, forErasure: true });
  return {
    through: rest.through,
    rows: [...page.rows, ...rest.rows],
    unreadable: new Map([...page.unreadable, ...rest.unreadable]),
  };
}

function isSmall({ head }: ErasedContext): boolean {
  return head === undefined || (head.bytes <= smallBytesMax && head.latest <= smallEntriesMax);
}

interface ErasedPage {
  readonly through: number;
  readonly tombstones: ErasureStep["tombstones"][number][];
  readonly left: { readonly sequence: number; readonly detail: string }[];
}
