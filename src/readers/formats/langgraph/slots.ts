/**
 * The distinct messages of a thread, each with all its wordings.
 *
 * @module
 */

import type { Message, Source } from "../../message.ts";
import { contentKeyOf } from "../history-order.ts";
import type { Item } from "./items.ts";
import type { Event } from "./timeline.ts";

/** The first appearance of a message in one wording. */
export interface Wording extends Item {
  readonly message: Message;
  readonly event: Event;
  readonly channel: string;
  readonly source: Source;
  /** True if it stood among other messages. */
  readonly isInList?: boolean;
}

export interface Slot {
  id: string | undefined;
  readonly first: Wording;
  latest: Wording;
  /** By content, once there are several. */
  wordings?: Map<string, Wording>;
  /** The place in the conversation. */
  rank: number;
  /** Set if the message that follows it was stored first. */
  answeredAt?: Event;
  /** True if the root graph's chat has had it. */
  isInChat?: boolean;
  /** True if it was saved as history, so that its absence from the last state is a removal. */
  isSaved?: boolean;
  /** True if a checkpoint of the current branch has it. */
  isOnCurrentBranch?: boolean;
}

export class Slots {
  readonly all: Slot[] = [];
  countWithoutId = 0;
  readonly #byId = new Map<string, Slot>();
  /** The newest of each content, among the first `#indexed` slots. Most threads never need it. */
  readonly #byContent = new Map<string, Slot>();
  #indexed = 0;

  add(wording: Wording): Slot {
    const slot: Slot = { id: wording.id, first: wording, latest: wording, rank: this.all.length };
    this.all.push(slot);
    if (slot.id === undefined) this.countWithoutId += 1;
    else this.#byId.set(slot.id, slot);
    return slot;
  }

  /** Returns the message that a wording repeats or rewrites. A summary, or a message on another branch, may only reuse an id. */
  withIdOf({ id, message, event }: Wording): Slot | undefined {
    const slot = id === undefined ? undefined : this.#byId.get(id);
    if (slot === undefined || knownWording(slot, message) !== undefined) return slot;
    const { branch } = slot.first.event;
    const isAbandoned = branch !== undefined && branch !== event.branch && slot.isOnCurrentBranch !== true;
    return isAbandoned || message.role === "summary" || message.role !== slot.first.message.role
      ? undefined
      : slot;
  }

  withContentOf({ message }: Wording): Slot | undefined {
    for (const slot of this.all.slice(this.#indexed))
      this.#byContent.set(contentKeyOf(slot.first.message), slot);
    this.#indexed = this.all.length;
    return this.#byContent.get(contentKeyOf(message));
  }

  /** Notes a further appearance of a message, which may give it its id. Returns the first appearance of that wording. */
  see(slot: Slot, wording: Wording): Wording {
    if (slot.id === undefined && wording.id !== undefined) {
      slot.id = wording.id;
      this.countWithoutId -= 1;
      this.#byId.set(slot.id, slot);
    }
    const known = knownWording(slot, wording.message);
    if (known !== undefined) return known;
    slot.wordings ??= new Map([[contentKeyOf(slot.first.message), slot.first]]);
    slot.wordings.set(contentKeyOf(wording.message), wording);
    slot.latest = wording;
    return wording;
  }
}

function knownWording({ first, wordings }: Slot, message: Message): Wording | undefined {
  const isFirst = first.message === message || contentKeyOf(first.message) === contentKeyOf(message);
  return isFirst ? first : wordings?.get(contentKeyOf(message));
}
