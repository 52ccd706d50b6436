/**
 * Finds the known messages in a history that is stored again: whole, trimmed, compacted or edited. The copies keep their order
 * and come before the new messages, so equal words after the last copy were said again.
 *
 * @module
 */

import { firstIndexWhere } from "../../../core/bisect.ts";
import { isJsonObject } from "../../../core/json-values.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import type { Message, Part } from "../../message.ts";
import { contentKeyOf } from "../history-order.ts";
import { valueKeyOf } from "../values.ts";
import { asksForSummary, isHeadedAsSummary, wordingOf } from "./summaries.ts";

export interface Said {
  readonly message: Message;
  /** The source's id of the message, which an edit keeps. */
  readonly id?: string | undefined;
}

/** Consecutive messages of the new history from `at` on, which are those of the old one from `from` on. */
export interface Run {
  readonly at: number;
  readonly from: number;
  readonly length: number;
}

/** Bounds the search among many equal messages. */
const candidatesMax = 16;
/** Most histories lose their beginning, so a run to the old end wins against one that is a message longer. */
const endBonus = 1.5;
/** After more unknown messages in a row, only an id proves a copy. */
export const insertedMax = 3;
/** An edit is recognised by so many characters of its text. */
export const comparedLengthMax = 2000;

/** Returns the runs in ascending order. */
export function align(before: readonly Said[], after: readonly Said[]): Run[] {
  return before.length === 0 ? [] : new Aligner(before, after).runs();
}

class Aligner {
  readonly #before: readonly Said[];
  readonly #after: readonly Said[];
  /** By role, and then by content. Most comparisons look up only a question. */
  readonly #positions = new Map<string, Map<string, number[]>>();
  /** Undefined for an id that several messages have. */
  readonly #byId = new Map<string | undefined, number | undefined>();
  readonly #runs: Run[] = [];
  /** The positions after the last run. */
  #reached = { at: 0, from: 0 };

  constructor(before: readonly Said[], after: readonly Said[]) {
    this.#before = before;
    this.#after = after;
    before.forEach(({ id }, position) => {
      if (id !== undefined) this.#byId.set(id, this.#byId.has(id) ? undefined : position);
    });
  }

