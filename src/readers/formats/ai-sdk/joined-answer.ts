/**
 * Joins the runs of one answer with each other and with its saved copies. A stream counts before a copy, and a copy adds what no
 * stream has: decisions, the results of tools in the page, and the end of a stream that was cut off. So the order in which they were
 * stored makes no difference.
 *
 * @module
 */

import { defined } from "../../../core/defined.ts";
import type { Part, StoredMessage } from "../../message.ts";
import { bytesOf } from "../history/timeline.ts";
import { isStep, keyOf } from "./message-names.ts";
import { placeOf } from "./run.ts";

export interface RunMessages {
  readonly messages: readonly StoredMessage[];
  /** The number of steps of the message before it, if that is known. */
  readonly firstStep?: number | undefined;
  /** The entry in which the adapter has stored the page's copy of the message before it. */
  readonly pageCopy?: bigint | undefined;
  readonly isFinished: boolean;
}

/** A step with the messages between it and the next. */
interface Block {
  step?: StoredMessage | undefined;
  /** The stream that the step is from. */
  run?: RunMessages | undefined;
  /** By `keyOf`. */
  readonly followers: Map<string, StoredMessage>;
}

/** The order of the messages after a step. */
const followerKinds = ["request", "decision", "result", "steering", "rest"];

export function joinedAnswer(
  runs: readonly RunMessages[],
  copies: readonly (readonly StoredMessage[])[] = [],
): StoredMessage[] {
  const answer = new Answer();
  for (const run of runs) answer.add(run.messages, run);
  // The page's copy stands in only for the end of a stream that is lost.
  const lacksEnd = runs.slice(0, -1).some(({ isFinished }) => !isFinished);
  const pageCopies = new Set(lacksEnd ? [] : runs.map(({ pageCopy }) => pageCopy));
  const isOfPage = ({ sequence, earlier }: StoredMessage): boolean =>
    pageCopies.has(sequence) && earlier === undefined;
  for (const copy of copies)
    answer.add(copy.map((message) => (isOfPage(message) ? withoutMetadata(message) : message)));
  return answer.messages();
}

/** A page can put anything into the metadata of its copy. */
function withoutMetadata(message: StoredMessage): StoredMessage {
  const { tokens, cost, model, responseId, labels, ...said } = message;
  return (tokens ?? cost ?? model ?? responseId ?? labels) === undefined ? message : said;
}

class Answer {
  /** By the number of the step, from 1. Those of a stream that was cut off are missing. */
  readonly #blocks = new Map<number, Block>();
  readonly #runsWithTokens = new Set<RunMessages | undefined>();
  #stepCount = 0;

  /** Takes the runs in their order, and then the copies. */
  add(messages: readonly StoredMessage[], run?: RunMessages): void {
    let number = run === undefined ? 0 : Math.max(this.#stepCount, run.firstStep ?? 0);
    if (run !== undefined && messages.some(({ tokens }) => tokens)) this.#runsWithTokens.add(run);
    for (const message of messages) {
      if (isStep(message)) number += 1;
      const block = this.#blocks.getOrInsertComputed(number, () => ({ followers: new Map() }));
      if (!isStep(message)) {
        // Each run may have an ending of its own, but a copy only repeats that of the last.
        const key = keyOf(message);
        const isFurther = key === "rest" && run !== undefined && block.followers.has(key);
        block.followers.getOrInsert(isFurther ? `${key} ${block.followers.size}` : key, message);
      } else if (block.step === undefined) [block.step, block.run] = [message, run];
      else block.step = this.#completed(block.step, message, block.run);
    }
    this.#stepCount = Math.max(this.#stepCount, number);
  }

  messages(): StoredMessage[] {
    const blocks = [...this.#blocks].sort(([one], [other]) => one - other).map(([, block]) => block);
    /** The latest call with each id, and whether its step has the result. */
    const calls = new Map<string, { readonly name: string; isAnswered: boolean }>();
    return blocks.flatMap(({ step, followers }) => {
      for (const part of step?.parts ?? [])
        if (part.kind === "call") calls.set(part.id, { name: part.name, isAnswered: false });
        else if (part.kind === "result") calls.set(part.callId, { name: "", isAnswered: true });
      const rankOf = (key: string): number => followerKinds.indexOf(key.split(" ", 1)[0] ?? "");
      const sorted = [...followers].sort(([one], [other]) => rankOf(one) - rankOf(other));
      const after = sorted.flatMap(([, message]) => {
        const [result, ...files] = message.parts;
        const call = result?.kind === "result" ? calls.get(result.callId) : undefined;
        if (result?.kind !== "result" || call === undefined) return message;
        if (call.isAnswered) return [];
        // The event of a result does not name its tool.
        return result.name ? message : { ...message, parts: [{ ...result, name: call.name }, ...files] };
      });
      return step === undefined ? after : [step, ...after];
    });
  }

  #completed(step: StoredMessage, copy: StoredMessage, run: RunMessages | undefined): StoredMessage {
    const isCutOff = run?.isFinished !== true && saidBytesOf(copy) > saidBytesOf(step);
    const said = isCutOff ? [...copy.parts.filter(isSaid), ...step.parts.filter(isNotice)] : step.parts;
    const parts = withResults(said, [step, copy]);
    const { tokens, cost, finish, model, responseId } = copy;
    const counts = this.#runsWithTokens.has(run) ? {} : { tokens, cost };
    const sources = [step, copy].map(({ sequence, alsoIn, timeNs = 0n }) => ({ sequence, alsoIn, timeNs }));
    const place =
      isCutOff || parts.length > step.parts.length
        ? { ...placeOf(sources), timeNs: step.timeNs }
        : { alsoIn: [...new Set([...(step.alsoIn ?? []), ...(copy.alsoIn ?? []), copy.sequence])] };
    return {
      ...defined({ ...counts, finish, model, responseId, labels: copy.labels }),
      ...step,
      ...defined(place),
      parts,
    };
  }
}

/** Puts after each call that lacks its result the one from the first of the messages that has it. */
function withResults(parts: readonly Part[], messages: readonly StoredMessage[]): Part[] {
  const results = new Map<string, Part>();
  for (const part of messages.flatMap((message) => message.parts))
    if (part.kind === "result") results.getOrInsert(part.callId, part);
  for (const part of parts) if (part.kind === "result") results.delete(part.callId);
  return parts.flatMap((part) => {
    const result = part.kind === "call" ? results.get(part.id) : undefined;
    return result === undefined ? part : [part, result];
  });
}

function saidBytesOf({ role, parts }: StoredMessage): number {
  return bytesOf({ role, parts: parts.filter(isSaid) });
}

function isSaid(part: Part): boolean {
  return part.kind !== "result" && !isNotice(part);
}

function isNotice({ kind }: Part): boolean {
  return kind === "notice";
}
