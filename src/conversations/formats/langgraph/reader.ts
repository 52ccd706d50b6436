/**
 * A thread of LangGraph. Writes, pieces and checkpoints repeat a message many times; its id tells which one it is. The channel
 * `messages` of the root graph's newest checkpoint gives the order, and all other messages stand where they first appeared.
 *
 * @module
 */

import { piecesMax } from "../../../adapters/langgraph/pieces.ts";
import { idOf } from "../../../adapters/names.ts";
import { asList, asObject, firstText, isJsonObject } from "../../../core/json-values.ts";
import type { Source } from "../../message.ts";
import type { FormatReader, History, HistoryOptions, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat, Sample } from "../format.ts";
import { contentKeyOf, interleaved, marked } from "../history-order.ts";
import { disclosure } from "./disclosure.ts";
import { PieceDecoder } from "./piece-decoder.ts";
import { type Place, shownMessage, type Slot, Slots, type Version, versionOf } from "./slots.ts";
import { type ChannelItem, decoded, itemsIn, mainChannel, noticeIn, removeAllId } from "./values.ts";
import { userIn } from "../message-of.ts";
import { timeNsOf } from "../values.ts";
import { versionKinds } from "./store-words.ts";
import { langGraphEntry } from "./words.ts";
import { langGraphGuide } from "./sender-guide.ts";

interface Piece {
  readonly source: Source;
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
  /** True once a later value has taken over its writes. */
  isTakenOver?: boolean;
}

interface Write {
  readonly channel: string;
  /** A string is the id of a message to remove. */
  readonly changes: readonly (Version | string)[];
}

class LangGraphReader implements FormatReader {
  readonly #slots = new Slots();
  readonly #decoder = new PieceDecoder();
  readonly #pieces = new Map<string, Piece>();
  /** The root graph's, by id. */
  readonly #checkpoints = new Map<string, Checkpoint>();
  /** The root graph's, by checkpoint, and then by task and index. */
  readonly #writes = new Map<string, Map<string, Write>>();
  /** The interrupts of each task, and the latest one of each checkpoint. */
  readonly #asked = new Map<string, string[]>();
  /** The messages that were written without an id, by the checkpoint before them, until the next checkpoint is added. */
  readonly #unreduced = new Map<string, { slot: Slot; channel: string; place: Place }[]>();
  /** The checkpoints whose next one was added. */
  readonly #parents = new Set<string | undefined>();
  #newestId = "";
  /** The root graph's channel `messages`, or else its first channel with messages. */
  #channel: string | undefined;
  readonly #users = new Set<string | undefined>();

  add(value: StoredValue): Outcome {
    const [kind = "", name = "", subject = ""] = value.key.split(":");
    if (kind === "id" && subject !== "") return "read";
    if (kind === "value" && subject !== "") {
      const items = this.#decoder.itemsOf(idOf(subject) ?? subject, value);
      if (items !== undefined) this.#pieces.set(value.key, pieceOf(items, value));
      return items === undefined ? "unreadable" : "read";
    }
    if (!isCheckpointOrWrite(value)) return "foreign";
    const content = decoded(value);
    if (content === undefined) return "unreadable";
    const namespace = idOf(name) ?? name;
    if (kind === "checkpoint") return this.#addCheckpoint(namespace, content, value);
    this.#addWrite(namespace, idOf(subject) ?? subject, content, value);
    return "read";
  }

