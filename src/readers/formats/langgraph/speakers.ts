/**
 * The speaker of each message of a thread. Graphs write a `HumanMessage` for whatever a model should read, so the place where a
 * message first appeared tells more than its class.
 *
 * @module
 */

import type { Message } from "../../message.ts";
import type { Slot, Wording } from "./slots.ts";
import { graphTask, nodeOf, signals, subgraphOf } from "./steps.ts";
import { type Event, isInput } from "./timeline.ts";
import { functional } from "./values.ts";

export type Speaker = Pick<Message, "role" | "agent" | "isSideCall">;

/** The stock beginnings of LangMem, and of LangChain before it marked its summaries. */
const summaryText =
  /^(?:Summary of the conversation so far:|Here is a summary of the conversation to date:|## Previous conversation summary:)/;
/** A node that asks a person may give the answer its own name. */
const personNode = /^(?:[Uu]ser|[Hh]uman|USER|HUMAN)(?![a-z])/;

/** `nodes` are those of the root graph. */
export function speakersOf(
  slots: readonly Slot[],
  events: readonly Event[],
  nodes: ReadonlySet<string>,
): Map<Slot, Speaker> {
  const requests = requestsOf(events);
  const subagents = subagentsOf(slots);
  const answered = new Set(slots.filter(isChatAnswer).map(({ first }) => requests.get(first.event)));
  /** For each request, the event after which nodes no longer speak for the person: its question, or an answer in a resumed run. */
  const closings = new Map<Event | undefined, Event>();

  function speakerOf({ first, isInChat = false }: Slot): Speaker {
    const { event, message, name } = first;
    const request = requests.get(event);
    const subagent = subagents.get(event.step.namespace) ?? subgraphOf(event.step);
    if (isSummary(first)) return { role: "summary", agent: subagent };
    if (!isInChat && event.step.namespace === "") return asideSpeakerOf(first, answered.has(request));
    if (message.role !== "user") return { role: message.role, agent: name ?? subagent };
    // A subgraph can ask the person too, with an interrupt.
    const isReply = request?.write?.channel === signals.resume && request.step === event.step;
    if (!isInChat && !isReply) return { role: "task", agent: subagent };
    if (isFromCaller(event) || repeatsReply(message, request)) return { role: "user" };
    return humanSpeakerOf(first, (closings.get(request) ?? event) !== event, nodes);
  }

  const speakers = new Map<Slot, Speaker>();
  let hasQuestion = false;
  for (const slot of slots) {
    const speaker = speakerOf(slot);
    speakers.set(slot, speaker);
    const { event } = slot.first;
    const request = requests.get(event);
    if (request === undefined) continue;
    const isResumed = resumesRun(request);
    if (speaker.role === "user") closings.set(request, event);
    if (!isResumed) hasQuestion = closings.has(request);
    else if (closings.has(request)) hasQuestion = true;
    else if (
      hasQuestion &&
      isChatAnswer(slot) &&
      (request.write === undefined || event.step !== request.step)
    )
      closings.set(request, event);
  }
  const main = mainAgentOf(speakers);
  if (main === undefined) return speakers;
  for (const [slot, speaker] of speakers)
    if (speaker.agent === main) speakers.set(slot, { ...speaker, agent: undefined });
  return speakers;
}

/** Returns for each event the last one at which the graph got something from outside: an input, an update or an answer. */
function requestsOf(events: readonly Event[]): Map<Event, Event | undefined> {
  const requests = new Map<Event, Event | undefined>();
  let request: Event | undefined;
  for (const event of events) {
    if (event.write?.channel === signals.resume || (request?.step !== event.step && beginsRun(event)))
      request = event;
    requests.set(event, request);
  }
  return requests;
}

function beginsRun(event: Event): boolean {
  const { namespace, checkpoint } = event.step;
  if (namespace !== "") return false;
  if (event.write !== undefined || checkpoint === undefined) return isInput(event);
  return (
    checkpoint.cause !== "loop" || (event.next?.checkpoint ?? checkpoint).resumption !== checkpoint.resumption
  );
}

function resumesRun({ step: { checkpoint }, write }: Event): boolean {
  return write?.channel === signals.resume || checkpoint?.cause === "loop" || checkpoint?.cause === "fork";
}

/** Tells whether an event has the input of a run, the update of a `Command`, or that of `update_state`. */
function isFromCaller(event: Event): boolean {
  const { step, write, next } = event;
  if (step.namespace !== "") return false;
  if (write === undefined)
    return step.checkpoint?.cause === "update" && step.checkpoint.parent?.checkpoint !== undefined;
  return (
    isInput(event) ||
    write.task === graphTask ||
    (!write.path.includes("__pregel_") && next?.checkpoint?.cause === "update")
  );
}

/** Tells whether the text of a message is a string in the answer to an interrupt. */
function repeatsReply({ parts: [part] }: Message, request: Event | undefined): boolean {
  const reply = request?.write?.signal;
  return (
    reply !== undefined && part?.kind === "text" && JSON.stringify(reply).includes(JSON.stringify(part.text))
  );
}

/** Returns by namespace the name of the only agent in a run of a subgraph. Its node may be just `tools`. */
function subagentsOf(slots: readonly Slot[]): Map<string, string | undefined> {
  const names = new Map<string, string | undefined>();
  for (const { first } of slots) {
    const { namespace } = first.event.step;
    if (namespace === "" || first.message.role !== "assistant") continue;
    names.set(
      namespace,
      !names.has(namespace) || names.get(namespace) === first.name ? first.name : undefined,
    );
  }
  return names;
}

function isSummary({
  message: {
    role,
    parts: [part],
  },
  event,
}: Wording): boolean {
  const isOwn = role === "system" || (role === "user" && !isInput(event));
  return isOwn && part?.kind === "text" && summaryText.test(part.text);
}

/** A node may put the person's question into the chat. Once that is there, a further message of a node is the application's. */
function humanSpeakerOf({ event, name }: Wording, isAsked: boolean, nodes: ReadonlySet<string>): Speaker {
  const { step, write, next } = event;
  const node = write && nodeOf(write);
  if (personNode.test(name ?? node ?? "")) return { role: "user" };
  const isByNode =
    write?.path === "" ? next?.checkpoint?.cause === "loop" : write?.path.includes("__pregel_") === true;
  const isFurther = isAsked && isByNode;
  if (name !== undefined && (isFurther || name === node || nodes.has(name)))
    return { role: "notice", agent: name };
  return isFurther ? { role: "prompt", agent: subgraphOf(step) } : { role: "user" };
}

/** For a message of the root graph that never reached the chat. `isAnswered` tells whether the chat got another answer. */
function asideSpeakerOf(
  { message, channel, name, isFromModel, isInList }: Wording,
  isAnswered: boolean,
): Speaker {
  const { role, parts } = message;
  const isPlainAnswer = role === "assistant" && !parts.some(({ kind }) => kind === "call");
  const agent = channel === functional.task ? "task" : channel;
  if (role === "user" || (isPlainAnswer && isFromModel !== true && isInList === true))
    return { role: "prompt", agent };
  return isPlainAnswer && isAnswered
    ? { role, agent: name ?? agent, isSideCall: true }
    : { role, agent: name };
}

function isChatAnswer({ isInChat, first }: Slot): boolean {
  return isInChat === true && first.message.role === "assistant";
}

/** Returns the agent that is the main conversation: the root graph's only one, or a supervisor, which gets a turn back from others. */
function mainAgentOf(speakers: ReadonlyMap<Slot, Speaker>): string | undefined {
  const turns: (string | undefined)[][] = [[]];
  const inChat = new Set<string | undefined>();
  let isRootOnly = true;
  for (const [slot, { role, agent, isSideCall }] of speakers) {
    if (role === "user") turns.push([]);
    if (role === "assistant" && isSideCall !== true) turns.at(-1)?.push(agent);
    if (!isChatAnswer(slot)) continue;
    inChat.add(agent);
    isRootOnly &&= slot.first.event.step.namespace === "";
  }
  // The application's own answers have no name.
  const names = [...inChat].filter((name) => name !== undefined);
  if (names.length === 0 || (isRootOnly && names.length === 1)) return names[0];
  const openers = new Set(turns.flatMap((agents) => agents.slice(0, 1)));
  const [opener] = openers;
  const getsTurnBack = turns.some((agents) => agents.at(-1) === opener && new Set(agents).size > 1);
  return openers.size === 1 && inChat.has(opener) && getsTurnBack ? opener : undefined;
}
