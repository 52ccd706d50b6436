/**
 * Stores checkpoints, each as what differs from its parent.
 *
 * @module
 */

import type { ChannelVersions } from "@langchain/langgraph-checkpoint";
import type { LedgerEntry, NewValue } from "../../client/index.ts";
import { erasedRangeOf, erasureKey, isErasureRecord } from "../erase.ts";
import type { Fence } from "../fence.ts";
import { KeyedSerialQueue } from "../../system/tasks/serial.ts";
import type { Labels } from "../../core/labels.ts";
import { labelsMetadata } from "../labels.ts";
import type { ChannelValues, ValueKeys } from "./channel-values.ts";
import { idEntry, idOfEntry, isDetached, lastCheckpoints, newestAmong } from "./checkpoints.ts";
import { ClearRanges } from "./clear-ranges.ts";
import { checkpointKey, entryOf, type Namespace, type Thread } from "./layout.ts";
import { MissingCheckpoints } from "./lost-history.ts";
import type { Outbox } from "./outbox.ts";
import type { OwnRange, Subject } from "./own-entries.ts";
import { isPruneRecord } from "./prune-record.ts";
import { Recent } from "./recent.ts";
import { type ChannelSnapshot, serialize } from "./serialize.ts";
import { needsParent, type Stored } from "./stored.ts";
import { newestUnstranded } from "./stranded.ts";
import { type Base, type LargeValue, ValuesPlan } from "./values-plan.ts";
import { planWrites, type TaskWrites } from "./writes-plan.ts";

export interface NewCheckpoint {
  readonly whole: Omit<Stored, "values">;
  /** The values of its checkpoint, as they were when it was handed over. */
  readonly channels: readonly ChannelSnapshot[];
  /** Empty for none. */
  readonly parentId: string;
  readonly newVersions: ChannelVersions;
  readonly user?: string | undefined;
  readonly labels?: Labels | undefined;
  readonly fence?: Fence | undefined;
}

/** What a child is built on. */
interface Parent {
  readonly sequence: bigint;
  readonly versions: ChannelVersions;
  readonly valueKeys: ValueKeys;
  readonly hasTextVersions: boolean;
}

interface Call {
  readonly entries: readonly NewValue[];
  readonly subject: Subject;
  /** What it was planned with. */
  readonly base: Base;
  /** An erasure that is recorded after this sequence may have removed a named piece. Undefined if none is named. */
  readonly since: bigint | undefined;
  readonly fence: Fence | undefined;
}

type Outcome = "stored" | "lacks pieces" | "deleted";

interface Sent {
  readonly own: OwnRange;
  readonly outcome: Outcome;
  /** From here up to the call, the thread has no erasure record. */
  readonly clearFrom: bigint;
}

const rememberedMax = 10_000;

export class CheckpointWriter {
  readonly missing = new MissingCheckpoints();
  readonly #outbox: Outbox;
  readonly #values: ChannelValues;
  readonly #onForget: (thread: Thread) => void;
  readonly #order = new KeyedSerialQueue();
  readonly #clear = new ClearRanges();
  /** Checkpoints that were read or stored lately. */
  readonly #parents = new Recent<Parent>(rememberedMax);
  /** The greatest checkpoint id that was seen in each namespace. */
  readonly #newestIds = new Recent<string>(rememberedMax);

  constructor(outbox: Outbox, values: ChannelValues, onForget: (thread: Thread) => void = () => {}) {
    this.#onForget = onForget;
    this.#outbox = outbox;
    this.#values = values;
  }

