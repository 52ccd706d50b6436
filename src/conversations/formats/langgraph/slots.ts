/**
 * The distinct messages of a LangGraph thread, and where each of them first appeared.
 *
 * @module
 */

import { type Message, type Source, type StoredMessage, storedMessage } from "../../message.ts";
import { asObject, firstText } from "../../../core/json-values.ts";

/** One message with all its edits. */
export interface Slot {
  /** By content. */
  readonly versions: Map<string, Version>;
  latest?: Version;
  /** The first sighting in each namespace. */
  readonly sightings: Map<string, Sighting>;
  /** The channels of the root graph that have had it. */
  readonly channels: Set<string>;
}

export interface Version {
  readonly slot: Slot;
  message: StoredMessage;
  /** The name that the message gives its author. */
  readonly name: string | undefined;
}

/** A checkpoint, or the writes that follow it. */
export interface Place {
  readonly namespace: string;
  readonly checkpointId: string;
  readonly isWrite: boolean;
}

interface Sighting extends Place {
  /** Orders the messages of one place. */
  readonly count: number;
}

export interface Origin {
  /** The root graph's checkpoint at which, or after which, the message appeared. */
  readonly rootCheckpointId: string;
  readonly subgraph: string | undefined;
}

/** Bounds the comparison of two places. A level of subgraphs adds about a hundred characters. */
const orderLengthMax = 2048;

export class Slots {
  readonly #byId = new Map<string, Slot>();
  /** For a checkpoint of a subgraph, the beginning of its `order`. */
  readonly #enclosing = new Map<string, string>();
  #count = 0;

  /** Returns a slot of its own for a message without an id. */
  slotOf(id: string | undefined): Slot {
    const known = id === undefined ? undefined : this.#byId.get(id);
    const slot = known ?? { versions: new Map(), sightings: new Map(), channels: new Set() };
    if (id !== undefined) this.#byId.set(id, slot);
    return slot;
  }

  /** Gives a new id to the slot of a message that was written without one. Returns false if the id is known. */
  adopt(id: string, slot: Slot): boolean {
    if (this.#byId.has(id)) return false;
    this.#byId.set(id, slot);
    return true;
  }

  /** `parents` is that member of the checkpoint's metadata: the checkpoint of each enclosing graph, by namespace. */
  addSubgraphCheckpoint({ namespace, checkpointId }: Place, parents: unknown): void {
    const outer = Object.entries(asObject(parents)).toSorted(([a], [b]) => a.length - b.length);
    const steps = outer.map(([, id], at) => `${firstText(id) ?? ""} ${outer[at + 1]?.[0] ?? namespace} `);
    this.#enclosing.set(checkpointId, steps.join("").slice(0, orderLengthMax));
  }

  see({ sightings, channels }: Slot, channel: string, place: Place): void {
    const known = sightings.get(place.namespace);
    this.#count += 1;
    if (known === undefined || place.checkpointId < known.checkpointId)
      sightings.set(place.namespace, { ...place, count: this.#count });
    if (place.namespace === "") channels.add(channel);
  }

  /** Makes the wording that was stored last the latest of each slot, in whichever order they were read. */
  preferLastStored(): void {
    for (const slot of this.#byId.values())
      for (const version of slot.versions.values())
        if (version.message.sequence > (slot.latest?.message.sequence ?? 0n)) slot.latest = version;
  }

  /** Returns the slots that were seen, oldest first. A subgraph may store entries before its parent does, so ids decide. */
  origins(): Map<Slot, Origin> {
    const sightings = [...this.#byId.values()].flatMap((slot) =>
      Array.from(slot.sightings.values(), ({ namespace, checkpointId, isWrite, count }) => {
        // Sorts by time, and keeps the messages of one subgraph together.
        const order = `${this.#enclosing.get(checkpointId) ?? ""}${checkpointId}${isWrite ? " ~" : ""}`;
        return { slot, namespace, order, count };
      }),
    );
    sightings.sort((a, b) => Number(a.order > b.order) - Number(a.order < b.order) || a.count - b.count);
    const origins = new Map<Slot, Origin>();
    for (const { slot, namespace, order } of sightings)
      if (!origins.has(slot))
        origins.set(slot, {
          rootCheckpointId: order.split(" ", 1)[0] ?? "",
          subgraph: subgraphOf(namespace),
        });
    return origins;
  }
}

/** Returns the known version with this content, or adds it. */
export function versionOf(slot: Slot, content: string, message: Message, source: Source): Version {
  slot.latest = slot.versions.get(content) ?? {
    slot,
    message: storedMessage(message, source),
    name: message.agent,
  };
  slot.versions.set(content, slot.latest);
  return slot.latest;
}

/** Returns a version's message with its agent and its other wordings: the same object while these stay the same. */
export function shownMessage(version: Version, subgraph: string | undefined): StoredMessage {
  const { slot, name, message } = version;
  const agent = name ?? subgraph;
  if (message.agent !== agent) version.message = { ...message, agent };
  if ((message.earlier?.length ?? 0) === slot.versions.size - 1) return version.message;
  const earlier = [...slot.versions.values()].filter((other) => other !== version);
  version.message = { ...version.message, earlier: earlier.map((other) => other.message) };
  return version.message;
}

/** A namespace is `node:task|node:task`, with a number for a node's second call of a subgraph. */
function subgraphOf(namespace: string): string | undefined {
  const nodes = namespace.split("|").map((step) => step.split(":", 1)[0] ?? "");
  return firstText(nodes.filter((node) => !/^\d*$/.test(node)).join(" › "));
}
