/**
 * A session of the OpenAI Agents SDK, in either language: items, and markers that remove items or add staged ones. To trim or
 * compact a session, the SDK and applications remove items and add some of them again.
 *
 * @module
 */

import { formerSequenceOf, renumbered } from "../../../adapters/openai-agents/re-appended.ts";
import { firstIndexWhere } from "../../../core/bisect.ts";
import { asList, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import type { Labels } from "../../../core/labels.ts";
import type { Caveat } from "../../caveat.ts";
import type { StoredMessage } from "../../message.ts";
import { StoredLabels } from "../../labels/stored-labels.ts";
import { abridged, type Abridger } from "../abridger.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat, Sample } from "../format.ts";
import { isModelAnswer } from "../history/alignment.ts";
import { bytesOf, compare, firstOf, type Occurrence, Timeline } from "../history/timeline.ts";
import { caveatsOfUnknownItems } from "../unknown-items.ts";
import { parseJson, timeNsOf } from "../values.ts";
import { idOfItem, itemMessage, messageIdOfItem, originOfItem } from "./items.ts";
import { openAiAgentsEntry } from "./words.ts";
import { openAiAgentsGuide } from "./sender-guide.ts";

interface Item {
  readonly message: StoredMessage;
  readonly id: string | undefined;
}

const encrypted: Caveat = {
  kind: "encrypted",
  text: "the items are encrypted by the SDK's EncryptedSession: read them through that session, or store them without it",
  affectsSums: true,
};

class OpenAiAgentsReader implements FormatReader {
  readonly #timeline = new Timeline();
  /** The items of the history, by their sequence. */
  readonly #current = new Map<number, Occurrence>();
  /** Items that no marker has added yet. */
  readonly #staged: Item[] = [];
  /** The items that were removed directly before the unsettled ones were added, the last one first. */
  #removed: Occurrence[] = [];
  readonly #regenerated = new Set<Occurrence>();
  /** The sequences of the entries that the last fork has re-appended, by their former ones. */
  readonly #moved = new Map<number, number>();
  #lastMoved = { former: 0, sequence: 0 };
  #start = 0;
  /** Of the staged and the unsettled items. */
  #openBytes = 0;
  #keptBytes = 0;
  #isEncrypted = false;
  readonly #labels = new StoredLabels();
  readonly #abridger: Abridger | undefined;

  constructor(abridger?: Abridger) {
    this.#abridger = abridger;
  }

  get keptBytes(): number {
    return this.#keptBytes + this.#labels.keptBytes;
  }

  add(value: StoredValue): Outcome {
    const isMoved = this.#noteMoved(value);
    if (!isItem(value) && value.key !== "marker") return "foreign";
    const json = parseJson(value.payload);
    if (!isJsonObject(json)) return "unreadable";
    if (value.key === "marker") return this.#addMarker(json, isMoved);
    if ("__enc__" in json) {
      this.#isEncrypted = true;
      return "unreadable";
    }
    const item = itemOf(json, value, this.#labels.of(value), this.#abridger);
    if (item === undefined) return "read";
    this.#openBytes += bytesOf(item.message);
    this.#keptBytes = Math.max(this.#keptBytes, this.#timeline.settledBytes + this.#openBytes);
    if ("staged" in value.metadata) this.#staged.push(item);
    else this.#append(item);
    return "read";
  }

  history(): History {
    const regenerated = new Set([...this.#regenerated, ...this.#compare()]);
    const current = new Set(Array.from(this.#current.values(), firstOf));
    const messages = this.#timeline.messages((first) => {
      if (current.has(first)) return undefined;
      return regenerated.has(first) ? "branch" : "removed";
    });
    return {
      messages,
      caveats: [...(this.#isEncrypted ? [encrypted] : []), ...caveatsOfUnknownItems(messages)],
    };
  }

  /** Returns false for an entry that is not re-appended. */
  #noteMoved(value: StoredValue): boolean {
    const [former, sequence] = [formerSequenceOf(value.metadata), Number(value.sequence)];
    if (former === undefined) return false;
    // The parts of a large value come before it, and are not seen here.
    const first = former - (value.alsoIn?.length ?? 0);
    if (this.#lastMoved.former >= first || this.#lastMoved.sequence < first) this.#moved.clear();
    if (this.#moved.size === 0) this.#moved.set(first, sequence - (former - first));
    this.#moved.set(former, sequence);
    this.#lastMoved = { former, sequence };
    return true;
  }

  #addMarker(json: JsonObject, isMoved: boolean): Outcome {
    const { through } = json;
    if (typeof json["start"] !== "number" || typeof through !== "number") return "foreign";
    const stored = {
      start: json["start"],
      through,
      removes: asList(json["removes"]).filter((sequence) => typeof sequence === "number"),
      adds: asList(json["adds"])
        .map(asList)
        .flatMap(([from, to]) =>
          typeof from === "number" && typeof to === "number" ? [[from, to] as const] : [],
        ),
    };
    const { start, removes, adds } = isMoved ? renumbered(stored, this.#moved) : stored;
    this.#remove(removes);
    if (start > this.#start) this.#removeThrough(start);
    const added = this.#takeStaged(adds);
    for (const item of added) this.#append(item);
    // A marker has all items of its change, so later ones are no copies.
    if (added.length > 0) this.#settle();
    return "read";
  }

  #append({ message, id }: Item): void {
    this.#current.set(Number(message.sequence), this.#timeline.add(message, id));
  }

  /** Goes through the passed sequences or the current items, whichever are fewer. */
  #removeThrough(start: number): void {
    const length = start - this.#start;
    this.#start = start;
    this.#remove(
      length < this.#current.size
        ? Array.from({ length }, (_, back) => start - back)
        : [...this.#current.keys()].filter((sequence) => sequence <= start),
    );
  }

  #remove(sequences: readonly number[]): void {
    for (const sequence of sequences.toSorted((a, b) => b - a)) {
      const occurrence = this.#current.get(sequence);
      if (occurrence === undefined) continue;
      if (this.#timeline.unsettled.length > 0) this.#settle();
      this.#current.delete(sequence);
      this.#removed.push(occurrence);
    }
  }

  #settle(): void {
    for (const first of this.#compare()) this.#regenerated.add(first);
    for (const { message } of this.#timeline.unsettled) this.#openBytes -= bytesOf(message);
    this.#timeline.settle();
    this.#removed = [];
  }

  /** Returns the removed answer that a new one has replaced, if any. */
  #compare(): Occurrence[] {
    const [before, after] = [this.#removed.toReversed(), this.#timeline.unsettled];
    if (before.length === 0) return [];
    // The items of one call are a nanosecond apart. If they reach the old end, later items are new even if they repeat words.
    const startNs = after[0]?.message.timeNs ?? 0n;
    const firstCall = after.filter(({ message: { timeNs = 0n } }, at) => timeNs - startNs <= at);
    if (firstCall.length > 1 && compare(before, firstCall).abandoned.length === 0) return [];
    const { abandoned, fresh } = compare(before, after);
    const [next, reply] = fresh;
    // The SDK stores the input of each run, so the message that a model has answered is no summary.
    if (next?.message.role === "user" && isModelAnswer(reply)) next.role = undefined;
    const isRegenerated =
      next?.message.role === "assistant" && abandoned.every(({ message }) => message.role !== "user");
    return isRegenerated ? abandoned.map(firstOf) : [];
  }

  #takeStaged(ranges: readonly (readonly [number, number])[]): Item[] {
    const staged = this.#staged;
    const sequenceAt = (at: number): number => Number(staged[at]?.message.sequence);
    const taken: Item[][] = [];
    for (const [from, to] of ranges.toReversed()) {
      const first = firstIndexWhere(staged.length, (at) => sequenceAt(at) >= from);
      const end = firstIndexWhere(staged.length, (at) => sequenceAt(at) > to);
      if (end > first) taken.push(staged.splice(first, end - first));
    }
    return taken.toReversed().flat();
  }
}

export const openAiAgents: FrameworkFormat = {
  recognises: isItem,
  Reader: OpenAiAgentsReader,
  wordsOf: openAiAgentsEntry,
  senderGuide: openAiAgentsGuide,
  copiesOf: () => [],
  splitsAnswers: true,
};

function isItem({ key, metadata }: Sample): boolean {
  return key.startsWith("item:") && "sdk" in metadata;
}

/** A moved item has the time of its row in the metadata. */
function itemOf(
  json: JsonObject,
  value: StoredValue,
  labels: Labels | undefined,
  abridger: Abridger | undefined,
): Item | undefined {
  const message = itemMessage(json);
  if (message === undefined) return undefined;
  const id = idOfItem(json, message);
  const { sequence, alsoIn, metadata } = value;
  const timeNs = message.timeNs ?? timeNsOf(metadata["time"]) ?? value.timeNs;
  const originId = originOfItem(id, message);
  const facts = { sequence, alsoIn, timeNs, originId, labels, messageId: messageIdOfItem(json) };
  return { id, message: { ...abridged(message, abridger), ...facts } };
}
