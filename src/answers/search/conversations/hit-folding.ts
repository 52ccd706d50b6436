/**
 * Makes one hit of the entries that have the same message of a conversation.
 *
 * @module
 */

import { labelNameOfField } from "../../../core/label-filter.ts";
import { conversationSegmentOf } from "../../../readers/formats/otel/pointers.ts";
import { telemetryRecordOf } from "../../../readers/formats/otel/telemetry-record.ts";
import type { Entry } from "../../../core/entry.ts";
import { limits } from "../../../core/limits.ts";
import { conversationOf } from "../../../readers/formats/otel/span-conversation.ts";
import { segmentStartOf, tracePrefixOf } from "../../../core/trace-contexts.ts";
import { findingsOf } from "../../../indexes/search/documents/findings.ts";
import { type RepeatOptions, Repeats } from "../../../indexes/search/documents/repeats.ts";
import type { MessageScope } from "../../../indexes/search/documents/shown-messages.ts";
import { isAboutSteps, isStepField } from "../../../indexes/search/documents/step-fields.ts";
import { isInPart, type Selection } from "../../../indexes/search/selection.ts";
import type { QueryText } from "../../../indexes/search/text/query-text.ts";
import type { WorkTime } from "../../../indexes/search/work-time.ts";
import type { ConversationName } from "./conversation-names.ts";
import { Originals } from "./originals.ts";
import { type SearchCall, TextReader } from "./text-reader.ts";

export interface NamedEntry {
  readonly contextId: string;
  readonly entry: Entry;
  readonly name: ConversationName | undefined;
}

interface Reading {
  readonly bytesMax: number;
  /** Undefined if the conversation is larger, or damaged. */
  readonly originals: Originals | undefined;
}

const MiB = 2 ** 20;
/** For its first hit, reading a conversation only finds the better entry. For later ones it prevents repeats. */
const readBytesMax = { firstHit: MiB / 2, laterHits: 32 * MiB } as const;
/** Of the originals of all conversations. */
const keptBytesMax = 4 * MiB;
/** So many are read to tell instructions, although they may give no hit. */
const askedConversationsMax = 300;

export class HitFolding {
  readonly #call: SearchCall;
  readonly #texts: TextReader;
  readonly #query: QueryText;
  readonly #time: WorkTime;
  readonly #selection: Selection;
  readonly #repeats: Repeats;
  /** By the main context of a traced conversation. */
  readonly #readings = new Map<string, Reading>();
  readonly #scopesWithHits = new Set<string>();
  #keptBytes = 0;

  constructor(call: SearchCall, query: QueryText, time: WorkTime, selection: Selection) {
    this.#call = call;
    this.#texts = new TextReader(call, limits.searchReadBytesMax);
    this.#query = query;
    this.#time = time;
    this.#selection = selection;
    this.#repeats = new Repeats(query);
  }

  /** Returns the excerpt of a hit; undefined if the entry repeats earlier hits, or was passed to `postpone`. */
  async take(named: NamedEntry, postpone: RepeatOptions["postpone"]): Promise<string | undefined> {
    const { contextId, entry } = named;
    const originals = (await this.#originalsFor(named, postpone !== undefined))?.of(contextId, entry);
    const { id, half } = scopeOf(named);
    // The ids of messages that were shown before their conversation was read were guesses.
    const scope = { id, half: originals === undefined ? half : `${half}\0read` };
    const hasStoredHalf = half !== undefined && half !== id && this.#selectsStoredHalf(id);
    const withoutHistory =
      postpone === undefined && asksWhenSaid(this.#selection) && telemetryRecordOf(entry) !== undefined;
    const excerpt = this.#time.count(() =>
      this.#repeats.take(scope, entry, limits.searchExcerptLengthMax, {
        postpone,
        originals,
        hasStoredHalf,
        withoutHistory,
      }),
    );
    if (excerpt !== undefined) this.#scopesWithHits.add(scope.id);
    return excerpt;
  }

  /** For what the index cannot tell: a phrase of instructions, and those that a tracer records without their role. */
  async matchesOnlyInstructions(named: NamedEntry): Promise<boolean> {
    const { contextId, entry, name } = named;
    if (this.#time.count(() => findingsOf(entry, this.#query).isOnlyInInstructions)) return true;
    if (this.#readings.size >= askedConversationsMax && !this.#readings.has(name?.half ?? "")) return false;
    const originals = (await this.#originalsFor(named, true))?.of(contextId, entry);
    return (
      originals !== undefined &&
      this.#time.count(() => this.#repeats.matchesOnlyInstructions(entry, originals))
    );
  }

  /** Of two matching steps, the traced one usually counts. */
  #selectsStoredHalf(id: string): boolean {
    return !isAboutSteps(this.#selection) && isInPart(this.#selection.contexts, id);
  }

  /** Plain history folds without a read, and most of it never becomes a hit. */
  async #originalsFor({ entry, name }: NamedEntry, mayPostpone: boolean): Promise<Originals | undefined> {
    if (name === undefined || this.#query.words.length === 0 || telemetryRecordOf(entry) === undefined)
      return undefined;
    const isHistory = entry.key === "span" && this.#time.count(() => this.#repeats.matchesOnlyHistory(entry));
    const mayBeSecondHit = !isHistory && this.#scopesWithHits.has(name.id);
    if (!isHistory || !mayPostpone)
      await this.#read(name.half, mayBeSecondHit ? readBytesMax.laterHits : readBytesMax.firstHit);
    return this.#readings.get(name.half)?.originals;
  }

  async #read(half: string, bytesMax: number): Promise<void> {
    const earlier = this.#readings.get(half);
    if (earlier !== undefined && (earlier.originals !== undefined || earlier.bytesMax >= bytesMax)) return;
    if (this.#keptBytes >= keptBytesMax) return;
    const messages = await this.#texts.messagesOf(half, bytesMax);
    const originals = messages && (await Originals.among(messages, this.#query, this.#call.pause));
    this.#keptBytes += originals?.length ?? 0;
    this.#readings.set(half, { bytesMax, originals });
  }
}

/** A period or a label asks for the turn that has said the words. Other filters on steps ask for calls, whose history counts too. */
function asksWhenSaid({ timeField, filters }: Selection): boolean {
  const fields = filters.map(({ field }) => field).filter(isStepField);
  if (fields.some((field) => labelNameOfField(field) === undefined)) return false;
  return timeField === "step.time" || fields.length > 0;
}

/** Log records without a trace may share one context, whatever session they name. */
function scopeOf({ contextId, entry, name }: NamedEntry): MessageScope {
  const { attributes, resourceAttributes } = telemetryRecordOf(entry) ?? {};
  const session = segmentStartOf(conversationOf(attributes, resourceAttributes));
  const isOfContext =
    session === undefined ||
    tracePrefixOf(contextId) !== undefined ||
    session === conversationSegmentOf(contextId);
  return name !== undefined && isOfContext ? name : { id: `${contextId}\0${session}` };
}
