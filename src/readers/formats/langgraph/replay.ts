/**
 * Follows the events of a thread, and notes each message where it first appears.
 *
 * @module
 */

import type { Json } from "../../../core/json-view.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import type { Message } from "../../message.ts";
import { type Chain, type ChatState, type Mark, reduced } from "./chat-state.ts";
import { Recogniser, type Relation } from "./recogniser.ts";
import { Signals } from "./signals.ts";
import type { Slot, Wording } from "./slots.ts";
import { type Content, followsGap, type Step, type Write } from "./steps.ts";
import type { Thread } from "./thread.ts";
import { type Event, isInput, type Timeline } from "./timeline.ts";
import { functional, functionalChannels, mainChannel } from "./values.ts";

export interface Replay {
  readonly events: readonly Event[];
  /** In the order of the conversation. */
  readonly slots: readonly Slot[];
  /** The messages of the last state, in the wording that they have there. Undefined if that state is not known. */
  readonly current: ReadonlyMap<Slot, Wording> | undefined;
  readonly lacksBeginning: boolean;
  /** True if the state's other values stand in for a chat. */
  readonly isRaw: boolean;
}

/** An event with all that was read for it, and that further entries may change. */
interface Played {
  readonly event: Event;
  readonly checkpoint: Step["checkpoint"];
  readonly nextCheckpoint: Step["checkpoint"];
  readonly followsGap: boolean;
  readonly followsTasks: boolean;
  readonly callsEntrypoint: boolean;
}

/** For an event, and for its part of the states and slots. Texts belong to the thread. */
const eventBytes = 1024;

/** Goes on after the events that it has played, as long as the thread only grows. */
export class Player {
  readonly #played: Played[] = [];
  readonly #chatChannel: string;
  readonly #recogniser = new Recogniser();
  readonly #signals = new Signals();
  /** The chat at each step's checkpoint, and after its writes. */
  readonly #before = new Map<Step | undefined, ChatState>();
  readonly #after = new Map<Step | undefined, ChatState>();
  /** The step of each namespace that began last. */
  readonly #latest = new Map<string, Step>();
  /** The steps that take over their parent's writes. */
  readonly #heirs = new Set<Step | undefined>();
  readonly #rawSlots = new Set<Slot>();
  readonly #lastRaw = new Map<string, Json>();
  /** The chat of the last checkpoint after a gap. A prune leaves a row of these, and each may repeat the one before. */
  #survivor: ChatState | undefined;

  constructor(chatChannel: string) {
    this.#chatChannel = chatChannel;
  }

  get keptBytes(): number {
    return this.#played.length * eventBytes;
  }

  /** True if the thread's events begin with the played ones, apart from the step that follows the last. */
  canGoOn(thread: Thread, { events }: Timeline): boolean {
    const last = this.#played.at(-1);
    const isOpen = last?.event.write === undefined && last?.event.next === undefined;
    const isUnchanged = (played: Played, at: number): boolean => {
      const [event, before] = [events[at], played.event];
      if (event?.step !== before.step || event.write !== before.write) return false;
      const { step, next } = event;
      return (
        event.outer === before.outer &&
        event.inner === before.inner &&
        event.branch === before.branch &&
        step.checkpoint === played.checkpoint &&
        followsGap(step) === played.followsGap &&
        followsTasks(step) === played.followsTasks &&
        this.#callsEntrypoint(event) === played.callsEntrypoint &&
        ((next === before.next && next?.checkpoint === played.nextCheckpoint) || (played === last && isOpen))
      );
    };
    return thread.chat.name() === this.#chatChannel && this.#played.every(isUnchanged);
  }

