/**
 * The narrations of a growing conversation, so that only its new events are told. If a late span or a later turn has changed the
 * cues of an earlier event, all are told again.
 *
 * @module
 */

import type { Span } from "../trace.ts";
import { Cues } from "./cues.ts";
import { Narration } from "./narration.ts";
import { Narrator } from "./narrator.ts";
import type { Setting } from "./setting.ts";
import type { Event } from "./timeline.ts";

interface Kept {
  readonly narration: Narration;
  readonly cues: Cues;
}

/** For the cues of an event and for the narrator's notes of it. Texts belong to the spans. */
const eventBytes = 1024;

export class KeptNarrations {
  /** By the first span of each chat. A conversation of unrelated users has several. */
  #current = new Map<Span | undefined, Kept>();
  #earlier = new Map<Span | undefined, Kept>();

  get keptBytes(): number {
    const all = [...this.#current.values(), ...this.#earlier.values()];
    return all.reduce((sum, { narration }) => sum + narration.ends.length * eventBytes, 0);
  }

  /** Begins a telling of the conversation. Narrations that the last one has not used are dropped. */
  begin(): void {
    this.#earlier = this.#current;
    this.#current = new Map();
  }

  /** A narration that is broken off is not kept. */
  *narrate(first: Span | undefined, setting: Setting, events: readonly Event[]): Generator<void, Narration> {
    const cues = new Cues(setting, events);
    const kept = this.#earlier.get(first);
    this.#earlier.delete(first);
    const begun = kept !== undefined && cues.startsWith(kept.cues) ? kept.narration : undefined;
    const narration = yield* narrate(setting, events, begun);
    this.#current.set(first, { narration, cues });
    return narration;
  }
}

/** Tells the events that `narration` lacks. Yields after each, so that the caller can pause. */
export function* narrate(
  setting: Setting,
  events: readonly Event[],
  narration = new Narration(setting.examples),
): Generator<void, Narration> {
  const narrator = new Narrator(setting, narration);
  for (const event of events.slice(narration.ends.length)) {
    narrator.tell(event);
    narration.ends.push(narration.messages.length);
    yield;
  }
  return narration;
}
