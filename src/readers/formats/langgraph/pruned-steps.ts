/**
 * Joins the messages that a prune has left with its record of the steps. The messages give their contents, and the record all facts that
 * the erased checkpoints and writes had told.
 *
 * @module
 */

import type { Message, Source, StoredMessage } from "../../message.ts";
import { asRejected } from "../parts.ts";
import { withoutCall } from "./origins.ts";
import { checksumOf, type RecordedStep } from "./step-record.ts";

export interface StepRecord {
  readonly steps: readonly RecordedStep[];
  readonly source: Source;
}

export interface FoundMessage {
  readonly message: StoredMessage;
  /** True if the step that brought it is gone, so that a later state is the first to have it. */
  readonly isSurvivor: boolean;
  /** True if the last state has it. */
  readonly isCurrent: boolean;
}

export interface Joined {
  readonly messages: StoredMessage[];
  /** The survivors that the record lacks. */
  readonly unrecorded: readonly StoredMessage[];
}

type Key = string | number | undefined;

export function joinedWithRecord(found: readonly FoundMessage[], record: StepRecord | undefined): Joined {
  const pairs = record === undefined ? new Map<RecordedStep, FoundMessage>() : pairsOf(found, record.steps);
  const paired = new Set(pairs.values());
  const isRepeat = repeatsOf(record);
  const others = found.filter((each) => !paired.has(each) && !isRepeat(each));
  const recorded =
    record?.steps.map((step) => {
      const kept = pairs.get(step);
      return kept === undefined ? standIn(step.message, record.source) : withFacts(kept, step.message);
    }) ?? [];
  return {
    messages: [...recorded, ...others.map(({ message }) => message)],
    unrecorded: others.filter(({ isSurvivor }) => isSurvivor).map(({ message }) => message),
  };
}

function pairsOf(
  found: readonly FoundMessage[],
  steps: readonly RecordedStep[],
): Map<RecordedStep, FoundMessage> {
  const pairs = new Map<RecordedStep, FoundMessage>();
  const open = new Set(found);

  /** Pairs in order. Where steps are left over, the dropped ones and then the oldest ones are those that were erased. */
  function pairBy(ofStep: (step: RecordedStep) => Key, ofFound: (each: FoundMessage) => Key): void {
    const groups = Map.groupBy(
      steps.filter((step) => !pairs.has(step)),
      ofStep,
    );
    for (const [key, own] of Map.groupBy(open, ofFound)) {
      const equal = key === undefined ? [] : (groups.get(key) ?? []);
      const isKept = ({ message }: RecordedStep): number => Number(message.dropped === undefined);
      const chosen = new Set(equal.toSorted((a, b) => isKept(a) - isKept(b)).slice(-own.length));
      for (const [at, step] of equal.filter((each) => chosen.has(each)).entries()) {
        pairs.set(step, own[at] as FoundMessage);
        open.delete(own[at] as FoundMessage);
      }
    }
  }

  pairBy(
    ({ message }) => withoutCall(message.originId),
    ({ message, isSurvivor }) => (isSurvivor ? undefined : withoutCall(message.originId)),
  );
  pairBy(
    ({ message }) => message.messageId,
    ({ message, isSurvivor }) => (isSurvivor ? message.messageId : undefined),
  );
  // A later call may give its answer the id of an erased message.
  pairBy(
    ({ message }) => callOf(message),
    ({ message }) => callOf(message),
  );
  pairBy(
    ({ checksum }) => checksum,
    ({ message, isSurvivor }) =>
      isSurvivor || message.originId === undefined ? checksumOf(message) : undefined,
  );
  return pairs;
}

function callOf({ messageId, responseId, tokens }: Message): string | undefined {
  return messageId && `${responseId} ${tokens?.input} ${tokens?.output} ${messageId}`;
}

/** Without ids, the states that subgraphs have left may seem to have a message several times. The record has counted it. */
function repeatsOf(record: StepRecord | undefined): (found: FoundMessage) => boolean {
  const checksums = new Set(record?.steps.map(({ checksum }) => checksum));
  return ({ message, isSurvivor }) =>
    isSurvivor &&
    message.messageId === undefined &&
    message.sequence < (record?.source.sequence ?? 0n) &&
    checksums.has(checksumOf(message));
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
    sequence: message.sequence,
  };
}

function isRejection({ parts }: Message): boolean {
  const results = parts.filter((part) => part.kind === "result");
  return results.length > 0 && results.every(({ isRejected }) => isRejected === true);
}