  history({ isExtract = false }: HistoryOptions = {}): History {
    if (isExtract) this.#readWithoutCheckpoints();
    const ancestry = this.#ancestry();
    const { current, lacksBeginning } = this.#state(ancestry);
    const [ancestors, oldest] = [new Set(ancestry), ancestry.at(-1) ?? ""];
    const origins = this.#slots.origins();
    /** The innermost subgraph that has each notice. The graphs around it repeat the notice. */
    const noticed = new Map<string, string | undefined>();
    // The state has results in the order of their calls. Around an interrupt, the order in time counts.
    const ordered = [...current.keys()].filter(
      (slot) => !this.#asked.has(origins.get(slot)?.rootCheckpointId ?? ""),
    );
    const messages = interleaved(origins.keys(), new Set(ordered)).flatMap((slot) => {
      const version = current.get(slot) ?? slot.latest;
      if (version === undefined) return [];
      const { rootCheckpointId: rootId = "", subgraph } = origins.get(slot) ?? {};
      if (version.message.parts[0]?.kind === "notice") {
        const key = `${rootId} ${contentKeyOf(version.message)}`;
        if (!noticed.has(key)) noticed.set(key, subgraph);
        if (noticed.get(key) !== subgraph) return [];
      }
      const isOnBranch = rootId > oldest && rootId < this.#newestId && !ancestors.has(rootId);
      const wasInState = !lacksBeginning && slot.channels.has(this.#channel ?? "");
      const dropped = isOnBranch ? "branch" : wasInState ? "removed" : undefined;
      return [marked(shownMessage(version, subgraph), current.has(slot) ? undefined : dropped)];
    });
    return { messages, users: this.#users, lacksBeginning };
  }

  /** An extract withholds checkpoints, because they have the application's config. */
  #readWithoutCheckpoints(): void {
    for (const [checkpointId, written] of this.#unreduced)
      for (const [at, { slot, channel, place }] of written.entries())
        if (this.#slots.adopt(`written ${checkpointId} ${at}`, slot)) this.#see(slot, channel, place);
    for (const [key, piece] of this.#pieces) {
      const [, name = "", subject = ""] = key.split(":");
      const place = { namespace: idOf(name) ?? name, checkpointId: "", isWrite: false };
      this.#readPieces([piece], idOf(subject) ?? subject, place, undefined);
    }
    this.#slots.preferLastStored();
  }

  #addCheckpoint(namespace: string, content: unknown, value: StoredValue): Outcome {
    const { checkpoint, metadata, values } = asObject(content);
    if (!isJsonObject(checkpoint)) return "unreadable";
    // In JavaScript a checkpoint's metadata has nothing of the config, so there only the state can name the user.
    const authenticated = firstText(asObject(metadata)["langgraph_auth_user_id"]);
    this.#users.add(userIn(metadata, checkpoint["channel_values"]) ?? authenticated);
    const { id = "", parent } = value.metadata;
    this.#parents.add(parent);
    this.#unreduced.delete(parent ?? "");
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
    const place = { namespace, checkpointId: id, isWrite: false };
    for (const [channel, pieces] of channels) {
      if (namespace === "") this.#takeOverWrites(parent, channel, pieces);
      this.#readPieces(pieces, channel, place, timeNsOf(checkpoint["ts"]));
    }
    if (namespace === "") {
      this.#checkpoints.set(id, { parent, values: channels });
      if (id > this.#newestId) this.#newestId = id;
    } else this.#slots.addSubgraphCheckpoint(place, asObject(metadata)["parents"]);
    return "read";
  }

  /** A `DeltaChannel` stores a value only now and then. Its messages that were written without an id keep their places. */
  #takeOverWrites(parent: string | undefined, channel: string, pieces: readonly (Piece | undefined)[]): void {
    const items = pieces.flatMap((piece) => piece?.items ?? []);
    if (items.length === 0 || this.#checkpoints.get(parent ?? "")?.values.has(channel)) return;
    const written: { content: string; slot: Slot; checkpointId: string }[] = [];
    for (
      let id = parent ?? "", older;
      (older = this.#checkpoints.get(id)) && !older.isTakenOver;
      id = older.parent ?? ""
    ) {
      older.isTakenOver = true;
      const changes = [...(this.#writes.get(id)?.values() ?? [])].flatMap((write) =>
        write.channel === channel ? write.changes : [],
      );
      for (const change of changes.toReversed())
        if (typeof change !== "string" && change.slot.sightings.size === 0)
          written.push({ content: contentKeyOf(change.message), slot: change.slot, checkpointId: id });
      if (older.values.has(channel)) break;
    }
    const byContent = Map.groupBy(written, ({ content }) => content);
    for (const { id, message } of items) {
      const equal = message && byContent.get(contentKeyOf(message));
      const oldest = equal?.at(-1);
      if (id === undefined || oldest === undefined || !this.#slots.adopt(id, oldest.slot)) continue;
      equal?.pop();
      this.#see(oldest.slot, channel, { namespace: "", checkpointId: oldest.checkpointId, isWrite: true });
    }
  }

  /** A piece always follows the same pieces, so it is read once. It may be stored long after the time of its checkpoint. */
  #readPieces(
    pieces: readonly (Piece | undefined)[],
    channel: string,
    place: Place,
    timeNs: bigint | undefined,
  ): void {
    for (const piece of pieces) {
      if (piece === undefined || piece.versions !== undefined) continue;
      piece.versions = piece.items.flatMap(({ id, message }) => {
        if (message === undefined) return [];
        const content = contentKeyOf(message);
        // Without ids, the second "yes" of a list is the second "yes" of every other list.
        const slotId =
          id ?? `${pieces.reduce((sum, each) => sum + (each?.repeats.get(content) ?? 0), 0)} ${content}`;
        if (id === undefined) piece.repeats.set(content, (piece.repeats.get(content) ?? 0) + 1);
        const version = versionOf(this.#slots.slotOf(slotId), content, message, {
          ...piece.source,
          timeNs: timeNs ?? piece.source.timeNs,
        });
        this.#see(version.slot, channel, place);
        return [version];
      });
      piece.items = [];
    }
  }

  #addWrite(namespace: string, checkpointId: string, content: unknown, value: StoredValue): void {
    const { channel = "", task = "", idx = "" } = value.metadata;
    const notice = noticeIn(value.metadata, checkpointId, content, this.#asked);
    if (notice !== undefined) {
      // Both the graph and its task write an answer.
      const key = contentKeyOf(notice);
      const { slot } = versionOf(this.#slots.slotOf(`${checkpointId} ${key}`), key, notice, value);
      this.#slots.see(slot, channel, { namespace, checkpointId, isWrite: true });
    }
    const changes = itemsIn(channel, content).map(({ id, message }) => {
      if (message === undefined) return id ?? "";
      const version = versionOf(this.#slots.slotOf(id), contentKeyOf(message), message, value);
      // The reducer gives a message its id, so one without counts only until a checkpoint has the result.
      const place = { namespace, checkpointId, isWrite: true };
      if (id !== undefined) this.#see(version.slot, channel, place);
      else if (!this.#parents.has(checkpointId)) {
        const written = this.#unreduced.get(checkpointId) ?? [];
        written.push({ slot: version.slot, channel, place });
        this.#unreduced.set(checkpointId, written);
      }
      return version;
    });
    if (namespace !== "" || changes.length === 0) return;
    const writes = this.#writes.get(checkpointId) ?? new Map<string, Write>();
    this.#writes.set(checkpointId, writes);
    if (!writes.has(`${task} ${idx}`)) writes.set(`${task} ${idx}`, { channel, changes });
    this.#noteChannel(channel);
  }

  #see(slot: Slot, channel: string, place: Place): void {
    this.#slots.see(slot, channel, place);
    if (place.namespace === "") this.#noteChannel(channel);
  }

  #noteChannel(channel: string): void {
    if (this.#channel === undefined || channel === mainChannel) this.#channel = channel;
  }

  /** Returns the ids from the root graph's newest checkpoint back to the oldest ancestor that was added. */
  #ancestry(): string[] {
    const ids = new Set<string>();
    let id: string | undefined = this.#newestId;
    while (id !== undefined && this.#checkpoints.has(id) && !ids.has(id)) {
      ids.add(id);
      id = this.#checkpoints.get(id)?.parent;
    }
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
          else if (typeof change === "string") current.delete(this.#slots.slotOf(change));
          else current.set(change.slot, change);
        }
    const lacksValue =
      stored === -1 && this.#channel !== undefined && (base === undefined || base.parent !== undefined);
    return { current, lacksBeginning: lacksValue || pieces.includes(undefined) };
  }
}

/** A thread is one context, with the namespaces of its subgraphs. */
export const langGraph: FrameworkFormat = {
  recognises: isCheckpointOrWrite,
  isShared: ({ metadata }) => versionKinds.has(metadata["kind"] ?? "") && "version" in metadata,
  Reader: LangGraphReader,
  wordsOf: langGraphEntry,
  senderGuide: langGraphGuide,
  disclosure,
};

function isCheckpointOrWrite({ key, metadata }: Sample): boolean {
  return (
    (key.startsWith("checkpoint:") && "id" in metadata) || (key.startsWith("write:") && "call" in metadata)
  );
}

function pieceOf(items: readonly ChannelItem[], { sequence, alsoIn, timeNs }: StoredValue): Piece {
  return { source: { sequence, alsoIn, timeNs }, items, repeats: new Map() };
}