  /** Requires `canGoOn`. The result is valid until the next call. */
  play(thread: Thread, { events, newest }: Timeline): Replay {
    const last = this.#played.pop();
    if (last !== undefined) {
      // Slots refer to this object.
      last.event.next = events[this.#played.length]?.next;
      if (last.event.write === undefined) this.#heirs.add(last.event.next);
      this.#note(last.event);
    }
    for (const event of events.slice(this.#played.length)) this.playEvent(event);
    return this.#result(thread, newest);
  }

  playEvent(event: Event): void {
    if (event.write === undefined) this.#begin(event);
    else this.#write(event, event.write);
    this.#note(event);
  }

  #note(event: Event): void {
    const { step, next } = event;
    this.#played.push({
      event,
      checkpoint: step.checkpoint,
      nextCheckpoint: next?.checkpoint,
      followsGap: followsGap(step),
      followsTasks: followsTasks(step),
      callsEntrypoint: this.#callsEntrypoint(event),
    });
  }

  #result(thread: Thread, newest: Step | undefined): Replay {
    const { all } = this.#recogniser.slots;
    const hasRole = (role: string): boolean =>
      all.some(({ isInChat, first }) => isInChat === true && first.message.role === role);
    const isRaw =
      !thread.chat.isFound && this.#rawSlots.size > 0 && !(hasRole("user") && hasRole("assistant"));
    const shown = all.filter((slot) => isRaw || !this.#rawSlots.has(slot));
    // Writes may be stored before their checkpoint.
    const last = this.#after.get(this.#latest.get(""));
    return {
      events: this.#played.map(({ event }) => event),
      slots: this.#signals.settled(shown.toSorted((a, b) => a.rank - b.rank)),
      current: newest && last && reduced(last),
      lacksBeginning: thread.chat.isFound && (newest === undefined || last?.lacksBeginning === true),
      isRaw,
    };
  }

