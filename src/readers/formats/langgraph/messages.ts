/**
 * The messages of a replayed thread, with their speakers, times and marks.
 *
 * @module
 */

import type { Message, Part, StoredMessage } from "../../message.ts";
import { asRejected } from "../parts.ts";
import { originOf, Origins } from "./origins.ts";
import type { FoundMessage } from "./pruned-steps.ts";
import type { Replay } from "./replay.ts";
import type { Slot, Wording } from "./slots.ts";
import { type Speaker, speakersOf } from "./speakers.ts";
import { followsGap, lacksCaller, nodeOf, sendIndexOf } from "./steps.ts";
import { durationMsOf, type Event, isSurviving, timeOf } from "./timeline.ts";

/** The nodes of the ready-made agents, which do nothing but one call. */
const callingNodes: ReadonlySet<string | undefined> = new Set(["model", "model_request", "agent", "tools"]);

export function messagesOf(replay: Replay, nodes: ReadonlySet<string>): FoundMessage[] {
  const { slots, events, current } = replay;
  const byWritingStep = Map.groupBy(slots, ({ first: { event } }) => event.write && event.step);
  const origins = new Origins();
  const survivorTimes = survivorTimesOf(slots);
  const messages: FoundMessage[] = [];
  for (const [slot, speaker] of speakersOf(slots, events, nodes)) {
    const { first } = slot;
    const shown = current?.get(slot) ?? slot.latest;
    const others = slot.wordings && [...slot.wordings.values()].filter((wording) => wording !== shown);
    const dropped = droppedOf(slot, replay);
    const message: StoredMessage = {
      ...first.message,
      messageId: slot.id,
      role: speaker.role,
      agent: speaker.agent,
      isSideCall: speaker.isSideCall,
      labels: labelsOf(first.event),
      parts: partsOf(shown),
      sequence: shown.source.sequence,
      alsoIn: shown.source.alsoIn,
      timeNs: survivorTimes.get(slot) ?? slot.answeredAt?.step.checkpoint?.timeNs ?? timeOf(first.event),
      durationMs: byWritingStep.get(first.event.step)?.length === 1 ? callDurationOf(first) : undefined,
      originId: origins.next(slot),
      dropped,
      mayBeDropped: (dropped === undefined && mayBeDropped(slot, replay)) || undefined,
      earlier: others?.map((wording) => storedWording(wording, speaker)),
    };
    messages.push(foundIn(first, message, current?.has(slot)));
    for (const rewrite of rewritingCallsOf(slot)) messages.push(rewrite);
  }
  return messages;
}

function foundIn({ event, source }: Wording, message: StoredMessage, isCurrent = false): FoundMessage {
  return { message, storedAtNs: source.timeNs, isSurvivor: isSurviving(event), isCurrent };
}

/** A message whose step is erased is no younger than its entry, the start of its call, or the next message of its list. */
function survivorTimesOf(slots: readonly Slot[]): Map<Slot, bigint> {
  const times = new Map<Slot, bigint>();
  let next: Slot | undefined;
  for (const slot of slots.toReversed()) {
    const { event, channel, source, id } = slot.first;
    const stateNs = event.write === undefined && followsGap(event.step) ? timeOf(event) : undefined;
    if (stateNs === undefined || slot.answeredAt !== undefined) continue;
    const isInList = next?.first.event === event && next.first.channel === channel;
    const bounds = [source.timeNs, runStartNsOf(id), isInList ? times.get(next as Slot) : undefined];
    times.set(
      slot,
      bounds.reduce<bigint>((least, each = least) => (each < least ? each : least), stateNs),
    );
    next = slot;
  }
  return times;
}

/** LangChain's ids of runs are UUIDs of version 7, which begin with their time. */
function runStartNsOf(id = ""): bigint | undefined {
  const [, high, low] = /^(?:lc_)?run--?([\da-f]{8})-([\da-f]{4})-7/.exec(id) ?? [];
  return high === undefined ? undefined : BigInt(`0x${high}${low}`) * 1_000_000n;
}

/** A write may belong to the last checkpoint of the run before. After a prune, one checkpoint has the messages of many runs. */
function labelsOf({ step, write, next }: Event): Message["labels"] {
  if (write === undefined) return followsGap(step) ? undefined : step.checkpoint?.labels;
  const end = next?.checkpoint;
  return (end === undefined || end.cause === "input" ? step.checkpoint : end)?.labels;
}

function storedWording({ message, source, event }: Wording, speaker: Speaker): StoredMessage {
  return { ...message, ...speaker, ...source, timeNs: timeOf(event) };
}

/** The node that asks for approval runs no tool. Older versions tell a refusal in no other way. */
function partsOf({ message: { parts }, event: { write } }: Wording): readonly Part[] {
  if (write?.path.includes("HumanInTheLoopMiddleware") !== true) return parts;
  return parts.map((part) => (part.kind === "result" && part.isError ? asRejected(part) : part));
}

function callDurationOf({ message, event, isFromModel }: Wording): number | undefined {
  const { write, inner } = event;
  if (write === undefined) return undefined;
  const isCallingNode = callingNodes.has(nodeOf(write));
  const isToolCall = message.role === "tool" && (isCallingNode || sendIndexOf(write) !== undefined);
  const isModelCall = isFromModel === true && isCallingNode && inner === undefined;
  return isToolCall || isModelCall ? durationMsOf(event) : undefined;
}

function droppedOf(slot: Slot, { current, lacksBeginning }: Replay): Message["dropped"] {
  if (current === undefined || current.has(slot)) return undefined;
  if (slot.first.event.branch !== undefined && slot.isOnCurrentBranch !== true) return "branch";
  return slot.isSaved === true && !lacksBeginning ? "removed" : undefined;
}

function mayBeDropped(slot: Slot, { current, lacksBeginning }: Replay): boolean {
  return current?.has(slot) === false && !lacksBeginning && lacksCaller(slot.first.event.step);
}

/** A later wording with other tokens is the answer of a further call, which sums must have. */
function* rewritingCallsOf({ first, wordings }: Slot): Generator<FoundMessage> {
  if (wordings === undefined) return;
  const callOf = ({ responseId, tokens }: Message): string =>
    `${responseId} ${tokens?.input} ${tokens?.output}`;
  const calls = new Set([callOf(first.message)]);
  for (const wording of wordings.values()) {
    if (wording.message.tokens === undefined || calls.has(callOf(wording.message))) continue;
    calls.add(callOf(wording.message));
    yield foundIn(wording, {
      ...storedWording(wording, { role: "assistant", agent: "rewrite", isSideCall: true }),
      parts: [],
      originId: originOf(wording, 0),
    });
  }
}
