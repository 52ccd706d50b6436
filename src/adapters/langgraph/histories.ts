/**
 * Keeps the histories of `DeltaChannel`s from turn to turn. The saver's own entries extend them, and each use begins with one read of
 * what others have appended, which shows erasures too.
 *
 * @module
 */

import type { DeltaChannelHistory } from "@langchain/langgraph-checkpoint";
import { ledgerEntry } from "../../client/entry.ts";
import type { LedgerEntry, NewValue, Receipt } from "../../client/index.ts";
import { CallReader } from "./call-reader.ts";
import { ChannelValues } from "./channel-values.ts";
import { idOfEntry } from "./checkpoints.ts";
import { completeWrites } from "./early-writes.ts";
import { type Ancestor, checkHistory, checkMissing, type Line } from "./erased-history.ts";
import type { Namespace, Thread } from "./layout.ts";
import { Recent } from "./recent.ts";
import { type Step, Steps } from "./steps.ts";
import { readStored } from "./stored.ts";
import { writesIn } from "./writes.ts";

const cachedBytesMax = 64 * 1024 * 1024;
const followedNamespacesMax = 8;

export class Histories {
  readonly #values: ChannelValues;
  /** For threads with erasures. The saver's own cache may have erased values; this one is emptied with the steps. */
  readonly #rereadValues = new ChannelValues();
  /** By context and namespace. Whoever uses an item takes it out, so none is shared, or kept after a failure. */
  readonly #cached = new Recent<Steps>(cachedBytesMax, ({ size }) => size);
  /** By context, the keys of the items that own entries extend. */
  readonly #followed = new Recent<readonly string[]>(10_000);

  constructor(values: ChannelValues) {
    this.#values = values;
  }

  /** Throws if a part of the history may be erased. An empty id means the newest checkpoint. */
  async read(
    namespace: Namespace,
    checkpointId: string,
    channels: readonly string[],
  ): Promise<Record<string, DeltaChannelHistory>> {
    let steps = this.#take(cacheKey(namespace));
    for (let id = checkpointId; ;) {
      if (steps === undefined || !(await steps.catchUp())) steps = await this.#begin(namespace);
      const target = await steps?.find(id);
      if (steps === undefined || target === undefined) {
        if (steps !== undefined && id !== "") await checkMissing(namespace, steps, id, channels);
        return emptyHistories(channels);
      }
      if (target.checkpoint.sequence <= steps.end)
        return await this.#historiesOf(namespace, steps, await readLine(namespace, steps, target, channels));
      // The checkpoint has just been stored, maybe with writes of its ancestors.
      id = idOfEntry(target.checkpoint);
    }
  }

  /** Notes a call that has succeeded. Entries after a gap are left to the next read. */
  addOwn(contextId: string, entries: readonly NewValue[], receipts: readonly Receipt[]): void {
    for (const key of this.#followed.get(contextId) ?? []) {
      const steps = this.#take(key);
      // A sequence that is given twice may mean a restore from a backup.
      if (steps === undefined || receipts.some(({ sequence }) => sequence <= steps.end)) continue;
      for (const [at, entry] of entries.entries()) {
        const receipt = receipts[at];
        if (receipt?.sequence === steps.end + 1n) steps.append(storedEntry(contextId, entry, receipt));
      }
      this.#cached.set(key, steps);
    }
  }

  forget(thread: Thread): void {
    this.#cached.deleteAll(`${thread.contextId} `);
    this.#rereadValues.forget(thread);
  }

