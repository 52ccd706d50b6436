/**
 * Collects the entries of a thread as steps. Entries come in no reliable order, so nothing is interpreted here.
 *
 * @module
 */

import { piecesMax } from "../../../adapters/langgraph/pieces.ts";
import { idOf } from "../../../adapters/names.ts";
import { asList, asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { StoredLabels } from "../../labels/stored-labels.ts";
import { jsonOf, type Source } from "../../message.ts";
import { type Abridger, withAbridgedTexts } from "../abridger.ts";
import { EntryUsers } from "../entry-users.ts";
import type { StoredValue } from "../format-reader.ts";
import { idText, userIn } from "../message-of.ts";
import { timeNsOf } from "../values.ts";
import { ChatChannel } from "./chat-channel.ts";
import { Contents, sourceOf } from "./contents.ts";
import { type List, Lists } from "./lists.ts";
import { unpackedId } from "./msgpack.ts";
import { Pieces, type Place } from "./pieces.ts";
import type { StepRecord } from "./pruned-steps.ts";
import { parseStepRecord } from "./step-record.ts";
import { signals, type Step, type Value } from "./steps.ts";
import { decoded, functional, isBookkeeping, isJsonList, typeOf, unwrapped } from "./values.ts";

const bytesPerEntry = 128;
/** Its list has `Send`s, which no list of messages begins with. */
const sendsChannel = "__pregel_tasks";
const userChannels: ReadonlySet<string> = new Set(["user_id", "userId", "user"]);
const signalChannels: ReadonlySet<string> = new Set(Object.values(signals));

/** Each method that adds an entry returns false if it cannot be decoded. */
export class Thread {
  readonly lists: Lists;
  readonly chat = new ChatChannel();
  readonly users = new EntryUsers();
  /** The names of the root graph's nodes. */
  readonly nodes = new Set<string>();
  /** Of several, the longest one has the steps of all others. */
  stepRecord: StepRecord | undefined;
  readonly #steps = new Map<string, Step>();
  readonly #pieces: Pieces;
  readonly #contents: Contents;
  /** By their channel and their last piece, which always follows the same pieces. */
  readonly #values = new Map<string, Value>();
  /** The index of each write in its step, by its checkpoint, its task and its index there. */
  readonly #written = new Map<string, number>();
  readonly #names = new Map<string, string>();
  readonly #labels = new StoredLabels();
  #newestId = "";
  #ownBytes = 0;
  readonly #abridger: Abridger | undefined;

  constructor(abridger?: Abridger) {
    this.#abridger = abridger;
    this.lists = new Lists(abridger);
    this.#pieces = new Pieces(this.lists);
    this.#contents = new Contents(this.lists, this.#pieces, this.chat);
  }

  get keptBytes(): number {
    return this.lists.keptBytes + this.#ownBytes + this.#contents.keptBytes + this.#labels.keptBytes;
  }

  steps(): Step[] {
    return [...this.#steps.values(), ...this.#pieces.looseSteps()];
  }

  addPiece(name: string, channelName: string, value: StoredValue): boolean {
    const [namespace, channel] = [this.#decodedName(name), this.#decodedName(channelName)];
    // A UUID is no JSON, so it is never among the small values of a checkpoint.
    if (userChannels.has(channel) && typeOf(value) === "msgpack")
      this.users.add(idText(unpackedId(value.payload)), value);
    const isNeeded = this.#needs(namespace, channel);
    const isList = isJsonList(value);
    const mayBeBorrowed = isList && channel !== sendsChannel;
    if (!isNeeded && !mayBeBorrowed) return true;
    const place = { namespace, channel };
    const content = this.#contents.ofPiece(place, value);
    if (content === undefined) return !isNeeded;
    this.#see(place, content.list);
    const piece = { content, listBytes: isList ? value.payload.length : undefined };
    this.#pieces.add(value.key, piece, isNeeded ? { id: `${this.#newestId}+`, namespace } : undefined);
    this.#ownBytes += bytesPerEntry;
    return true;
  }

  addWrite(name: string, checkpointName: string, value: StoredValue): boolean {
    const { channel = "", task = "", idx = "", path = "", call = "" } = value.metadata;
    const step = this.#step(this.#decodedName(name), this.#decodedName(checkpointName));
    step.tasks.add(task);
    const place = { channel, task, path, call, isMoved: "moved" in value.metadata };
    if (signalChannels.has(channel)) {
      const whole = decoded(value);
      if (whole === undefined) return false;
      // The answer to an interrupt is compared with the texts of messages.
      const abridger = channel === signals.error ? undefined : this.#abridger;
      const signal = abridger === undefined ? whole : withAbridgedTexts(whole, abridger);
      step.writes.push({ ...place, source: sourceOf(value), list: undefined, signal });
      this.#ownBytes += bytesPerEntry + (abridger === undefined ? value.payload : jsonOf(signal)).length;
      return true;
    }
    if (!this.#needs(step.namespace, channel)) return true;
    // Of two writes in one place, checkpointers keep the first. The next checkpoint has the messages of the second.
    const slot = `${stepKeyOf(step.namespace, step.id)} ${task} ${idx}`;
    const index = this.#written.get(slot) ?? step.writes.length;
    const first = step.writes[index];
    // A saver repeats a write whose pieces were erased meanwhile.
    if (first !== undefined && first.shared?.lacksPieces !== true) return true;
    const content = this.#contents.ofWrite(step, channel, value);
    if (content === undefined) return false;
    const { source, list, raw, shared } = content;
    if (first !== undefined && shared?.lacksPieces === true) return true;
    this.#see({ namespace: step.namespace, channel }, list);
    this.#written.set(slot, index);
    step.writes[index] = { ...place, source, list, raw, shared };
    this.#ownBytes += bytesPerEntry;
    return true;
  }

  addCheckpoint(name: string, value: StoredValue): boolean {
    const stored = asObject(decoded(value));
    const { checkpoint } = stored;
    if (!isJsonObject(checkpoint)) return false;
    const metadata = asObject(stored["metadata"]);
    const small = asObject(checkpoint["channel_values"]);
    this.users.add(userIn(metadata, small) ?? idText(metadata["langgraph_auth_user_id"]), value);
    // A key has only the beginning of a long namespace.
    const namespace = name.includes("~")
      ? (firstText(stored["checkpoint_ns"]) ?? name)
      : this.#decodedName(name);
    const seen = asObject(checkpoint["versions_seen"]);
    if (namespace === "") for (const node in seen) this.nodes.add(node);
    const { id = "", parent } = value.metadata;
    const callers =
      namespace === ""
        ? []
        : Object.entries(asObject(metadata["parents"])).toSorted(([a], [b]) => b.length - a.length);
    const [caller] = callers;
    const values = this.#valuesOf(namespace, small, asObject(stored["values"]), sourceOf(value));
    const resumption = signals.interrupt in seen ? JSON.stringify(seen[signals.interrupt]) : undefined;
    this.#step(namespace, id).checkpoint = {
      parent: parent ? this.#step(namespace, parent) : undefined,
      caller: caller && this.#step(caller[0], firstText(caller[1]) ?? ""),
      depth: callers.length,
      cause: firstText(metadata["source"]),
      number: typeof metadata["step"] === "number" ? metadata["step"] : Number.NaN,
      resumption,
      labels: namespace === "" ? this.#labels.of(value, runMetadataIn(metadata)) : undefined,
      timeNs: timeNsOf(checkpoint["ts"]) ?? value.timeNs,
      storedAtNs: sourceOf(value).timeNs,
      values,
    };
    this.#ownBytes += bytesPerEntry * values.length + (resumption?.length ?? 0);
    return true;
  }

  addStepRecord(value: StoredValue): boolean {
    const recorded = parseStepRecord(value.payload);
    if (recorded === undefined) return false;
    if (recorded.steps.length >= (this.stepRecord?.steps.length ?? 0))
      this.stepRecord = { ...recorded, source: sourceOf(value), isMoved: "moved" in value.metadata };
    this.#ownBytes += value.payload.length;
    return true;
  }

  #needs(namespace: string, channel: string): boolean {
    return !isBookkeeping(namespace, channel) && this.chat.needs(channel);
  }

  #valuesOf(namespace: string, small: JsonObject, large: JsonObject, source: Source): Value[] {
    const values: Value[] = [];
    for (const channel in small) {
      if (!this.#needs(namespace, channel)) continue;
      const value = small[channel];
      const content = this.#contents.ofValue({ namespace, channel }, value, source);
      this.#see({ namespace, channel }, content.list);
      if ((content.list ?? content.raw) !== undefined || Array.isArray(unwrapped(value)))
        values.push({ channel, list: content.list, pieces: [content], lacksPieces: false });
    }
    for (const channel in large) {
      const keys = asList(large[channel])
        .slice(0, piecesMax)
        .map((key) => firstText(key) ?? "");
      for (const key of keys) this.#pieces.nameInCheckpoint(key);
      if (this.#needs(namespace, channel)) values.push(this.#largeValue({ namespace, channel }, keys));
    }
    return values;
  }

  #largeValue(place: Place, keys: readonly string[]): Value {
    const { namespace, channel } = place;
    const lastKey = keys.at(-1) ?? "";
    const name = `${namespace === ""} ${channel} ${lastKey}`;
    const known = this.#values.get(name);
    if (known !== undefined) return known;
    const hasLastPiece = this.#pieces.get(lastKey) !== undefined;
    // The last key of an input may be that of a shared value, without which the others mean nothing.
    const value = this.#pieces.valueOf(
      place,
      channel === functional.input && !hasLastPiece ? [lastKey] : keys,
    );
    if (hasLastPiece) this.#values.set(name, value);
    this.#see(place, value.list);
    return value;
  }

  #see({ namespace, channel }: Place, list: List | undefined): void {
    if (namespace === "" && list !== undefined && this.#needs(namespace, channel))
      this.chat.see(channel, list);
  }

  #step(namespace: string, id: string): Step {
    const key = stepKeyOf(namespace, id);
    const known = this.#steps.get(key);
    if (known !== undefined) return known;
    const step: Step = { id, namespace, writes: [], tasks: new Set() };
    this.#steps.set(key, step);
    this.#ownBytes += bytesPerEntry + id.length + namespace.length;
    if (id > this.#newestId) this.#newestId = id;
    return step;
  }

  #decodedName(name: string): string {
    if (!name.includes("%")) return name;
    const id = this.#names.get(name) ?? idOf(name) ?? name;
    this.#names.set(name, id);
    return id;
  }
}

function runMetadataIn({ source: _source, step: _step, ...ofRun }: JsonObject): JsonObject {
  return ofRun;
}

function stepKeyOf(namespace: string, id: string): string {
  return namespace === "" ? id : `|${id}`;
}