  #begin(event: Event): void {
    const { step, next, branch } = event;
    const { values = [], parent, cause } = step.checkpoint ?? {};
    let state = this.#inherited(step);
    const stored = values.find(({ channel }) => this.#isHistory(step, channel));
    if (stored !== undefined) {
      const isSurvivor = followsGap(step) && state.value === undefined && state.writes === undefined;
      const repeated = isSurvivor ? (this.#survivor ?? state) : state;
      const value = this.#recogniser.chainOf(stored, event, "whole", repeated);
      if (isSurvivor && value !== undefined) this.#survivor = { value };
      // An empty value begins the run of a subgraph, whose input may repeat the chat around it.
      if (value !== undefined || parent !== undefined) state = { value, lacksBeginning: stored.lacksPieces };
      this.#markChat(value, step, stored.channel);
      if (step.namespace === "" && branch === undefined) this.#mark(value, "isOnCurrentBranch");
    }
    for (const value of values) {
      const { channel, pieces } = value;
      const isAsked = channel === functional.input;
      if (value === stored || (isAsked && !this.#callsEntrypoint(event))) continue;
      const chain = this.#recogniser.chainOf(value, event, isAsked ? "asked" : "aside", state);
      this.#markChat(chain, step, channel);
      if (isAsked) state = withWrite(state, chain);
      // Writes tell the changes better, where they are stored.
      if (isAsked || (cause !== "input" && !followsTasks(step)))
        for (const piece of pieces) this.#addRaw(piece, event);
    }
    this.#before.set(step, state);
    this.#after.set(step, state);
    this.#latest.set(step.namespace, step);
    this.#heirs.add(next);
  }

  /** A `StateGraph` writes its input to the state. That of an entrypoint is only in the checkpoint. */
  #callsEntrypoint(event: Event): boolean {
    const { checkpoint, writes } = event.step;
    if (this.#chatChannel !== functional.saved || checkpoint?.cause !== "input") return false;
    return !writes.some((write) => isInput({ ...event, write }));
  }

  #inherited(step: Step): ChatState {
    const { checkpoint, namespace } = step;
    if (checkpoint === undefined) {
      const previous = this.#latest.get(namespace) ?? this.#latest.get("");
      return this.#after.get(previous) ?? { lacksBeginning: true };
    }
    const states = checkpoint.parent === undefined || this.#heirs.has(step) ? this.#after : this.#before;
    return states.get(checkpoint.parent ?? checkpoint.caller) ?? {};
  }

  #write(event: Event, write: Write): void {
    const { step, inner } = event;
    const { channel, list, source } = write;
    const { pieces = [write], lacksPieces = false } = write.shared ?? {};
    const notice = this.#signals.noticeOf(event, write);
    if (notice !== undefined) this.#recogniser.slots.add({ message: notice, event, channel, source });
    for (const piece of pieces) this.#addRaw(piece, event);
    if (list === undefined || (channel === functional.input && this.#chatChannel !== functional.saved))
      return;
    const state = this.#after.get(step) ?? {};
    const relation = this.#relationOf(event, write);
    const repeated = (relation === "whole" && this.#after.get(inner)) || state;
    const chain = this.#recogniser.chainOf({ channel, list, pieces }, event, relation, repeated);
    this.#markChat(chain, step, channel);
    if (relation === "aside") return;
    const isReplacement =
      channel === functional.saved || (this.#isHistory(step, channel) && isWholeValue(event, write));
    this.#after.set(
      step,
      isReplacement && write.task !== ""
        ? { value: chain, lacksBeginning: lacksPieces }
        : withWrite(state, chain),
    );
  }

  #relationOf(event: Event, write: Write): Relation {
    const { step, inner, next } = event;
    const { channel, task } = write;
    if (channel === functional.task) return this.#chatChannel === functional.saved ? "unsure" : "aside";
    if (functionalChannels.has(channel)) return "whole";
    if (!this.#isHistory(step, channel)) return "aside";
    if (isInput(event) && step.namespace === "") return isWholeValue(event, write) ? "asked" : "added";
    if (task === "" || inner !== undefined || isInput(event) || isWholeValue(event, write)) return "whole";
    return next === undefined ? "unsure" : "added";
  }

  #isHistory({ namespace }: Step, channel: string): boolean {
    return (
      channel === this.#chatChannel ||
      (namespace !== "" && (channel === mainChannel || channel === functional.saved))
    );
  }

  #markChat(chain: Chain | undefined, { namespace }: Step, channel: string): void {
    const isHistory = channel === this.#chatChannel;
    if (namespace !== "" || !(isHistory || channel === functional.input || channel === functional.output))
      return;
    this.#mark(chain, "isInChat");
    // An entrypoint or a node may keep only its latest answer, which is no history.
    if (channel === mainChannel || (isHistory && chain?.rest !== undefined)) this.#mark(chain, "isSaved");
  }

  #mark(chain: Chain | undefined, mark: Mark): void {
    for (let link = chain; link !== undefined && !link[mark]; link = link.rest) {
      link[mark] = true;
      if (link.last !== undefined) link.last.slot[mark] = true;
    }
  }

  /** A checkpoint also has the values that have not changed, and so do the pieces of a write. */
  #addRaw({ channel, source, raw }: Content, event: Event): void {
    if (raw === undefined || channel === functional.saved) return;
    const place = `${channel} ${source.sequence}`;
    const last = this.#lastRaw.get(place) ?? this.#lastRaw.get(channel);
    if (
      source.sequence !== event.write?.source.sequence &&
      channel !== functional.input &&
      last !== undefined &&
      (last === raw || sameBytes(last, raw))
    )
      return;
    this.#lastRaw.set(place, raw).set(channel, raw);
    const message: Message = { role: "notice", parts: [{ kind: "data", label: channel, value: raw }] };
    this.#rawSlots.add(this.#recogniser.slots.add({ message, event, channel, source }));
  }
}

function followsTasks({ checkpoint }: Step): boolean {
  return (checkpoint?.parent?.tasks.size ?? 0) > 0;
}

function withWrite(
  { value, writes, lacksBeginning = false }: ChatState,
  chain: Chain | undefined,
): ChatState {
  return { value, writes: { last: chain, rest: writes }, lacksBeginning };
}

/** Tells whether a write has become the channel's value, as it does without a reducer. */
function isWholeValue({ next }: Event, { channel, list }: Write): boolean {
  return next?.checkpoint?.values.find((value) => value.channel === channel)?.list === list;
}
