import { LedgerError } from "../core/errors.ts";
import { limits } from "../core/limits.ts";
import { isOwnContext } from "../core/own-contexts.ts";
import { refused } from "../core/reasons.ts";
import { retentionOf, type RetentionRule } from "../core/retention.ts";
import { listContexts } from "../ledger/context-lists.ts";
import type { LedgerInside } from "../ledger/ledger.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import type { SequenceWaits } from "../ledger/sequence-waits.ts";
import { fromStoreError } from "../ledger/store-failure.ts";
import type { OtherWriters, Store, StoredContext } from "../ledger/store-port.ts";
import { inLanes } from "../system/in-lanes.ts";
import { Eraser } from "./eraser.ts";
import { checkErase, type EraseInput, type EraseResult, type Erasures, type Recorded } from "./erasures.ts";
import { expired, type ExpiryParts } from "./expired.ts";
import { FutureTimes } from "./future-times.ts";
import { relistHidden } from "./hidden-contexts.ts";
import { RecordChains } from "./record-checks.ts";
import { Recorder } from "./recorder.ts";

interface ErasureParts extends LedgerInside {
  readonly others: OtherWriters | undefined;
  readonly ledger: Pick<LedgerApi, "list" | "get">;
  readonly waits: SequenceWaits;
}

/** Is told of a context in which retention cannot follow its rule, and of the cause. */
export type OnDelayed = (contextId: string, cause: string) => void;

/** Contexts whose age is looked at together, so that their records share a commit. */
const lanes = 16;

/** Erasure in the store of this server. Methods reject with LedgerError. */
export class LocalErasures implements Erasures {
  /** Returns the names of servers that keep the same contexts, and would take erased entries for damaged ones. */
  olderServers: () => Promise<readonly string[]>;
  readonly #parts: ErasureParts;
  readonly #recorder: Recorder;
  readonly #eraser: Eraser;
  readonly #expiry: ExpiryParts;
  readonly #futureTimes = new WeakMap<RetentionRule, FutureTimes>();

  constructor(parts: ErasureParts) {
    this.#parts = parts;
    this.#recorder = new Recorder(parts);
    const chains = new RecordChains(parts);
    this.#eraser = new Eraser(parts, chains);
    this.#expiry = { store: parts.store, clock: parts.clock, hasher: parts.hasher, chains };
    this.olderServers = async () => (await parts.others?.olderServers()) ?? [];
  }

  /** Entries that this process has erased. */
  get erased(): number {
    return this.#eraser.erased;
  }

  async erase(input: EraseInput, signal: AbortSignal): Promise<EraseResult> {
    const recorded = await this.record(input);
    try {
      await this.finish(input.contextId, recorded.recordSequence, signal);
      return { ...recorded, pending: [] };
    } catch (error) {
      return { ...recorded, pending: [{ node: "", why: fromStoreError(error).message }] };
    }
  }

  async leads(): Promise<boolean> {
    return this.#parts.others?.doesUpkeep !== false;
  }

  /** Appends the record of an erasure. */
  async record(input: EraseInput): Promise<Recorded> {
    checkErase(input);
    await this.requireAllErase();
    return await this.#recorder.record(input).catch(told);
  }

  /** Resolves when this server has the context up to `sequence`, and no file has what that erases. `signal` ends the wait for it. */
  async finish(contextId: string, sequence: number, signal: AbortSignal): Promise<void> {
    const { contexts, waits, store } = this.#parts;
    const state = await contexts.load(contextId).catch(told);
    using _ = state.pin();
    await waits.until(state, BigInt(sequence), signal);
    if (state.head === undefined) return await store.wipe().catch(told);
    // A load may put another log in its place meanwhile, or a fork interrupt the work.
    for (let tries = 0; tries < 3 && state.head !== undefined && state.head.latest >= sequence; tries += 1) {
      const { cuts } = state;
      const log: number = state.head.log;
      await this.#eraser.carryOut({ log }).catch(told);
      await contexts.refresh(state).catch(told);
      const [left] = await store.pendingErasures({ log, sequence: 0 }, 1).catch(told);
      const isLeft = left?.log === log && left.sequence <= sequence;
      if (!isLeft && state.cuts === cuts && state.head?.log === log) return;
    }
    throw refused("ERASURE_UNFINISHED", "the history of the context has changed meanwhile");
  }

  /** Carries out what came from other nodes, by loads, or before a crash. `signal` leaves the rest pending. */
  async finishPending(signal?: AbortSignal): Promise<void> {
    if (await this.leads()) await this.#eraser.carryOut({ signal }).catch(told);
  }

  /** Puts contexts back on the lists that are hidden although they have entries. */
  relistHidden(signal: AbortSignal): Promise<void> {
    return relistHidden(this.#expiry, signal).catch(told);
  }

  /** Records the erasure of what is too old by one of the `rules`, in the contexts that this server leads. */
  async expire(
    rule: RetentionRule,
    rules: readonly RetentionRule[],
    leader: Pick<Erasures, "leads">,
    signal: AbortSignal,
    onDelayed: OnDelayed = () => {},
  ): Promise<void> {
    const futureTimes = this.#futureTimes.get(rule) ?? new FutureTimes(this.#parts, rule.ageMs);
    this.#futureTimes.set(rule, futureTimes);
    const isPrefix = rule.pattern.endsWith("*");
    const range = isPrefix
      ? { prefix: rule.pattern.slice(0, -1), limit: limits.listContextsDefault }
      : { prefix: rule.pattern, limit: 1 };
    const failures: unknown[] = [];
    let allErase: Promise<void> | undefined;
    const expireOne = async (context: StoredContext): Promise<void> => {
      const { contextId } = context;
      if (isOwnContext(contextId) || retentionOf(rules, contextId) !== rule) return;
      if (futureTimes.isFarAhead(context)) onDelayed(contextId, "entries are dated in the future");
      const erasure = await expired(this.#expiry, context, rule, await futureTimes.oldThrough(context));
      if (erasure === undefined || signal.aborted || !(await leader.leads(contextId))) return;
      await (allErase ??= this.requireAllErase());
      await this.#recorder.append(contextId, erasure).catch((error: unknown) => {
        if (!(error instanceof LedgerError) || !error.facts.reason.endsWith("_EXHAUSTED")) throw error;
        onDelayed(contextId, `it takes no erasure record (${error.facts.reason})`);
      });
    };
    for (let startAfter = "", more = true; more && !signal.aborted; await this.#parts.clock.yield()) {
      const page = await listContexts(this.#parts, this.#parts.contexts.sharing, { ...range, startAfter });
      await inLanes(page.contexts, lanes, (context) =>
        expireOne(context).catch((error: unknown) => (failures[0] ??= error)),
      );
      startAfter = page.contexts.at(-1)?.contextId ?? startAfter;
      more = page.more && isPrefix;
    }
    futureTimes.endRound();
    if (failures.length > 0) told(failures[0]);
  }

  /** Gives the space of erased entries back to the disk. */
  compact(): ReturnType<Store["compact"]> {
    return this.#parts.store.compact().catch(told);
  }

  /** Rejects with FAILED_PRECONDITION if another server does not know erasure. */
  async requireAllErase(): Promise<void> {
    const value = (await this.olderServers().catch(told)).join(", ");
    if (value !== "")
      throw refused("ERASURE_NEEDS_UPGRADE", `a version that cannot erase runs on ${value}`, { value });
  }
}

function told(error: unknown): never {
  throw fromStoreError(error);
}
