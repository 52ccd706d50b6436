import { patternHint } from "../../core/context-pattern.ts";
import { refused } from "../../core/reasons.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import type { Hash, Hasher } from "../../core/hasher.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import type { ContextState, ContextTable } from "../ledger/context-state.ts";
import { historyReplaced } from "../ledger/store-failure.ts";
import { nodeLogId, type SignedHead, type Store } from "../ledger/store-port.ts";
import type { SignedCheckpoint, TreeHead } from "./integrity.ts";
import { emptyRoot } from "../../core/merkle/tree-profile.ts";
import type { ProofsParts } from "./proofs.ts";
import { checkpointBody, checkpointIn } from "../../core/tlog/checkpoint.ts";
import {
  contextOrigin,
  firstGeneration,
  nodeOrigin,
  parseContextOrigin,
  parseNodeOrigin,
} from "../../core/tlog/origin.ts";
import type { Trees } from "./trees.ts";

export interface CheckpointsParts extends Pick<ProofsParts, "others" | "committer" | "hasher" | "signer"> {
  readonly store: Pick<Store, "signedHead">;
  readonly contexts: Pick<ContextTable, "hasOtherWriters" | "refresh">;
  readonly trees: Trees;
}

/**
 * Signs the newest states of logs. What is signed is on disk before the signature leaves, and is checked against
 * what was signed before, so that nothing inconsistent is ever signed, also not after the file was changed behind
 * the ledger's back.
 */
export class Checkpoints {
  readonly #parts: CheckpointsParts;
  readonly #running = new Map<ContextState, Promise<SignedHead>>();
  readonly #held = new Map<ContextState, Promise<void>>();

  constructor(parts: CheckpointsParts) {
    this.#parts = parts;
  }

  /** Returns a checkpoint that covers everything committed now. Rejects with LedgerError or StoreError. */
  async sign(state: ContextState): Promise<SignedCheckpoint> {
    const { signer } = this.#parts;
    // Before the store notes a new state as signed: a backup signs the noted state again.
    if (signer.refusal !== undefined) throw signer.refusal;
    const wanted = state.head?.latest ?? 0;
    using _ = state.pin();
    const { size, root, generation } =
      wanted === 0 ? await this.#empty(state) : await this.#advance(state, wanted);
    const origin = this.#originOf(state.id, generation);
    return { size, root, origin, note: await signer.sign(origin, checkpointBody({ origin, size, root })) };
  }

  /** Returns the newest state that was signed in the log's generation; undefined if nothing ever was. */
  async signed(state: ContextState): Promise<SignedHead | undefined> {
    const { store, contexts, hasher } = this.#parts;
    if (!contexts.hasOtherWriters) return (state.signed ??= await signedHeadOf(store, state.id, hasher));
    const signed = await signedHeadOf(store, state.id, hasher);
    // Another process may have signed entries that this one has not seen.
    if ((signed?.size ?? 0) > (state.head?.latest ?? 0)) await contexts.refresh(state);
    return signed;
  }

