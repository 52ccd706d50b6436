/**
 * Reads the entries of a context, oldest first, into its messages. It may begin at any entry.
 *
 * @module
 */

import { userMetadataName } from "../../adapters/user.ts";
import { firstIndexWhere } from "../../core/bisect.ts";
import { erasesMetadataName, erasureKey } from "../../core/erasure.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import { type Caveat, distinctCaveats } from "../caveat.ts";
import { sizeOf } from "../entry-size.ts";
import type { StoredMessage } from "../message.ts";
import { EntryUsers, type UserEntry } from "./entry-users.ts";
import type { FormatReader, History, HistoryOptions, Outcome, StoredValue } from "./format-reader.ts";
import { asObject } from "../../core/json-values.ts";
import { withTrueSpeaker } from "./speakers.ts";
import { isPartEntry, outlineBytes, partListIn, SplitValue } from "./split-value.ts";
import { parseJson } from "./values.ts";

/** Consecutive erased entries, with the time of the first. */
export interface Gap {
  readonly from: bigint;
  readonly to: bigint;
  readonly timeNs: bigint;
}

export interface Conversation {
  /** A message that has not changed is the same object in each result. */
  readonly messages: readonly StoredMessage[];
  readonly users: readonly string[];
  readonly userEntries?: readonly UserEntry[];
  readonly owner?: string | undefined;
  readonly title?: string | undefined;
  readonly changedFiles?: History["changedFiles"];
  readonly project?: History["project"];
  readonly subagents?: History["subagents"];
  readonly relayedCalls?: History["relayedCalls"];
  readonly toolDurations?: History["toolDurations"];
  readonly isLinear?: History["isLinear"];
  readonly lessons?: History["lessons"];
  readonly caveats: readonly Caveat[];
  /** The last sequence that was added. */
  readonly size: bigint;
  /** The time of that entry. */
  readonly updatedAtNs: bigint;
  /** The number of erased entries. */
  readonly erased: number;
  readonly gaps: readonly Gap[];
  /** The sequences of the framework's entries that cannot be decoded, such as encrypted ones. */
  readonly unreadable: readonly bigint[];
  /** The sequences of the entries that are neither messages nor the framework's bookkeeping. */
  readonly foreign: readonly bigint[];
  /** True if the history refers to earlier messages that are erased or were not added. */
  readonly lacksBeginning: boolean;
  /** True if entries were erased after they were added. There are no messages then: add all entries to `restarted()`. */
  readonly isStale: boolean;
}

export interface ValueOptions {
  /** A split value is shortened if the reader would otherwise keep more bytes than these. Without them it is always read whole. */
  readonly wholeBytes?: number | undefined;
}

interface ReaderOptions extends HistoryOptions, ValueOptions {
  /** True for the entries of an adapter, whose metadata may name the user. */
  readonly hasUserMetadata?: boolean;
}

export interface ReadLimits {
  readonly entries: number;
  /** Of payloads, keys and metadata. */
  readonly bytes: number;
}

/** What the readers may keep of one conversation, so without repeated history. The memory is proportional to this. */
export const readLimits: ReadLimits = { entries: 100_000, bytes: 128 * 2 ** 20 };

/** The memory for the sequence of a skipped entry, or for a gap. */
const markBytes = 32;
/** A shortened value of this size is within the limits of the parser. */
const shortBytesMax = 4 * 2 ** 20;
/** Stands for a value that is too large, and no JSON. It is neither UTF-8 nor MessagePack. */
const undecodable = Uint8Array.of(0xc1);

const lacksTexts: Caveat = {
  kind: "cut",
  text: "a value is too large for the server's memory, and only the beginnings of its long texts and files were read: give the server more memory",
  affectsSums: false,
};

const lacksItems: Caveat = {
  kind: "cut",
  text: "a value is so large that only the beginnings of its lists were read: store each message as a value of its own",
  affectsSums: true,
};