  async put(namespace: Namespace, added: NewCheckpoint): Promise<void> {
    await this.#order.run(placeOf(namespace), async () => {
      if ((await added.fence?.allowsWrite()) === false) return this.forgetContents(namespace);
      this.missing.checkParent(namespace, added.parentId, added.whole);
      const parent = this.#parents.get(placeOf(namespace, added.parentId));
      const base = { parent, chains: this.#values.chains.of(namespace) };
      let outcome = await this.#append(namespace, added, parent, base);
      while (outcome === "lacks pieces")
        outcome = await this.#append(namespace, added, parent, { chains: [] });
    });
  }

  async putWrites(namespace: Namespace, writes: TaskWrites, fence?: Fence): Promise<void> {
    if ((await fence?.allowsWrite()) === false) return;
    const { deltaGraphs, chains, writeBudgets } = this.#values;
    const subject = { checkpointId: writes.checkpointId };
    const base = { chains: deltaGraphs.allowsSharedValues(namespace) ? chains.of(namespace) : [] };
    const plan = await planWrites(namespace, writes, base.chains, writeBudgets);
    const { outcome } = await this.#send(namespace, { ...plan, subject, base, fence });
    if (outcome !== "lacks pieces") return;
    const whole = await planWrites(namespace, writes, [], writeBudgets);
    const { receipts } = await this.#outbox.send(namespace.contextId, whole.entries, subject);
    await fence?.keeps(receipts);
  }

  /** Notes a checkpoint that children may be built on. */
  remember(namespace: Namespace, sequence: bigint, stored: Stored, valueKeys: ValueKeys): void {
    const { checkpoint, text_versions } = stored;
    const parent = {
      sequence,
      versions: { ...checkpoint.channel_versions },
      valueKeys,
      hasTextVersions: text_versions === true,
    };
    this.#parents.set(placeOf(namespace, checkpoint.id), parent);
    this.missing.noteFound(namespace, checkpoint.id);
  }

  forget(thread: Thread): void {
    this.forgetContents(thread);
    this.#parents.deleteAll(`${thread.contextId} `);
  }

  /** Keeps the parents, which have no text, and from which a running graph inherits the kind of its versions. */
  forgetContents(thread: Thread): void {
    this.#values.forget(thread);
    this.#clear.forget(thread.contextId);
    this.#newestIds.deleteAll(`${thread.contextId} `);
    this.#onForget(thread);
  }

  /** The greatest id when the namespace was last read or written; empty if it had none. */
  newestId(namespace: Namespace): string | undefined {
    return this.#newestIds.get(placeOf(namespace));
  }

  async readNewest(namespace: Namespace): Promise<LedgerEntry | undefined> {
    const known = this.newestId(namespace);
    const last = await lastCheckpoints(namespace);
    let entry = await newestAmong(namespace, last);
    if (entry !== undefined && isDetached(entry, last)) entry = (await newestUnstranded(namespace)) ?? entry;
    const found = entry === undefined ? "" : idOfEntry(entry);
    if (known !== undefined && found < known) {
      // The thread was erased, or restored from a backup.
      this.forget(namespace);
    } else if (namespace.name === "" && (found === "" || found !== (known ?? found))) {
      // Another writer may have continued it after a restore.
      this.#values.chains.forget(namespace);
      this.#clear.forget(namespace.contextId);
    }
    this.#newestIds.set(placeOf(namespace), found);
    return entry;
  }

  async #append(
    namespace: Namespace,
    added: NewCheckpoint,
    parent: Parent | undefined,
    base: Base,
  ): Promise<Outcome> {
    const plan = new ValuesPlan(this.#values, namespace, base);
    const stored = await planCheckpoint(plan, added, parent);
    const { id } = stored.checkpoint;
    if (this.newestId(namespace) === undefined) await this.readNewest(namespace);
    const newest = this.newestId(namespace) ?? "";
    const facts = {
      id,
      ...(added.parentId === "" ? {} : { parent: added.parentId }),
      ...(newest > id ? { newest } : {}),
      ...labelsMetadata(added.labels),
    };
    const serialized = await serialize(namespace.serde, "the metadata of the checkpoint", stored);
    const entry = entryOf(checkpointKey(namespace), serialized, facts);
    const { own, outcome, clearFrom } = await this.#send(namespace, {
      entries: [...plan.entries, await idEntry(namespace, id, added.user), entry],
      subject: { checkpointId: id, checkpointKey: checkpointKey(namespace) },
      base,
      since: plan.since,
      fence: added.fence,
    });
    if (outcome !== "stored") return outcome;
    const after = parent?.sequence ?? 0n;
    if (clearFrom > after + 1n && added.parentId !== "" && needsParent(stored))
      await this.missing.checkAncestors(namespace, added.parentId, stored, { after, sequence: own.to });
    if (id > newest) this.#newestIds.set(placeOf(namespace), id);
    plan.acknowledge(own.to);
    this.remember(namespace, own.to, stored, plan.valueKeys);
    return outcome;
  }

  /** Makes a call, and forgets the thread's contents unless its pieces are known to exist. */
  async #send(thread: Thread, call: Call): Promise<Sent> {
    const { entries, subject, base, since, fence } = call;
    const clearEnd = this.#clear.endOf(thread.contextId);
    let isIntact = false;
    try {
      const own = await this.#outbox.send(thread.contextId, entries, subject);
      const clearFrom = this.#clear.add(thread.contextId, own);
      if ((await fence?.keeps(own.receipts, clearFrom)) === false)
        return { own, outcome: "deleted", clearFrom };
      // A sequence is given twice only after a restore, or the loss of the server's data.
      const isReused = (sequence = 0n): boolean => own.callFrom !== undefined && own.callFrom <= sequence;
      if (
        isReused(clearEnd) ||
        isReused(base.parent?.sequence) ||
        base.chains.some(({ sequence }) => isReused(sequence))
      )
        return { own, outcome: since === undefined ? "stored" : "lacks pieces", clearFrom };
      // Between the batches of a large call, a prune may take the first values for those of a call that broke off.
      const ownValues =
        subject.checkpointKey !== undefined && own.from > (own.callFrom ?? own.from)
          ? own.callFrom
          : undefined;
      const outcome = await this.#outcomeOfErasures(thread, since ?? ownValues, own, clearFrom);
      isIntact = outcome === "stored";
      return { own, outcome, clearFrom };
    } finally {
      if (!isIntact) this.forgetContents(thread);
    }
  }

  async #outcomeOfErasures(
    { ledger, contextId }: Thread,
    since: bigint | undefined,
    own: OwnRange,
    clearFrom: bigint,
  ): Promise<Outcome> {
    if (since === undefined || clearFrom <= since + 1n) return "stored";
    const records = await ledger.last(contextId, { key: erasureKey, after: since, limit: 1 });
    if (records.length === 0) {
      this.#clear.add(contextId, { from: since + 1n, to: own.to });
      return "stored";
    }
    for await (const record of ledger.get(contextId, { key: erasureKey, after: own.to }))
      if (deletesCall(record, own)) return "deleted";
    return "lacks pieces";
  }
}

