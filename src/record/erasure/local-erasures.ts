import type { EntryReference } from "../../core/causes.ts";
import { refused } from "../../core/reasons.ts";
import type { RetentionRule } from "../../core/retention.ts";
import type { LedgerInside } from "../ledger/ledger.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import type { SequenceWaits } from "../ledger/sequence-waits.ts";
import { fromStoreError, rethrowForClient } from "../ledger/store-failure.ts";
import type { OtherWriters, Store } from "../ledger/store-port.ts";
import { orAborted } from "../../system/tasks/or-aborted.ts";
import { singleFlight } from "../../system/tasks/serial.ts";
import type { Share } from "../../system/tasks/share.ts";
import { createListCheck, type ListCheck } from "./complete-lists.ts";
import { ContextSchedule, type Examine, type SavedSchedules } from "./context-schedule.ts";
import type { DerivedData } from "./derived-data.ts";
import { Eraser } from "./eraser.ts";
import { checkErase, type EraseInput, type EraseResult, type Erasures, type Recorded } from "./erasures.ts";
import { relistHidden, relistingSpec } from "./hidden-contexts.ts";
import { RecordChains } from "./record-checks.ts";
import { Recorder } from "./recorder.ts";
import { type OnDelayed, Retention, type RetentionParts, type RetentionPeers } from "./retention.ts";
import { ErasureSeries } from "./series.ts";

interface ErasureParts extends LedgerInside {
  readonly others: OtherWriters | undefined;
  readonly ledger: Pick<LedgerApi, "list" | "get">;
  readonly waits: SequenceWaits;
}

interface FinishOptions {
  /** The files have just been wiped, so a record that is done needs no further wipe. */
  readonly followsCleanUp?: boolean;
}

/** Erasure in the store of this server. Methods reject with LedgerError. */
export class LocalErasures implements Erasures {
  readonly areListsTrusted: ListCheck;
  readonly #parts: ErasureParts;
  readonly #recorder: Recorder;
  readonly #eraser: Eraser;
  readonly #expiry: RetentionParts;
  readonly #retentions = new Map<RetentionRule, Retention>();
  readonly #derived: DerivedData[] = [];
  /** Callers share the work, so no caller's signal may end it. */
  readonly #finishAll = singleFlight(() => this.#eraser.carryOut({ ignoresDamage: true }));
  /** The contexts that a series is erasing, each with the end of its hold. */
  readonly #held = new Map<string, { readonly untilMs: number }>();
  #relisting: ContextSchedule | undefined;