export class ConversationReader<Format extends FormatReader = FormatReader> {
  readonly format: Format;
  readonly #newFormat: () => Format;
  readonly #options: ReaderOptions;
  readonly #recordedUsers = new EntryUsers();
  /** The split values whose last entry has not come, by the key of their parts. */
  readonly #unfinished = new Map<string, SplitValue>();
  /** Of the split values that have lost a part. */
  readonly #usersOfIncomplete = new Set<string>();
  readonly #caveats = new Set<Caveat>();
  readonly #wholeBytes: number;
  readonly #shortBytes: number;
  readonly #skipped: Record<Exclude<Outcome, "read">, bigint[]> = { foreign: [], unreadable: [] };
  /** Ascending, of the entries that were added with their contents. */
  readonly #sequences: number[] = [];
  /** Entries that were added and are erased now. A server may still send their contents while the erasure runs. */
  #erasedLater = new Set<bigint>();
  #isStale = false;
  #latest = 0n;
  #updatedAtNs = 0n;
  #erased = 0;
  readonly #gaps: Gap[] = [];
  /** Of marks, of parts, and of the values of a format that does not tell what it keeps. */
  #ownBytes = 0;
  #keptEntries = 0;
  #conversation: Conversation | undefined;

  constructor(newFormat: () => Format, options: ReaderOptions = {}) {
    this.#newFormat = newFormat;
    this.#options = options;
    this.#wholeBytes = options.wholeBytes ?? Infinity;
    this.#shortBytes = Math.min(this.#wholeBytes / 4, shortBytesMax);
    this.format = newFormat();
  }

  get keptBytes(): number {
    return this.#ownBytes + (this.format.keptBytes ?? 0);
  }

