/**
 * A thread of LangGraph. Writes, pieces and checkpoints repeat a message many times; its id tells which one it is. The channel
 * `messages` of the root graph's newest checkpoint gives the order, and all other messages stand where they first appeared.
 *
 * @module
 */

import { idOf } from "../../../src/adapters/names.ts";
import { isJsonObject } from "../../../src/search/documents/payload.ts";
import type { Message } from "../message.ts";
import {
  dataPart,
  type Dropped,
  type FormatReader,
  type History,
  type Outcome,
  type StoredMessage,
  storedMessage,
  type StoredValue,
} from "./format-reader.ts";
import { contentKeyOf, interleaved, marked } from "./history-order.ts";
import { type ChannelItem, decoded, itemsIn, mainChannel, removeAllId } from "./langgraph-values.ts";
import { asList, asObject, firstText } from "./values.ts";

/** One message with all its edits. */
interface Slot {
  /** By content. */
  readonly versions: Map<string, Version>;
  latest?: Version;
  /** The channels of the root graph that have had it. */
  readonly channels: Set<string>;
}

interface Version {
  readonly slot: Slot;
  message: StoredMessage;
  /** The name that the message gives its author. */
  readonly name: string | undefined;
}

/** A checkpoint, or the writes that follow it. */
interface Place {
  readonly namespace: string;
  readonly checkpointId: string;
  readonly isWrite: boolean;
  /** Counts the messages as they are read. */
  readonly count: number;
}

interface Piece {
  readonly source: Pick<StoredValue, "sequence" | "timeNs">;
  /** Until a checkpoint names the piece. */
  items: readonly ChannelItem[];
  versions?: readonly Version[];
  /** How often it has each message without an id. */
  readonly repeats: Map<string, number>;
}

interface Checkpoint {
  readonly parent: string | undefined;
  /** The channels that it has a value of. An undefined piece is missing. */
  readonly values: Map<string, readonly (Piece | undefined)[]>;
}

interface Write {
  readonly channel: string;
  /** A string is the id of a message to remove. */
  readonly changes: readonly (Version | string)[];
}

const notices: ReadonlyMap<string, string> = new Map([
  ["__error__", "the run failed"],
  ["__interrupt__", "the run waits for input"],
]);
const piecesMax = 8;

export class LangGraphReader implements FormatReader {
  readonly #slots = new Map<string, Slot>();
  readonly #pieces = new Map<string, Piece>();
  /** The root graph's, by id. */
  readonly #checkpoints = new Map<string, Checkpoint>();
  /** The root graph's, by checkpoint, and then by task and index. */
  readonly #writes = new Map<string, Map<string, Write>>();
  /** The root graph's errors and interrupts, by checkpoint, and then by task. */
  readonly #notices = new Map<string, Map<string, StoredMessage>>();
  /** For a checkpoint of a subgraph, the checkpoints of the enclosing graphs as a text that sorts by time. */
  readonly #ancestors = new Map<string, string>();
  /** The first sighting of each message in each namespace. */
  readonly #places = new Map<Slot, Map<string, Place>>();
  #newestId = "";
  #channel: string | undefined;
  #count = 0;

  add(value: StoredValue): Outcome {
    const [kind = "", name = "", subject = ""] = value.key.split(":");
    if (kind === "id" && subject !== "") return "read";
    const isOwn =
      kind === "checkpoint"
        ? "id" in value.metadata
        : kind === "write"
          ? "call" in value.metadata
          : kind === "value" && subject !== "";
    if (!isOwn) return "foreign";
    const content = decoded(value);
    if (content === undefined) return "unreadable";
    const namespace = idOf(name) ?? name;
    if (kind === "checkpoint") return this.#addCheckpoint(namespace, content, value);
    if (kind === "write") this.#addWrite(namespace, idOf(subject) ?? subject, content, value);
    else this.#pieces.set(value.key, pieceOf(itemsIn(idOf(subject) ?? subject, content), value));
    return "read";
  }