  constructor(parts: ErasureParts) {
    this.#parts = parts;
    this.areListsTrusted = createListCheck(parts);
    this.#recorder = new Recorder(parts);
    const chains = new RecordChains(parts);
    const derived: DerivedData = {
      forget: (erased) => this.#forget(erased),
      forgetInMemory: (erased) => this.#derived.forEach((data) => data.forgetInMemory?.(erased)),
    };
    this.#eraser = new Eraser({ ...parts, derived }, chains);
    this.#expiry = {
      ...parts,
      chains,
      pausing: { rounds: 0 },
      recorder: this.#recorder,
    };
  }

  /** Entries that this process has erased. */
  get erased(): number {
    return this.#eraser.erased;
  }

  /** Makes every erasure wait until `data` has forgotten the erased entries. */
  addDerived(data: DerivedData): void {
    this.#derived.push(data);
  }

  async erase(input: EraseInput, signal: AbortSignal): Promise<EraseResult> {
    const recorded = await this.record(input);
    const record = { contextId: input.contextId, sequence: recorded.recordSequence };
    return { ...recorded, pending: await this.confirm(record, signal) };
  }

  async confirm(
    record: EntryReference,
    signal: AbortSignal,
    how?: FinishOptions,
  ): Promise<EraseResult["pending"]> {
    try {
      await this.finish(record.contextId, record.sequence, signal, how);
      return [];
    } catch (error) {
      return [{ node: "", why: fromStoreError(error).message }];
    }
  }

  series(): ErasureSeries {
    return new ErasureSeries({
      record: (input) => this.record(input),
      confirm: (record, signal) => this.confirm(record, signal, { followsCleanUp: true }),
      overwrite: (record, signal) => this.#overwrite(record, signal).catch(rethrowForClient),
      finishEarlier: (signal) => this.finishEarlier(signal),
      hold: (contextId, untilMs) => this.#hold(contextId, untilMs),
      clock: this.#parts.clock,
    });
  }

  async leads(): Promise<boolean> {
    return this.#parts.others?.doesUpkeep !== false;
  }

  /** Appends the record of an erasure. */
  async record(input: EraseInput): Promise<Recorded> {
    checkErase(input);
    return await this.#recorder.record(input).catch(rethrowForClient);
  }

  /** Resolves when this server has the context up to `sequence`, and no file has what that erases. `signal` ends the wait for it. */
  async finish(
    contextId: string,
    sequence: number,
    signal: AbortSignal,
    how: FinishOptions = {},
  ): Promise<void> {
    const { contexts, waits, store } = this.#parts;
    const state = await contexts.load(contextId).catch(rethrowForClient);
    using _ = state.pin();
    await waits.until(state, BigInt(sequence), signal);
    // An index may still have the entries of a replica that this node has given away.
    if (state.head === undefined || sequence === 0)
      await this.#forget(() => [{ contextId, from: 1, through: 0 }]).catch(rethrowForClient);
    if (state.head === undefined) return await store.wipe().catch(rethrowForClient);
    if (how.followsCleanUp === true && !(await this.#isPending(state.head.log, sequence))) return;
    // A load may put another log in its place meanwhile, or a fork interrupt the work.
    for (let tries = 0; tries < 3 && state.head !== undefined && state.head.latest >= sequence; tries += 1) {
      const { cuts } = state;
      const log: number = state.head.log;
      await this.#eraser.carryOutWithOthers(log).catch(rethrowForClient);
      await contexts.refresh(state).catch(rethrowForClient);
      const isLeft = await this.#isPending(log, sequence);
      if (!isLeft && state.cuts === cuts && state.head?.log === log) return;
    }
    throw refused("ERASURE_UNFINISHED", "the history of the context has changed meanwhile");
  }

  /**
   * Carries out what came from other nodes, by loads, or before a crash. `signal` leaves the rest pending. Without a `share` of the
   * contexts, all are left to the server that does the upkeep.
   */
  async finishPending(signal?: AbortSignal, share?: Share): Promise<void> {
    if (share !== undefined || (await this.leads()))
      await this.#eraser
        .carryOut({ signal, share: share && this.#withoutHeld(share) })
        .catch(rethrowForClient);
  }

  async finishEarlier(signal: AbortSignal): Promise<void> {
    await orAborted(this.#finishAll().catch(rethrowForClient), signal);
  }

  /** Puts contexts back on the lists that are hidden although they have entries. */
  async relistHidden(signal: AbortSignal, saved?: SavedSchedules): Promise<void> {
    this.#relisting ??= new ContextSchedule(this.#expiry, relistingSpec, saved);
    const examine: Examine = async (contexts) => {
      const results = await relistHidden(this.#expiry, contexts, signal);
      // Retention has passed over hidden contexts.
      if (results.includes("handled")) for (const { schedule } of this.#retentions.values()) schedule.reset();
      return results;
    };
    await this.#relisting.round(examine, signal).catch(rethrowForClient);
  }

  /** Records the erasure of what has expired by one of the `rules`, in the contexts that this server leads. */
  async expire(
    rule: RetentionRule,
    rules: readonly RetentionRule[],
    peers: RetentionPeers,
    signal: AbortSignal,
    onDelayed: OnDelayed = () => {},
  ): Promise<void> {
    const retention = this.#retentions.get(rule) ?? new Retention(this.#expiry, rule, rules, peers.saved);
    this.#retentions.set(rule, retention);
    await retention.round({ peers, signal, onDelayed }).catch(rethrowForClient);
  }

  /** Gives the space of erased entries back to the disk. Rejects with FAILED_PRECONDITION if a database has kept their rows. */
  async compact(): ReturnType<Store["compact"]> {
    const { heldBy = [], ...sizes } = await this.#parts.store.compact().catch(rethrowForClient);
    if (heldBy.length === 0) return sizes;
    const value = heldBy.join(", ");
    const text = `the tables were rewritten, but still have erased rows: PostgreSQL keeps them for ${value}, which began before the last erasure`;
    throw refused("ERASED_ROWS_HELD", text, { value });
  }

  async #overwrite({ contextId, sequence }: EntryReference, signal: AbortSignal): Promise<void> {
    const { contexts, waits } = this.#parts;
    const state = await contexts.load(contextId);
    using _ = state.pin();
    await waits.until(state, BigInt(sequence), signal);
    if (state.head !== undefined) await this.#eraser.overwriteWithOthers(state.head.log);
    await contexts.refresh(state);
  }

  /** Tells if a record up to `sequence` is. */
  async #isPending(log: number, sequence: number): Promise<boolean> {
    const [left] = await this.#parts.store.pendingErasures({ log, sequence: 0 }, 1).catch(rethrowForClient);
    return left?.log === log && left.sequence <= sequence;
  }

  #hold(contextId: string, untilMs: number): Disposable {
    const hold = { untilMs };
    this.#held.set(contextId, hold);
    const release = (): void => {
      if (this.#held.get(contextId) === hold) this.#held.delete(contextId);
    };
    return { [Symbol.dispose]: release };
  }

  #withoutHeld(share: Share): Share {
    const isHeld = (id: string): boolean =>
      (this.#held.get(id)?.untilMs ?? 0) > this.#parts.clock.monotonicMs();
    return {
      isMine: (id) => share.isMine(id) && !isHeld(id),
      renew: () => share.renew(),
      takeovers: share.takeovers,
    };
  }

  async #forget(erased: Parameters<DerivedData["forget"]>[0]): Promise<void> {
    await Promise.all(this.#derived.map((data) => data.forget(erased)));
  }
}