  /** The number of entries of which anything is kept. */
  get keptEntries(): number {
    return Math.max(this.#keptEntries, this.format.keptMessages ?? 0);
  }

  /** True while a split value lacks its last entry. */
  get awaitsParts(): boolean {
    return this.#unfinished.size > 0;
  }

  /** Ignores an entry that is not newer than the last one. */
  add(entry: Entry): void {
    if (entry.sequence <= this.#latest) return;
    const { keptBytes } = this;
    this.#latest = entry.sequence;
    this.#updatedAtNs = entry.appendedAtNs;
    this.#conversation = undefined;
    if (entry.key === erasureKey && entry.metadata[erasesMetadataName] !== undefined) this.#erase(entry);
    else if (entry.erased !== undefined || this.#erasedLater.has(entry.sequence)) this.#addErased(entry);
    else {
      this.#sequences.push(Number(entry.sequence));
      const outcome = this.#read(entry);
      if (outcome !== "foreign") this.#addUser(entry);
      if (outcome !== "read") {
        this.#skipped[outcome].push(entry.sequence);
        this.#ownBytes += markBytes;
      }
    }
    if (this.keptBytes > keptBytes) this.#keptEntries += 1;
  }

  conversation(): Conversation {
    if (this.#conversation !== undefined) return this.#conversation;
    const history: History = this.#isStale ? { messages: [] } : this.format.history(this.#options);
    const { messages, owner, title, caveats = [], lacksBeginning = false } = history;
    this.#conversation = {
      messages: messages.map(withTrueSpeaker),
      users: this.#isStale ? [] : this.#usersOf(history),
      userEntries: this.#isStale ? [] : this.#userEntriesOf(history),
      owner,
      title,
      changedFiles: history.changedFiles,
      project: history.project,
      subagents: history.subagents,
      relayedCalls: history.relayedCalls,
      toolDurations: history.toolDurations,
      ...(history.isLinear === true && { isLinear: true, lessons: history.lessons }),
      caveats: distinctCaveats([...caveats, ...this.#caveats]),
      size: this.#latest,
      updatedAtNs: this.#updatedAtNs,
      erased: this.#erased,
      gaps: [...this.#gaps],
      unreadable: [...this.#skipped.unreadable],
      foreign: [...this.#skipped.foreign],
      lacksBeginning,
      isStale: this.#isStale,
    };
    return this.#conversation;
  }

  /** Returns an empty reader that knows the erasures which this one has seen. */
  restarted(): ConversationReader<Format> {
    const reader = new ConversationReader(this.#newFormat, this.#options);
    reader.#erasedLater = new Set(this.#erasedLater);
    return reader;
  }

  #addUser({ metadata, sequence }: Entry): void {
    const user = this.#options.hasUserMetadata === true ? metadata[userMetadataName] : undefined;
    if (!user) return;
    const { size } = this.#recordedUsers;
    this.#recordedUsers.add(user, { sequence });
    if (this.#recordedUsers.size > size) this.#ownBytes += markBytes + user.length;
  }

  /** The metadata and the payloads may have two ids for one person, so only one of them tells whose a turn is. */
  #userEntriesOf({ entryUsers }: History): UserEntry[] {
    const recorded = this.#recordedUsers;
    return [...(entryUsers !== undefined && entryUsers.size > recorded.size ? entryUsers : recorded).entries];
  }

  /** A recorded user displaces nobody: the application may list and erase by the id in the payloads. */
  #usersOf({ users = [], owner }: History): string[] {
    const ofParts = new Set(this.#usersOfIncomplete);
    for (const split of this.#unfinished.values()) this.#addUsersOfParts(split, ofParts);
    const named = [...users].filter((user) => user !== undefined);
    named.push(...[...ofParts].filter((user) => !named.includes(user)));
    if (this.#recordedUsers.size === 0) return named;
    if (named.length === 0 && owner !== undefined) named.push(owner);
    return [...new Set([...this.#recordedUsers, ...named])];
  }

  #addErased({ sequence, appendedAtNs }: Entry): void {
    this.#erased += 1;
    this.format.addErased?.();
    const begun = this.#gaps.at(-1)?.to === sequence - 1n ? this.#gaps.pop() : undefined;
    if (begun === undefined) this.#ownBytes += markBytes;
    this.#gaps.push({ from: sequence, timeNs: appendedAtNs, ...begun, to: sequence });
  }

  #read(entry: Entry): Outcome {
    const { key, metadata, payload, sequence, appendedAtNs: timeNs } = entry;
    if (isPartEntry(entry)) return this.#addPart(entry);
    const value = { key, metadata, payload, sequence, timeNs };
    const list = partListIn(entry);
    if (list === undefined) return this.#addValue(value);
    const split = this.#unfinished.get(list.partsKey) ?? new SplitValue();
    this.#unfinished.delete(list.partsKey);
    this.#ownBytes -= split.keptBytes;
    if (split.bytes === list.bytes) return this.#addSplitValue({ ...value, alsoIn: split.sequences }, split);
    this.#addUsersOfParts(split, this.#usersOfIncomplete);
    return "unreadable";
  }

  #addPart({ key, sequence, payload }: Entry): Outcome {
    const split = this.#unfinished.get(key) ?? new SplitValue();
    this.#unfinished.set(key, split);
    const before = split.keptBytes;
    if (this.keptBytes + payload.length > this.#wholeBytes) split.shorten(this.#shortBytes);
    split.add(sequence, payload);
    this.#ownBytes += split.keptBytes - before;
    return "read";
  }

  #addValue(value: StoredValue): Outcome {
    if (this.format.keptBytes === undefined) this.#ownBytes += sizeOf(value);
    return this.format.add(value);
  }

  #addSplitValue(value: StoredValue, split: SplitValue): Outcome {
    const whole = split.whole();
    const outcome = whole && this.#addValue({ ...value, payload: whole });
    if (outcome !== undefined && outcome !== "foreign") return outcome;
    // The whole may have had more values than the parser takes.
    const { json, loss } = split.short(this.#shortBytes);
    if (outcome !== undefined && (json === undefined || loss === "none" || loss === "texts")) return outcome;
    if (json === undefined)
      return this.#addValue({ ...value, payload: undecodable }) === "foreign" ? "foreign" : "unreadable";
    const shortOutcome = this.#addValue({ ...value, payload: json });
    if (shortOutcome !== "read" || loss === "none") return shortOutcome;
    this.#caveats.add(loss === "texts" ? lacksTexts : lacksItems);
    // One of the lost members may name the user.
    return loss === "members" ? "unreadable" : "read";
  }

  /** A value that lacks parts is not shown, but an erasure must find it by the user that its beginning names. */
  #addUsersOfParts(split: SplitValue, users: Set<string>): void {
    if (this.format.hasUntrustedValues === true) return;
    const { json: payload } = split.short(outlineBytes);
    if (payload === undefined) return;
    const format = this.#newFormat();
    format.add({ key: "", metadata: {}, payload, sequence: this.#latest, timeNs: this.#updatedAtNs });
    for (const user of format.history().users ?? []) if (user !== undefined) users.add(user);
  }

  #erase(record: Entry): void {
    const { from, to } = asObject(parseJson(record.payload));
    if (typeof from !== "number" || typeof to !== "number") return;
    const sequences = this.#sequences;
    const low = firstIndexWhere(sequences.length, (at) => (sequences[at] ?? 0) >= from);
    const high = firstIndexWhere(sequences.length, (at) => (sequences[at] ?? 0) > to);
    for (const sequence of sequences.splice(low, high - low)) this.#erasedLater.add(BigInt(sequence));
    if (high > low) this.#isStale = true;
  }
}
