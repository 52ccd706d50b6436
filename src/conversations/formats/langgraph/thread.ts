/**
 * Collects the entries of a thread as steps. Entries come in no reliable order, so nothing is interpreted here.
 *
 * @module
 */

import { piecesMax } from "../../../adapters/langgraph/pieces.ts";
import { idOf } from "../../../adapters/names.ts";
import { asList, asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { jsonOf, type Source } from "../../message.ts";
import { type Abridger, withAbridgedTexts } from "../abridger.ts";
import type { StoredValue } from "../format-reader.ts";
import { idText, userIn } from "../message-of.ts";
import { timeNsOf } from "../values.ts";
import { ChatChannel } from "./chat-channel.ts";
import { type List, Lists } from "./lists.ts";
import { unpackedId } from "./msgpack.ts";
import { type Content, signals, type Step, type Value } from "./steps.ts";
import { decoded, isBookkeeping, typeOf, unwrapped } from "./values.ts";

const bytesPerEntry = 128;
const rawBytesMax = 4 * 2 ** 20;
const userChannels: ReadonlySet<string> = new Set(["user_id", "userId", "user"]);
const signalChannels: ReadonlySet<string> = new Set(Object.values(signals));

/** Each method that adds an entry returns false if it cannot be decoded. */
export class Thread {
  readonly lists: Lists;
  readonly chat = new ChatChannel();
  readonly users = new Set<string | undefined>();
  /** The names of the root graph's nodes. */
  readonly nodes = new Set<string>();
  readonly #steps = new Map<string, Step>();
  readonly #pieces = new Map<string, Content>();
  /** By their last piece, which always follows the same pieces. */
  readonly #values = new Map<Content, Value>();
  /** The pieces that no checkpoint names, each with its place among the steps. */
  readonly #loose = new Map<Content, Pick<Step, "id" | "namespace">>();
  readonly #written = new Set<string>();
  readonly #names = new Map<string, string>();
  #newestId = "";
  #ownBytes = 0;
  #rawBytes = 0;
  readonly #abridger: Abridger | undefined;

  constructor(abridger?: Abridger) {
    this.#abridger = abridger;
    this.lists = new Lists(abridger);
  }

  get keptBytes(): number {
    return this.lists.keptBytes + this.#ownBytes + this.#rawBytes;
  }

  steps(): Step[] {
    const loose = Array.from(this.#loose, ([piece, place]) => ({
      ...place,
      writes: [{ ...piece, task: "", path: "", call: "" }],
      tasks: new Set<string>(),
    }));
    return [...this.#steps.values(), ...loose];
  }

  addPiece(name: string, channelName: string, value: StoredValue): boolean {
    const [namespace, channel] = [this.#decodedName(name), this.#decodedName(channelName)];
    // A UUID is no JSON, so it is never among the small values of a checkpoint.
    if (userChannels.has(channel) && typeOf(value) === "msgpack")
      this.users.add(idText(unpackedId(value.payload)));
    if (!this.#needs(namespace, channel)) return true;
    const piece = this.#storedContent(namespace, channel, value);
    if (piece === undefined) return false;
    this.#pieces.set(value.key, piece);
    this.#loose.set(piece, { id: `${this.#newestId}+`, namespace });
    this.#ownBytes += bytesPerEntry;
    return true;
  }

  addWrite(name: string, checkpointName: string, value: StoredValue): boolean {
    const { channel = "", task = "", idx = "", path = "", call = "" } = value.metadata;
    const step = this.#step(this.#decodedName(name), this.#decodedName(checkpointName));
    step.tasks.add(task);
    if (signalChannels.has(channel)) {
      const whole = decoded(value);
      if (whole === undefined) return false;
      // The answer to an interrupt is compared with the texts of messages.
      const abridger = channel === signals.error ? undefined : this.#abridger;
      const signal = abridger === undefined ? whole : withAbridgedTexts(whole, abridger);
      step.writes.push({ channel, source: sourceOf(value), list: undefined, task, path, call, signal });
      this.#ownBytes += bytesPerEntry + (abridger === undefined ? value.payload : jsonOf(signal)).length;
      return true;
    }
    if (!this.#needs(step.namespace, channel)) return true;
    // Of two writes in one place, checkpointers keep the first. The next checkpoint has the messages of the second.
    const place = `${step.id} ${task} ${idx}`;
    if (this.#written.has(place)) return true;
    const content = this.#storedContent(step.namespace, channel, value);
    if (content === undefined) return false;
    this.#written.add(place);
    const { source, list, raw } = content;
    step.writes.push({ channel, source, list, raw, task, path, call });
    this.#ownBytes += bytesPerEntry;
    return true;
  }

  addCheckpoint(name: string, value: StoredValue): boolean {
    const stored = asObject(decoded(value));
    const { checkpoint } = stored;
    if (!isJsonObject(checkpoint)) return false;
    const metadata = asObject(stored["metadata"]);
    const small = asObject(checkpoint["channel_values"]);
    this.users.add(userIn(metadata, small) ?? idText(metadata["langgraph_auth_user_id"]));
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
      timeNs: timeNsOf(checkpoint["ts"]) ?? value.timeNs,
      storedAtNs: value.timeNs,
      values,
    };
    this.#ownBytes += bytesPerEntry * values.length + (resumption?.length ?? 0);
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
      const content = this.#content(namespace, channel, value, source);
      if ((content.list ?? content.raw) !== undefined || Array.isArray(unwrapped(value)))
        values.push({ channel, list: content.list, pieces: [content], lacksPieces: false });
    }
    for (const channel in large)
      if (this.#needs(namespace, channel))
        values.push(this.#joined(channel, asList(large[channel]).slice(0, piecesMax)));
    return values;
  }

  #joined(channel: string, keys: readonly unknown[]): Value {
    let value: Value = { channel, list: undefined, pieces: [], lacksPieces: false };
    for (const key of keys) {
      const piece = this.#pieces.get(firstText(key) ?? "");
      if (piece === undefined) {
        value = { ...value, lacksPieces: true };
        continue;
      }
      const known = this.#values.get(piece);
      if (known !== undefined) {
        value = known;
        continue;
      }
      value = {
        channel,
        lacksPieces: value.lacksPieces,
        list: this.lists.joined(value.list, piece.list),
        pieces: [...value.pieces, piece],
      };
      this.#values.set(piece, value);
      this.#loose.delete(piece);
    }
    return value;
  }

  #storedContent(namespace: string, channel: string, value: StoredValue): Content | undefined {
    const source = sourceOf(value);
    const list = typeOf(value) === "json" ? this.lists.ofJson(channel, value.payload) : undefined;
    if (list !== undefined) return this.#listContent(namespace, channel, list, source);
    const content = decoded(value);
    return content === undefined ? undefined : this.#content(namespace, channel, content, source);
  }

  #content(namespace: string, channel: string, value: unknown, source: Source): Content {
    const list = this.lists.ofValue(channel, value);
    if (list !== undefined) return this.#listContent(namespace, channel, list, source);
    const isKept =
      namespace === "" && !this.chat.isFound && this.#rawBytes < rawBytesMax && unwrapped(value) !== null;
    const raw = isKept ? jsonOf(value) : undefined;
    this.#rawBytes += raw?.length ?? 0;
    return { channel, source, list, raw };
  }

  #listContent(namespace: string, channel: string, list: List, source: Source): Content {
    if (namespace === "") this.chat.see(channel, list);
    return { channel, source, list };
  }

  #step(namespace: string, id: string): Step {
    const key = namespace === "" ? id : `|${id}`;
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

function sourceOf({ sequence, alsoIn, timeNs }: StoredValue): Source {
  return { sequence, alsoIn, timeNs };
}
