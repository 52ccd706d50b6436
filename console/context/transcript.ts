/**
 * Keeps the server's view of a conversation up to date. After the first answer only changes are downloaded, and between changes the
 * server only compares the sizes of the members.
 *
 * @module
 */

import { signal } from "@preact/signals";
import {
  decodeItem,
  lastEntriesMax,
  type ViewHead,
  type ViewItem,
  type ViewMember,
  type ViewMessage,
  type ViewRange,
} from "../../src/answers/transcript/view-items.ts";
import { type ConversationSummary, readable } from "../../src/client/conversations.ts";
import { sameBytes } from "../../src/core/same-bytes.ts";
import type { ConversationSource } from "../../src/readers/conversation.ts";
import type { ViewAnswer, ViewQuestion } from "../shell/view-reader.ts";
import { type OtherEntries, readOthers } from "./other-entries.ts";
import type { Bound, Get } from "./stretch.ts";

export interface TranscriptSource {
  readonly contextId: string;
  readonly source: ConversationSource;
  readonly read: (question: ViewQuestion) => Promise<ViewAnswer>;
  /** Reads the page's own context. */
  readonly get: Get;
  /** For the entries that are no messages. */
  readonly bound: Bound;
  readonly nowMs: () => number;
}

export interface TranscriptState extends ViewHead, Pick<TranscriptSource, "source"> {
  /** Undefined if the server cannot read the conversation whole. */
  readonly summary: ConversationSummary | undefined;
  readonly members: readonly ViewMember[];
  readonly messages: readonly ViewMessage[];
  readonly ranges: readonly ViewRange[];
  readonly others: OtherEntries;
  /** How often the context has become shorter while it was shown, as by a restore. */
  readonly resets: number;
}

interface LastEntry {
  readonly contextId: string;
  readonly sequence: bigint;
}

const checkEveryMs = 1000;
/** For so long after its own context has grown, each call checks that one: an answer may be streaming. */
const streamingMs = 3000;
/** No size tells of a new member without a pointer, of the first trace of a stored chat, or of a new price. */
const readEveryMs = 10_000;
/** The rest after a reading, as a multiple of its time: before one for a change, and before one without a reason. */
const rests = { changed: 1, idle: 20 };
/** Checked each time, as the contexts that are no traces are. The other members take turns. */
const newestChecked = 8;

export class Transcript {
  readonly state = signal<TranscriptState | undefined>(undefined);
  readonly #source: TranscriptSource;
  #items: readonly ViewItem[] = [];
  #token: Uint8Array = new Uint8Array(0);
  #grownAtMs = -Infinity;
  #checkedAtMs = 0;
  #readAtMs = 0;
  #readingMs = 0;
  #checked = 0;

  constructor(source: TranscriptSource) {
    this.#source = source;
  }

  /** Asks the server if that is due; `isInDoubt` is a reason. Calls must not overlap. */
  async update(isInDoubt = false): Promise<void> {
    const before = this.state.peek();
    const nowMs = this.#source.nowMs();
    const restedMs = nowMs - this.#readAtMs;
    if (before === undefined || isInDoubt) return await this.#ask([]);
    if (restedMs < rests.changed * this.#readingMs) return;
    if (restedMs >= Math.max(readEveryMs, rests.idle * this.#readingMs)) return await this.#ask([]);
    const own = { contextId: this.#source.contextId, sequence: before.through };
    if (nowMs - this.#checkedAtMs >= checkEveryMs) {
      this.#checkedAtMs = nowMs;
      await this.#ask([own, ...this.#nextChecked(before)]);
      await this.#awaitErasure();
    } else if (nowMs - this.#grownAtMs < streamingMs) await this.#ask([own]);
  }

  #nextChecked({ members }: TranscriptState): LastEntry[] {
    const all = members.filter(
      ({ contextId, size }) => size !== undefined && contextId !== this.#source.contextId,
    );
    const owners = all.filter(({ role }) => role !== "trace").slice(0, newestChecked);
    const checked = new Set([...owners, ...all.slice(-newestChecked)]);
    while (checked.size < Math.min(all.length, lastEntriesMax - 1)) {
      const member = all[this.#checked++ % all.length];
      if (member) checked.add(member);
    }
    return Array.from(checked, ({ contextId, size = 0n }) => ({ contextId, sequence: size }));
  }

  /** The server records an erasure first, and replaces the entries later. */
  async #awaitErasure(): Promise<void> {
    const state = this.state.peek();
    if (state && state.others.erasing > 0)
      this.state.value = { ...state, others: await this.#others(state.ranges, state) };
  }

  /** Has the conversation read, unless each of `lastEntries` is still the last of its context. */
  async #ask(lastEntries: LastEntry[]): Promise<void> {
    const { source, read, nowMs } = this.#source;
    const before = this.state.peek();
    const answer = await read({
      source,
      token: this.#token,
      afterSequence: before?.after ?? 0n,
      lastEntries,
    });
    if (answer.unchanged) return;
    this.#checkedAtMs = this.#readAtMs = nowMs();
    this.#readingMs = answer.tookMs;
    const summary = readable(answer.summary);
    const isSame = sameBytes(answer.token, this.#token);
    if (before && isSame && textOf(summary) === textOf(before.summary)) return;
    const items = answer.pieces.flatMap(({ item, keptFrom, keptCount }) =>
      keptCount > 0 ? this.#items.slice(keptFrom, keptFrom + keptCount) : decodeItem(item),
    );
    const head = items[0]?.head;
    if (head === undefined) throw new Error("The answer does not describe a conversation.");
    const ranges = items.flatMap(({ range }) => range ?? []);
    const isReset = head.through < (before?.through ?? 0n);
    const others = await this.#others(ranges, isReset ? undefined : before);
    if (before && head.through > before.through) this.#grownAtMs = nowMs();
    [this.#items, this.#token] = [items, answer.token];
    this.state.value = {
      ...head,
      source,
      resets: (before?.resets ?? 0) + Number(isReset),
      summary,
      members: items.flatMap(({ member }) => member ?? []),
      messages: items.flatMap(({ message }) => message ?? []),
      ranges,
      others,
    };
  }

  #others(ranges: readonly ViewRange[], before: TranscriptState | undefined): Promise<OtherEntries> {
    const { get, bound } = this.#source;
    return readOthers(get, ranges, before?.others.entries ?? new Map(), bound);
  }
}

function textOf(summary: ConversationSummary | undefined): string | undefined {
  return JSON.stringify(summary, (_, value: unknown) => (typeof value === "bigint" ? `${value}` : value));
}
