/**
 * Which records of one input a context has already.
 *
 * @module
 */

import { hash } from "node:crypto";
import { decodeUtf8 } from "../../core/utf8.ts";
import { fieldTimeNs } from "../../core/field-time.ts";
import { isLongId } from "../../readers/formats/plain/import.ts";
import { isStandIn } from "../resume/stand-ins.ts";
import type { ContextIndex } from "./context-index.ts";
import type { ImportedEntry } from "./entry-maker.ts";
import { isConversationEntry, writtenTimeName } from "./fingerprint.ts";
import { storedFormsOf } from "./secrets/comparison.ts";

/** `moved` is stored, but not from this place. An erased entry is taken to stand for `erased`. A new record gets its idempotency key. */
export type Verdict =
  "present" | "moved" | "erased" | { readonly idempotencyKey: string; readonly isChanged: boolean };

/** How far local time is ahead of UTC at most. */
const offsetMaxNs = 14n * 3600n * 1_000_000_000n;

export class StoredRecords {
  /** True once a message is new although the input lacks stored ones, so that they may be of another chat. */
  isContinued = false;
  readonly #index: ContextIndex;
  /** By group, how many entries a record has matched. Equal records need one each. */
  readonly #matched = new Map<number, number>();
  /** The last number in the idempotency keys of each record id. */
  readonly #versions = new Map<string, number>();
  /** When the erased entries were appended that no record has matched yet, in order. */
  readonly #erasedTimesNs: bigint[];
  readonly #skewNs: bigint;
  readonly #merges: boolean;
  /** True once a record was found that another input has stored, or this one at another place. */
  #hasMoved = false;
  /** True once a record is new that is not younger than all erased entries. */
  #hasOldNews = false;
  #hasMessages = false;
  #hasNewMessages = false;
  #foundMessages = 0;
  /** True once a message was found with its time of day or its long id. Equal words alone may be the greeting of every chat. */
  #isSameChat = false;

  /**
   * `skewMs` is how far the times of the records may be ahead of the ledger's clock. With `merges`, records without ids are
   * recognised by their contents.
   */
  constructor(index: ContextIndex, skewMs = 0, merges: boolean = false) {
    this.#merges = merges;
    this.#skewNs = BigInt(skewMs) * 1_000_000n;
    this.#index = index;
    this.#erasedTimesNs = [...index.erasedTimesNs];
  }

  /** True if a new record may be an erased one, which has lost its id and is no longer at its place. */
  get mayRevive(): boolean {
    return this.#hasMoved && this.#hasOldNews;
  }

  get hasErased(): boolean {
    return this.#index.hasErased;
  }