  /**
   * Compares the log with a checkpoint that a client has. If this node has signed it, and the log is another one, smaller, or in
   * an earlier generation, rejects with DATA_LOSS. Nothing else is signed under the same name then, also after a restart.
   */
  async compare(state: ContextState, note: string): Promise<void> {
    const { size, root, origin } = checkpointIn(note);
    const generation = this.#generationIn(state.id, origin);
    if (generation === undefined || !this.#parts.signer.hasSigned(origin, note)) return;
    await this.held(state, async () => {
      const before = await this.signed(state);
      const current = before?.generation ?? firstGeneration;
      if (generation < current) return;
      if (generation === current && (await this.#has(state, { size, root }))) return;
      const head = { contextId: state.id, generation, size, root };
      // From now on it is what must be there before anything else is signed.
      await this.#keep(state, head, { isContradiction: true });
      throw this.#notTheSigned(head);
    });
  }

  /** Returns the generation that a log is in. */
  async generation(state: ContextState): Promise<number> {
    return (await this.signed(state))?.generation ?? firstGeneration;
  }

  /** Returns the name that the checkpoints of a log begin with now. */
  async origin(state: ContextState): Promise<string> {
    return this.#originOf(state.id, await this.generation(state));
  }

  /** Does `work` while nothing of a log is being signed: what is being signed before, everything else after. */
  async held<T>(state: ContextState, work: () => Promise<T>): Promise<T> {
    for (let other = this.#held.get(state); other !== undefined; other = this.#held.get(state)) await other;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#held.set(state, promise);
    try {
      await this.#running.get(state)?.catch(() => {});
      return await work();
    } finally {
      this.#held.delete(state);
      resolve();
    }
  }

  #originOf(contextId: string, generation: number): string {
    const { logName } = this.#parts.signer;
    return contextId === nodeLogId
      ? nodeOrigin(logName, generation)
      : contextOrigin(logName, contextId, generation);
  }

  /** Returns the generation that an origin is of; undefined if it is no origin of this log. */
  #generationIn(contextId: string, origin: string): number | undefined {
    const named = contextId === nodeLogId ? parseNodeOrigin(origin) : parseContextOrigin(origin);
    if (named === undefined || this.#originOf(contextId, named.generation) !== origin) return undefined;
    return named.generation;
  }

  async #empty(state: ContextState): Promise<{ size: number; root: Hash; generation: number }> {
    if (state.id !== nodeLogId) throw contextNotFound(state.id);
    return { size: 0, root: emptyRoot(this.#parts.hasher), generation: await this.generation(state) };
  }

  /** Moves what may be signed to the newest size, once at a time; `wanted` is the least that will do. */
  async #advance(state: ContextState, wanted: number): Promise<SignedHead> {
    for (;;) {
      const held = this.#held.get(state);
      if (held !== undefined) {
        await held;
        continue;
      }
      const running = this.#running.get(state);
      if (running === undefined) break;
      // Whether it failed is the business of whoever began it.
      const head = await running.catch(() => undefined);
      if (head !== undefined && head.size >= wanted) return head;
    }
    const work = this.#store(state).finally(() => this.#running.delete(state));
    this.#running.set(state, work);
    return work;
  }

  async #store(state: ContextState): Promise<SignedHead> {
    const size = state.head?.latest ?? 0;
    if (size === 0) throw contextNotFound(state.id);
    const tree = { log: state.head?.log ?? 0, size };
    const { cuts } = state;
    const confirm = this.#parts.others?.beginReading();
    const before = await this.signed(state);
    if (before !== undefined && before.size > 0) {
      if (!(await this.#has(state, before))) throw this.#notTheSigned(before);
      if (before.size >= size) return confirm?.().then(() => before) ?? before;
    }
    const root = await this.#parts.trees.root(tree);
    const generation = before?.generation ?? firstGeneration;
    const head = { contextId: state.id, generation, size, root };
    await confirm?.();
    // A shared store loses entries without waiting for this: the root may be of another history than the generation.
    if (this.#parts.contexts.hasOtherWriters && state.cuts !== cuts)
      throw historyReplaced(state.head?.latest ?? 0);
    await this.#keep(state, head);
    return head;
  }

  async #keep(
    state: ContextState,
    head: SignedHead,
    how?: { readonly isContradiction: true },
  ): Promise<void> {
    const { committer, contexts } = this.#parts;
    await committer.write({ extras: { signed: [{ ...head, ...how }] } });
    if (!contexts.hasOtherWriters) state.signed = head;
  }

  /** Tells whether a log begins with what has this size and root. */
  async #has(state: ContextState, { size, root }: TreeHead): Promise<boolean> {
    // More than can be seen may be here: after a restart nobody knows at first how much of it is committed.
    if (size > Math.max(state.head?.latest ?? 0, state.local?.latest ?? 0)) return false;
    const { log = 0 } = state.head ?? state.local ?? {};
    return sameBytes(await this.#parts.trees.root({ log, size }), root);
  }

  #notTheSigned({ contextId, size }: SignedHead): LedgerError {
    this.#parts.signer.contradicted();
    const log = contextId === nodeLogId ? "the log of logs" : `context ${quote(contextId)}`;
    const what = `this server has signed a state of ${log} with ${size} entries that its ledger does not know`;
    return refused("SIGNED_HISTORY_CHANGED", what, {
      value: contextId,
      sequence: size,
      remedy: signedHistoryRemedy,
    });
  }
}

/** What to do if a ledger has not what it signed. */
export const signedHistoryRemedy =
  "if its data directory was restored from a copy, stop it, begin a new signing generation there with `converge-ledger keygen --restored` and start it again; if not, find the damage with `converge-ledger verify`";

export function contextNotFound(contextId: string): LedgerError {
  return refused("CONTEXT_NOT_FOUND", `context ${quote(contextId)} has no entries${patternHint(contextId)}`, {
    field: "context_id",
    value: contextId,
  });
}

/**
 * Returns what was signed last of a log in the generation that it is in, which is that of the log of logs at least: whatever
 * was signed before the ledger was restored from a copy is no part of what follows. Size 0 is a generation of which nothing was
 * signed yet, undefined a log of which nothing ever was.
 */
export async function signedHeadOf(
  store: Pick<Store, "signedHead">,
  contextId: string,
  hasher: Hasher,
): Promise<SignedHead | undefined> {
  if (contextId === nodeLogId) return await store.signedHead(nodeLogId);
  const [signed, node] = await Promise.all([store.signedHead(contextId), store.signedHead(nodeLogId)]);
  const generation = node?.generation ?? firstGeneration;
  if (generation <= (signed?.generation ?? firstGeneration)) return signed;
  return { contextId, generation, size: 0, root: emptyRoot(hasher) };
}