  runs(): Run[] {
    for (let at = 0; at < this.#after.length && this.#reached.from < this.#before.length;) {
      const run = this.#bestRunAt(at);
      if (run !== undefined && this.#isConvincing(run)) this.#take(run);
      at += run?.length ?? 1;
    }
    return this.#runs;
  }

  #bestRunAt(at: number): Run | undefined {
    const scoreOf = ({ from, length }: Run): number =>
      length + (from + length === this.#before.length ? endBonus : 0);
    let best: Run | undefined;
    for (const from of this.#candidatesAt(at)) {
      let length = 0;
      while (this.#isSame(from + length, at + length) || this.#isSameResult(from + length, at + length))
        length += 1;
      const run = { at, from, length };
      if (length > 0 && (best === undefined || scoreOf(run) > scoreOf(best))) best = run;
    }
    return best;
  }

  /** The first equal message, those from which the rest of the new history can reach the old end, and the last ones. */
  #candidatesAt(at: number): Iterable<number> {
    const { message, id } = this.#after[at] as Said;
    const named = this.#byId.get(id);
    if (named !== undefined && named >= this.#reached.from) return [named];
    const equal = this.#positionsOf(message);
    if (equal === undefined)
      return at === this.#reached.at && this.#isSameResult(this.#reached.from, at)
        ? [this.#reached.from]
        : [];
    const indexOf = (from: number): number =>
      firstIndexWhere(equal.length, (index) => (equal[index] ?? 0) >= from);
    const first = indexOf(this.#reached.from);
    const near = Math.max(first, indexOf(this.#before.length - (this.#after.length - at)));
    return new Set([
      ...equal.slice(first, first + 1),
      ...equal.slice(near, near + candidatesMax),
      ...equal.slice(Math.max(first, equal.length - candidatesMax)),
    ]);
  }

  #positionsOf(message: Message): readonly number[] | undefined {
    const byContent = this.#positions.get(message.role) ?? positionsByContent(this.#before, message.role);
    this.#positions.set(message.role, byContent);
    return byContent.get(spokenKeyOf(message));
  }

  #isSame(from: number, at: number): boolean {
    const [old, said] = [this.#before[from], this.#after[at]];
    if (old === undefined || said === undefined || old.message.role !== said.message.role) return false;
    return this.#hasIdOf(from, at) || (!haveTwoIds(old, said) && hasSameContent(old, said));
  }

  #hasIdOf(from: number, at: number): boolean {
    return this.#byId.get(this.#after[at]?.id) === from;
  }

  #isSameResult(from: number, at: number): boolean {
    const [old, part] = [this.#before[from]?.message.parts[0], this.#after[at]?.message.parts[0]];
    return (
      old?.kind === "result" && part?.kind === "result" && part.callId !== "" && old.callId === part.callId
    );
  }

  /** Tells a copy from a new turn that has the words of an old one. */
  #isConvincing({ at, from, length }: Run): boolean {
    const copies = this.#after.slice(at, at + length);
    const isProven = (said: Said, offset: number): boolean =>
      this.#hasIdOf(from + offset, at + offset) && hasSameContent(this.#before[from + offset] as Said, said);
    if (copies.some(isProven)) return true;
    if (at - this.#reached.at > insertedMax) return false;
    const unknown = this.#after.slice(this.#reached.at, at);
    if (hasNewTurn(unknown)) return false;
    const spoken = copies.filter(({ message }) => message.role !== "system");
    const hasQuestion = spoken.some(({ message }) => message.role === "user");
    if (spoken.length === 0 || (hasQuestion && spoken.length > 1)) return true;
    if (hasQuestion && !this.#hasIdOf(from, at)) {
      // A question that was answered before, and is answered again, was asked again.
      const next = this.#after[at + length]?.message.role ?? "assistant";
      return (
        next !== "assistant" ||
        from + length === this.#before.length ||
        this.#resembles(from + length, at + length)
      );
    }
    // A new question may get an old answer.
    const followsNewQuestion = unknown.some(
      ({ message }) => message.role === "user" && !isHeadedAsSummary(message),
    );
    return !followsNewQuestion || this.#resembles(from - 1, at - 1);
  }

  /** Also takes the messages before the run that are edits of those in their places. */
  #take({ at, from, length }: Run): void {
    const [added, skipped] = [at - this.#reached.at, from - this.#reached.from];
    const followsCopy = (this.#after[this.#reached.at - 1]?.message.role ?? "system") !== "system";
    const isOneForOne = added === skipped && (added === 1 || followsCopy);
    const isEdit = (back: number): boolean =>
      isOneForOne ? this.#mayBeEdit(from - back, at - back) : this.#resembles(from - back, at - back);
    let edits = 0;
    while (edits < Math.min(added, skipped) && isEdit(edits + 1)) edits += 1;
    this.#runs.push({ at: at - edits, from: from - edits, length: length + edits });
    this.#reached = { at: at + length, from: from + length };
  }

  /** Changed instructions are new ones. */
  #mayBeEdit(from: number, at: number): boolean {
    const [old, said] = [this.#before[from], this.#after[at]];
    if (old === undefined || said === undefined || haveTwoIds(old, said)) return false;
    return old.message.role === said.message.role && !/^(?:system|summary)$/.test(said.message.role);
  }

  /** True if most words of the new message are in the old one, as after a redaction or a cut. */
  #resembles(from: number, at: number): boolean {
    if (!this.#mayBeEdit(from, at)) return false;
    const known = new Set(wordsOf(this.#before[from] as Said));
    const words = wordsOf(this.#after[at] as Said);
    return words.filter((word) => known.has(word)).length > words.length / 2;
  }
}

/** A copy may lack the reasoning, which many applications do not send back to the model. */
export function hasSameContent({ message: old }: Said, { message: { role, parts } }: Said): boolean {
  if (old.role !== role) return false;
  const known = old.parts.length > parts.length ? spokenPartsOf(old) : old.parts;
  return known.length === parts.length && known.every((part, at) => hasSameFields(part, parts[at] as Part));
}

function hasSameFields(one: object, other: object): boolean {
  const [values, others]: [unknown[], unknown[]] = [Object.values(one), Object.values(other)];
  return values.length === others.length && values.every((value, at) => isSameValue(value, others[at]));
}

function isSameValue(one: unknown, other: unknown): boolean {
  if (one instanceof Uint8Array && other instanceof Uint8Array)
    return sameBytes(one, other) || valueKeyOf(one, true) === valueKeyOf(other, true);
  return isJsonObject(one) && isJsonObject(other) ? hasSameFields(one, other) : one === other;
}

function positionsByContent(history: readonly Said[], role: string): Map<string, number[]> {
  const byContent = new Map<string, number[]>();
  history.forEach(({ message }, position) => {
    if (message.role !== role) return;
    const key = spokenKeyOf(message);
    const positions = byContent.get(key) ?? [];
    positions.push(position);
    byContent.set(key, positions);
  });
  return byContent;
}

/** Is equal for a message and its copies. */
function spokenKeyOf(message: Message): string {
  const parts = spokenPartsOf(message);
  if (parts.length === 1 && parts[0]?.kind === "text") return parts[0].text;
  return contentKeyOf(parts.length === message.parts.length ? message : { role: message.role, parts });
}

function spokenPartsOf({ parts }: Message): readonly Part[] {
  return parts.length === 1 ? parts : parts.filter(({ kind }) => kind !== "reasoning");
}

/** The ids of questions and results tell nothing: a compaction or a page gives their copies new ones. */
function haveTwoIds(old: Said, said: Said): boolean {
  const { role, responseId } = said.message;
  if (role === "user" || role === "tool") return false;
  return areTwo(old.id, said.id) || areTwo(old.message.responseId, responseId);
}

function areTwo(id: string | undefined, other: string | undefined): boolean {
  return id !== undefined && other !== undefined && id !== other;
}

/** An answer that the application has made up has no id. */
export function isModelAnswer(said: Said | undefined): boolean {
  return said?.message.role === "assistant" && said.id !== undefined;
}

/** Tells if a model has answered a question other than the request for a summary. */
function hasNewTurn(messages: readonly Said[]): boolean {
  return messages.some(
    ({ message }, at) =>
      message.role === "user" &&
      isModelAnswer(messages[at + 1]) &&
      !asksForSummary(message) &&
      !isHeadedAsSummary(message),
  );
}

function wordsOf({ message }: Said): string[] {
  return wordingOf(message).slice(0, comparedLengthMax).match(/\S+/g) ?? [];
}
