/**
 * Joins the messages that a prune has left with its record of the steps. The messages give their contents, and the record all facts that
 * the erased checkpoints and writes had told.
 *
 * @module
 */

import type { Message, Part, Source, StoredMessage } from "../../message.ts";
import { asRejected } from "../parts.ts";
import { withoutCall } from "./origins.ts";
import { checksumOf, type RecordedStep, type RecordedSteps } from "./step-record.ts";

export interface StepRecord extends RecordedSteps {
  readonly source: Source;
  /** True if the thread has been in another checkpointer since, so that its entries have lost their times. */
  readonly isMoved: boolean;
}

export interface FoundMessage {
  readonly message: StoredMessage;
  /** The time of the first entry that has it. */
  readonly storedAtNs: bigint;
  /** True if the step that brought it is gone, so that a later state is the first to have it. */
  readonly isSurvivor: boolean;
  /** True if the last state has it. */
  readonly isCurrent: boolean;
}

export interface Joined {
  readonly messages: readonly StoredMessage[];
  /** The survivors that the record lacks. */
  readonly unrecorded: readonly FoundMessage[];
}

type Key = string | number | undefined;

export function joinedWithRecord(found: readonly FoundMessage[], record: StepRecord | undefined): Joined {
  const joined = (recorded: readonly StoredMessage[], others: readonly FoundMessage[]): Joined => ({
    messages: [...recorded, ...others.map(({ message }) => message)],
    unrecorded: others.filter(({ isSurvivor }) => isSurvivor),
  });
  if (record === undefined) return joined([], found);
  const pairs = pairsOf(found, record);
  const paired = new Set(pairs.values());
  const isRepeat = repeatsOf(record);
  const recorded = record.steps.map((step) => {
    const kept = pairs.get(step);
    return kept === undefined ? standIn(step.message, record.source) : withFacts(kept, step.message);
  });
  return joined(
    recorded,
    found.filter((each) => !paired.has(each) && !isRepeat(each)),
  );
}

function pairsOf(found: readonly FoundMessage[], record: StepRecord): Map<RecordedStep, FoundMessage> {
  const pairs = new Map<RecordedStep, FoundMessage>();
  const open = new Set(found);
  const isOld = (each: FoundMessage): boolean => each.isSurvivor || precedes(each, record);

  /** Pairs in order. Where steps are left over, the dropped ones and then the oldest ones are those that were erased. */
  function pairBy(ofStep: (step: RecordedStep) => Key, ofFound: (each: FoundMessage) => Key): void {
    const groups = Map.groupBy(
      record.steps.filter((step) => !pairs.has(step)),
      ofStep,
    );
    const rankOf = ({ message }: RecordedStep): number => Number(message.dropped === undefined);
    for (const [key, own] of Map.groupBy(open, ofFound)) {
      const equal = key === undefined ? [] : (groups.get(key) ?? []);
      const chosen = new Set(equal.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(-own.length));
      for (const [at, step] of equal.filter((each) => chosen.has(each)).entries()) {
        pairs.set(step, own[at] as FoundMessage);
        open.delete(own[at] as FoundMessage);
      }
    }
  }

  pairBy(
    ({ message }) => message.messageId,
    (each) => (isOld(each) ? each.message.messageId : undefined),
  );
  // A later write may repeat an erased message, or give its id to the answer of another call.
  const idWithCall = ({ message }: Pick<RecordedStep, "message">): Key =>
    message.messageId && `${callOf(message)} ${message.messageId}`;
  pairBy(idWithCall, idWithCall);
  pairBy(
    ({ message, checksum }) => `${checksum} ${withoutCall(message.originId)}`,
    ({ message, isSurvivor }) =>
      isSurvivor ? undefined : `${checksumOf(message)} ${withoutCall(message.originId)}`,
  );
  pairBy(
    ({ checksum }) => checksum,
    (each) => (isOld(each) && each.message.parts.some(isContent) ? checksumOf(each.message) : undefined),
  );
  return pairs;
}

/** What a prune leaves of subgraphs may seem to have a message, a notice or a call once more. The record has counted it. */
function repeatsOf(record: StepRecord): (found: FoundMessage) => boolean {
  const ids = new Set(record.steps.map(({ message }) => message.messageId));
  const calls = new Set(record.steps.map(({ message }) => callOf(message)));
  const checksums = new Set(record.steps.map(({ checksum }) => checksum));
  return (found) => {
    const { message } = found;
    if (!precedes(found, record)) return false;
    if (message.messageId !== undefined) return ids.has(message.messageId);
    return message.parts.some(isContent) ? checksums.has(checksumOf(message)) : calls.has(callOf(message));
  };
}

/** Tells if a message was stored when the record was made. */
function precedes({ message, storedAtNs }: FoundMessage, { asOfNs, isMoved }: StepRecord): boolean {
  return (isMoved ? (message.timeNs ?? storedAtNs) : storedAtNs) <= asOfNs;
}

function callOf({ responseId, tokens }: Message): string {
  return `${responseId} ${tokens?.input} ${tokens?.output}`;
}

function isContent({ kind }: Part): boolean {
  return kind !== "notice";
}

function standIn(recorded: Message, { sequence, alsoIn }: Source): StoredMessage {
  return { ...recorded, sequence, alsoIn, isPruned: true };
}

/** The step of a kept write may have ended since. */
function withFacts({ message, isCurrent }: FoundMessage, recorded: Message): StoredMessage {
  return {
    ...message,
    ...recorded,
    parts: isRejection(recorded) ? message.parts.map(asRejected) : message.parts,
    messageId: message.messageId ?? recorded.messageId,
    finish: message.finish,
    durationMs: recorded.durationMs ?? message.durationMs,
    isPassed: message.isPassed ?? recorded.isPassed,
    dropped: isCurrent ? undefined : (recorded.dropped ?? message.dropped),
    mayBeDropped: isCurrent ? undefined : recorded.mayBeDropped,
    sequence: message.sequence,
  };
}

function isRejection({ parts }: Message): boolean {
  const results = parts.filter((part) => part.kind === "result");
  return results.length > 0 && results.every(({ isRejected }) => isRejected === true);
}