  #take(key: string): Steps | undefined {
    const steps = this.#cached.get(key);
    this.#cached.delete(key);
    return steps;
  }

  #keep(namespace: Namespace, steps: Steps): void {
    const key = cacheKey(namespace);
    const others = (this.#followed.get(namespace.contextId) ?? []).filter((each) => each !== key);
    this.#followed.set(namespace.contextId, [key, ...others].slice(0, followedNamespacesMax));
    this.#cached.set(key, steps);
  }

  /** Returns undefined for a thread without entries. */
  async #begin(namespace: Namespace): Promise<Steps | undefined> {
    const [last] = await namespace.ledger.last(namespace.contextId, { limit: 1 });
    this.#rereadValues.forget(namespace);
    return last === undefined ? undefined : new Steps(namespace, last);
  }

  async #historiesOf(
    namespace: Namespace,
    steps: Steps,
    line: Line,
  ): Promise<Record<string, DeltaChannelHistory>> {
    await checkHistory(namespace, steps, line);
    const values = (await steps.hasErasures()) ? this.#rereadValues : this.#values;
    const reader = new CallReader(namespace, values.pieces);
    const histories = emptyHistories(line.channels);
    for (const [channel, history] of Object.entries(histories)) {
      for (const { step, channels, seeded } of line.ancestors.toReversed()) {
        if (seeded.includes(channel)) history.seed = await readSeed(namespace, values, step, channel);
        const entries = channels.includes(channel) ? steps.writesOf(step) : [];
        if (!entries.some(({ metadata }) => metadata["channel"] === channel)) continue;
        for (const write of await writesIn(namespace, reader, entries, channel)) history.writes.push(write);
      }
    }
    await steps.trim(line.ancestors.at(-1)?.step ?? line.target);
    this.#keep(namespace, steps);
    return histories;
  }
}

export function emptyHistories(channels: readonly string[]): Record<string, DeltaChannelHistory> {
  return Object.fromEntries(channels.map((channel) => [channel, { writes: [] }]));
}

function cacheKey({ contextId, name }: Namespace): string {
  return `${contextId} ${name}`;
}

async function readLine(
  namespace: Namespace,
  steps: Steps,
  target: Step,
  channels: readonly string[],
): Promise<Line> {
  for (;;) {
    const ancestors = await ancestorsOf(namespace, steps, target, channels);
    const { replacements } = steps;
    if (ancestors.length > 0)
      await completeWrites(namespace, steps, [target, ...ancestors.map(({ step }) => step)]);
    if (steps.replacements === replacements) return { target, channels, ancestors };
  }
}

async function ancestorsOf(
  namespace: Namespace,
  steps: Steps,
  target: Step,
  wanted: readonly string[],
): Promise<Ancestor[]> {
  const ancestors: Ancestor[] = [];
  let channels = wanted;
  for await (const step of steps.parentsOf(target)) {
    step.channelsWithValue ??= await readChannelsWithValue(namespace, step);
    const { channelsWithValue } = step;
    ancestors.push({ step, channels, seeded: channels.filter((channel) => channelsWithValue.has(channel)) });
    channels = channels.filter((channel) => !channelsWithValue.has(channel));
    if (channels.length === 0) break;
  }
  return ancestors;
}

async function readChannelsWithValue(namespace: Namespace, step: Step): Promise<Set<string>> {
  const { checkpoint, values } = await readStored(namespace, step.checkpoint);
  return new Set([...Object.keys(checkpoint.channel_values), ...Object.keys(values)]);
}

async function readSeed(
  namespace: Namespace,
  values: ChannelValues,
  step: Step,
  channel: string,
): Promise<unknown> {
  const stored = await readStored(namespace, step.checkpoint);
  const keys = Object.hasOwn(stored.values, channel) ? stored.values[channel] : undefined;
  if (keys === undefined) return stored.checkpoint.channel_values[channel];
  return (await values.readAll(namespace, { [channel]: keys })).values[channel];
}

/** Only the entries that mark ids are not given as bytes, and no history needs their payload. */
function storedEntry(
  contextId: string,
  { key = "", payload, metadata }: NewValue,
  receipt: Receipt,
): LedgerEntry {
  const { id, sequence, appendedAtNs, lamport, contentHash } = receipt;
  const stamp = { id, sequence, appendedAtNs, lamport, contentHash };
  const contents = {
    key,
    payload: payload instanceof Uint8Array ? payload : new Uint8Array(),
    metadata: { ...metadata },
  };
  return ledgerEntry({ $typeName: "converge.context.v1.Entry", ...stamp, ...contents }, contextId);
}