  history(): History {
    const ancestry = this.#ancestry();
    const { current, lacksBeginning } = this.#state(ancestry);
    const [ancestors, oldest = ""] = [new Set(ancestry), ancestry.at(-1)];
    const firsts = new Map([...this.#places].map(([slot, places]) => [slot, this.#first(places)]));
    const byAge = [...firsts].sort(([, a], [, b]) => compare(a, b)).map(([slot]) => slot);
    const messages = interleaved(byAge, new Set(current.keys())).flatMap((slot) => {
      const [version, first] = [current.get(slot) ?? slot.latest, firsts.get(slot)];
      if (version === undefined) return [];
      if (first === undefined) return [version.message];
      const agent = version.name ?? subgraphOf(first.namespace);
      if (version.message.agent !== agent) version.message = { ...version.message, agent };
      const [rootId = ""] = first.order.split(" ", 1);
      const isOnBranch = rootId > oldest && rootId < this.#newestId && !ancestors.has(rootId);
      const wasInState = !lacksBeginning && slot.channels.has(this.#channel ?? "");
      const dropped: Dropped | undefined = isOnBranch ? "branch" : wasInState ? "removed" : undefined;
      return [marked(version.message, current.has(slot) ? undefined : dropped)];
    });
    return {
      messages: [...messages, ...(this.#notices.get(this.#newestId)?.values() ?? [])],
      lacksBeginning,
    };
  }

  #addCheckpoint(namespace: string, content: unknown, value: StoredValue): Outcome {
    const { checkpoint, metadata, values } = asObject(content);
    if (!isJsonObject(checkpoint)) return "unreadable";
    const { id = "", parent } = value.metadata;
    const channels = new Map<string, readonly (Piece | undefined)[]>();
    for (const [channel, small] of Object.entries(asObject(checkpoint["channel_values"]))) {
      const items = itemsIn(channel, small);
      if (items.length > 0 || Array.isArray(small)) channels.set(channel, [pieceOf(items, value)]);
    }
    for (const [channel, keys] of Object.entries(asObject(values)))
      channels.set(
        channel,
        asList(keys)
          .slice(0, piecesMax)
          .map((key) => this.#pieces.get(firstText(key) ?? "")),
      );
    for (const [channel, pieces] of channels)
      this.#readPieces(pieces, channel, { namespace, checkpointId: id, isWrite: false });
    if (namespace === "") {
      this.#checkpoints.set(id, { parent, values: channels });
      if (id > this.#newestId) this.#newestId = id;
    } else {
      const parents = Object.entries(asObject(asObject(metadata)["parents"])).sort(
        ([a], [b]) => a.length - b.length,
      );
      const names = [...parents.slice(1).map(([name]) => name), namespace];
      this.#ancestors.set(
        id,
        parents.map(([, parentId], at) => `${firstText(parentId) ?? ""} ${names[at]} `).join(""),
      );
    }
    return "read";
  }

  /** A piece always follows the same pieces, so it is read once. */
  #readPieces(pieces: readonly (Piece | undefined)[], channel: string, place: Omit<Place, "count">): void {
    for (const piece of pieces) {
      if (piece === undefined || piece.versions !== undefined) continue;
      piece.versions = piece.items.flatMap(({ id, message }) => {
        if (message === undefined) return [];
        const content = contentKeyOf(message);
        // Without ids, the second "yes" of a list is the second "yes" of every other list.
        const repeats = pieces.reduce((sum, each) => sum + (each?.repeats.get(content) ?? 0), 0);
        if (id === undefined) piece.repeats.set(content, (piece.repeats.get(content) ?? 0) + 1);
        const version = this.#versionOf(
          this.#slotOf(id ?? `${repeats} ${content}`),
          content,
          message,
          piece.source,
        );
        this.#see(version.slot, channel, place);
        return [version];
      });
      piece.items = [];
    }
  }

  #addWrite(namespace: string, checkpointId: string, content: unknown, value: StoredValue): void {
    const { channel = "", task = "", idx = "" } = value.metadata;
    const label = notices.get(channel);
    if (label !== undefined && namespace === "")
      mapIn(this.#notices, checkpointId).set(
        task,
        storedMessage({ role: "system", parts: [dataPart(label, content)] }, value),
      );
    const changes = itemsIn(channel, content).map(({ id, message }) => {
      if (message === undefined) return id ?? "";
      // The reducer gives such a message an id, so it counts only until a checkpoint has the result.
      if (id === undefined) return this.#versionOf(newSlot(), "", message, value);
      const version = this.#versionOf(this.#slotOf(id), contentKeyOf(message), message, value);
      this.#see(version.slot, channel, { namespace, checkpointId, isWrite: true });
      return version;
    });
    if (namespace !== "" || changes.length === 0) return;
    const writes = mapIn(this.#writes, checkpointId);
    if (!writes.has(`${task} ${idx}`)) writes.set(`${task} ${idx}`, { channel, changes });
    if (this.#channel === undefined || channel === mainChannel) this.#channel = channel;
  }

  #slotOf(id: string): Slot {
    const slot = this.#slots.get(id) ?? newSlot();
    this.#slots.set(id, slot);
    return slot;
  }

  #versionOf(slot: Slot, content: string, message: Message, source: Piece["source"]): Version {
    slot.latest = slot.versions.get(content) ?? {
      slot,
      message: storedMessage(message, source),
      name: message.agent,
    };
    slot.versions.set(content, slot.latest);
    return slot.latest;
  }

  #see(slot: Slot, channel: string, place: Omit<Place, "count">): void {
    const places = mapIn(this.#places, slot);
    const known = places.get(place.namespace);
    this.#count += 1;
    if (known === undefined || place.checkpointId < known.checkpointId)
      places.set(place.namespace, { ...place, count: this.#count });
    if (place.namespace !== "") return;
    slot.channels.add(channel);
    if (this.#channel === undefined || channel === mainChannel) this.#channel = channel;
  }

  /** Entries of a subgraph may be stored before the checkpoint that began it, so ids decide what was first. */
  #first(places: ReadonlyMap<string, Place>): Ordered {
    return [...places.values()]
      .map((place): Ordered => {
        const ancestors = this.#ancestors.get(place.checkpointId) ?? "";
        return { ...place, order: `${ancestors}${place.checkpointId}${place.isWrite ? " ~" : ""}` };
      })
      .reduce((first, place) => (compare(place, first) < 0 ? place : first));
  }

  /** Returns the ids from the root graph's newest checkpoint back to the oldest ancestor that was added. */
  #ancestry(): string[] {
    const ids = new Set<string>();
    let id: string | undefined = this.#newestId;
    for (
      ;
      id !== undefined && this.#checkpoints.has(id) && !ids.has(id);
      id = this.#checkpoints.get(id)?.parent
    )
      ids.add(id);
    return [...ids];
  }

  /** Applies the writes since the last stored value: those of the newest checkpoint, or for a `DeltaChannel` those of many. */
  #state(ancestry: readonly string[]): { current: Map<Slot, Version>; lacksBeginning: boolean } {
    const channel = this.#channel ?? mainChannel;
    const stored = ancestry.findIndex((id) => this.#checkpoints.get(id)?.values.has(channel));
    const replayed = (stored === -1 ? ancestry : ancestry.slice(0, stored + 1)).toReversed();
    const base = this.#checkpoints.get(replayed[0] ?? "");
    const pieces = base?.values.get(channel) ?? [];
    const current = new Map(
      pieces.flatMap((piece) => piece?.versions ?? []).map((version) => [version.slot, version]),
    );
    for (const id of replayed)
      for (const write of this.#writes.get(id)?.values() ?? [])
        for (const change of write.channel === channel ? write.changes : []) {
          if (change === removeAllId) current.clear();
          else if (typeof change === "string") current.delete(this.#slotOf(change));
          else current.set(change.slot, change);
        }
    const lacksValue =
      stored === -1 && this.#channel !== undefined && (base === undefined || base.parent !== undefined);
    return { current, lacksBeginning: lacksValue || pieces.includes(undefined) };
  }
}

interface Ordered extends Place {
  readonly order: string;
}

function compare(a: Ordered, b: Ordered): number {
  return Number(a.order > b.order) - Number(a.order < b.order) || a.count - b.count;
}

function newSlot(): Slot {
  return { versions: new Map(), channels: new Set() };
}

function pieceOf(items: readonly ChannelItem[], { sequence, timeNs }: StoredValue): Piece {
  return { source: { sequence, timeNs }, items, repeats: new Map() };
}

function mapIn<Key, Value>(maps: Map<Key, Map<string, Value>>, key: Key): Map<string, Value> {
  const map = maps.get(key) ?? new Map<string, Value>();
  maps.set(key, map);
  return map;
}

/** A namespace is `node:task|node:task`, with a number for a node's second call of a subgraph. */
function subgraphOf(namespace: string): string | undefined {
  const nodes = namespace.split("|").map((step) => step.split(":", 1)[0] ?? "");
  return firstText(nodes.filter((node) => !/^\d*$/.test(node)).join(" › "));
}