  /** Call it once for each record of the context, in order. */
  judge(entry: ImportedEntry): Verdict {
    const verdict = this.#verdictOf(entry);
    if (verdict === "erased" || isConversationEntry(this.#index.kind, entry.key)) return verdict;
    if (typeof verdict === "string") {
      this.#foundMessages += 1;
      this.#isSameChat ||= this.#rowTimeOf(entry)?.includes(":") === true || isLongId(entry.recordId ?? "");
    } else {
      this.isContinued ||= !this.#isSameChat && this.#foundMessages < this.#index.messageCount;
      this.#hasOldNews ||= this.hasErased && timeNsOf(entry) <= this.#index.newestErasedNs + offsetMaxNs;
    }
    return verdict;
  }

  #rowTimeOf({ metadata }: ImportedEntry): string | undefined {
    return this.#index.kind === "table" ? (metadata["time"] ?? metadata[writtenTimeName]) : undefined;
  }

  #verdictOf(entry: ImportedEntry): Verdict {
    const id = entry.recordId;
    const atPlace = this.#index.storedUnder(entry.idempotencyKey);
    const groups = this.#index.hasRecords ? this.#groupsOf(entry) : [];
    if (id === undefined && !this.#index.isWhole && !this.#merges) {
      const isPresent = atPlace !== undefined && groups.includes(atPlace);
      return isPresent ? "present" : { idempotencyKey: entry.idempotencyKey, isChanged: false };
    }
    const isConversation = isConversationEntry(this.#index.kind, entry.key);
    if (!isConversation && !this.#hasMessages) {
      this.#hasMessages = true;
      // An input that begins with another message continues the conversation, and does not repeat it.
      const isRepeated =
        atPlace !== undefined || this.hasErased || groups.includes(this.#index.firstMessage ?? -1);
      this.#hasNewMessages = ["chat", "table", "message"].includes(this.#index.kind) && !isRepeated;
    }
    // A second "yes" without an id is a new message, unless all before it were stored too.
    const isTimed = this.#rowTimeOf(entry) !== undefined;
    const mayBeStored = id !== undefined || isTimed || !this.#hasNewMessages || this.#index.kind === "record";
    const found = mayBeStored ? groups.find((group) => this.#take(group)) : undefined;
    if (found !== undefined) {
      this.#hasMoved ||= found !== atPlace;
      return found === atPlace ? "present" : "moved";
    }
    if (this.#takeWithheld(entry, atPlace)) return "present";
    if (this.#index.size > 0 && isStandIn(entry.payload))
      return this.#takeErased(entry) ? "erased" : "present";
    const isChanged = id !== undefined && this.#index.hasRecordId(id);
    if (!isChanged && (!isConversation || this.#index.isFirstErased) && this.#takeErased(entry))
      return "erased";
    // The key of a place may belong to an erased entry, which the server would answer with.
    // An edited message is keyed by its id, so that every export finds it once it is erased.
    const isPlaceFree = atPlace === undefined && !(this.#index.isWhole && (this.hasErased || isChanged));
    const idempotencyKey = isPlaceFree ? entry.idempotencyKey : this.#keyOfId(entry);
    if (this.#index.erasedUnder(idempotencyKey) !== undefined) return "erased";
    this.#hasNewMessages ||= !isConversation;
    return { idempotencyKey, isChanged };
  }

  #groupsOf(entry: ImportedEntry): number[] {
    const { key, payload, formerJson, isOfAgent, otherTimes = [] } = entry;
    const { id, time } = entry.metadata;
    const text = decodeUtf8(payload);
    // Only the fingerprint of a whole transcript disregards secrets.
    const forms = isOfAgent && this.#index.kind !== "transcript" ? storedFormsOf(text) : [text];
    const texts = [...forms, ...(formerJson === undefined ? [] : [formerJson])];
    // An earlier import may have read only the date of a row, or no time at all.
    const times =
      this.#index.kind === "table"
        ? [...new Set([time, time?.slice(0, 10), ...otherTimes, undefined])]
        : [undefined];
    return texts.flatMap((json) =>
      times.flatMap((each) => this.#index.groupOf({ key, id, time: each, json }) ?? []),
    );
  }

  /** Lines of one type without id and time look alike, so the erased entries before a withheld one are matched first. */
  #takeWithheld(entry: ImportedEntry, atPlace: number | undefined): boolean {
    const group = this.#index.withheldGroupOf(entry);
    if (group === undefined) return false;
    const isCertain = group === atPlace || "id" in entry.metadata || "time" in entry.metadata;
    const erasedBefore = this.#index.erasedBeforeWithheld.get(group)?.[this.#matched.get(group) ?? 0] ?? 0;
    const erasedMatched = this.#index.erasedTimesNs.length - this.#erasedTimesNs.length;
    return (isCertain || erasedMatched >= erasedBefore) && this.#take(group);
  }

  #take(group: number): boolean {
    const count = this.#matched.get(group) ?? 0;
    const isLeft = count < this.#index.sizeOf(group);
    if (isLeft) this.#matched.set(group, count + 1);
    return isLeft;
  }

  /** An erased entry has lost its id. It stands for the first unknown record that is not younger than it. */
  #takeErased(entry: ImportedEntry): boolean {
    if (!this.hasErased) return false;
    const givenNs = timeNsOf(entry);
    const placeNs = this.#index.erasedUnder(entry.idempotencyKey);
    // In the very place of an erased entry, a local time or one in the future does not prove that the record is new.
    const isDoubtful =
      placeNs !== undefined &&
      (givenNs <= placeNs + offsetMaxNs || givenNs > BigInt(Date.now()) * 1_000_000n);
    const timeNs = isDoubtful ? 0n : givenNs - this.#skewNs;
    const at = this.#erasedTimesNs.findIndex((appendedAtNs) => appendedAtNs >= timeNs);
    if (at !== -1) this.#erasedTimesNs.splice(at, 1);
    return at !== -1;
  }

  /** Returns the first key for the record's id that no entry has. */
  #keyOfId({ metadata, idempotencyKey }: ImportedEntry): string {
    const prefix = `import:id:${hash("sha256", metadata["id"] ?? idempotencyKey).slice(0, 32)}:`;
    let version = (this.#versions.get(prefix) ?? 0) + 1;
    while (this.#index.storedUnder(prefix + version) !== undefined) version += 1;
    this.#versions.set(prefix, version);
    return prefix + version;
  }
}

/** Returns 0 for a record without a time. */
function timeNsOf({ metadata }: ImportedEntry): bigint {
  return fieldTimeNs(metadata["time"] ?? "") ?? 0n;
}