/** A prune does not count: it can erase the checkpoint of a branch that is still running. */
function deletesCall(record: LedgerEntry, { to, callFrom = to }: OwnRange): boolean {
  if (!isErasureRecord(record) || isPruneRecord(record)) return false;
  const erased = erasedRangeOf(record);
  return erased.from <= callFrom && erased.to >= to;
}

/** Adds the large values to the plan, and returns the payload that has the others. */
async function planCheckpoint(
  plan: ValuesPlan,
  added: NewCheckpoint,
  parent: Parent | undefined,
): Promise<Stored> {
  const { whole, newVersions } = added;
  const small: [string, unknown][] = [];
  const large: LargeValue[] = [];
  for (const snapshot of added.channels) {
    const { channel } = snapshot;
    const isNew = Object.hasOwn(newVersions, channel);
    if (!isNew && hasOnlyNewValues(added)) continue;
    const hasSameVersion = !isNew && parent?.versions[channel] === whole.checkpoint.channel_versions[channel];
    if ("copy" in snapshot) small.push([channel, snapshot.copy]);
    else large.push({ ...snapshot, hasSameVersion });
  }
  await plan.addAll(large);
  const checkpoint = { ...whole.checkpoint, channel_values: Object.fromEntries(small) };
  const stored = { ...whole, checkpoint, values: Object.fromEntries(plan.named) };
  return parent?.hasTextVersions ? { ...stored, text_versions: true } : stored;
}

/**
 * LangGraph's validation suite requires that the input which begins a thread has only the channels of `newVersions`. The input of a
 * graph is in `__start__`, and is kept like every other checkpoint, so that a copy without `newVersions` is complete.
 */
function hasOnlyNewValues({ whole: { metadata }, parentId, channels }: NewCheckpoint): boolean {
  const isFirstInput = parentId === "" && metadata.source === "input" && metadata.step === -1;
  return isFirstInput && !channels.some(({ channel }) => channel === "__start__");
}

function placeOf({ contextId, name }: Namespace, checkpointId = ""): string {
  return `${contextId} ${name} ${checkpointId}`;
}
