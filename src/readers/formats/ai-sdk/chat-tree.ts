/**
 * The entries of the chat store: a tree of messages, in which edits and regenerations are branches.
 *
 * @module
 */

import { asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { createdAtMs, createdAtOf } from "../../../core/ui-message/created-at.ts";
import type { StoredLabels } from "../../labels/stored-labels.ts";
import type { StoredMessage } from "../../message.ts";
import type { Abridger } from "../abridger.ts";
import type { Outcome, StoredValue } from "../format-reader.ts";
import type { Sample } from "../format.ts";
import { marked } from "../history-order.ts";
import { parseJson } from "../values.ts";
import { ChatNode } from "./chat-node.ts";
import { timeNsIn } from "./moved-figures.ts";
import { OpenRun } from "./open-run.ts";
import { sourceOf } from "./run.ts";

const nodeBytes = 128;
const returningCopies = new WeakMap<StoredMessage, StoredMessage>();

/** True for the entries that name a place in the tree. */
export function isTreeEntry({ key, metadata }: Pick<Sample, "key" | "metadata">): boolean {
  if (key !== "message" && key !== "start" && key !== "branch") return false;
  const { node, claim } = metadata;
  // An application may name the nodes of its graph in the same field.
  return node !== undefined && (claim !== undefined || /^[\da-f]{16}$/.test(node));
}

export class ChatTree {
  /** True while each entry is about the newest node, or adds one below it or below its question. */
  isLinear = true;
  /** Parents first. */
  readonly #nodes = new Map<string, ChatNode>();
  readonly #labels: StoredLabels;
  readonly #abridger: Abridger | undefined;
  #newest: ChatNode | undefined;
  /** The end of the current branch. */
  #end: ChatNode | undefined;
  #run: OpenRun | undefined;
  /** The last entry, if it is a question with a time in its metadata. That counts only if `save` has stored it, and no page. */
  #dated: { readonly node: ChatNode; readonly timeNs: bigint } | undefined;
  #nodeBytes = 0;

  constructor(labels: StoredLabels, abridger: Abridger | undefined) {
    this.#labels = labels;
    this.#abridger = abridger;
  }

  get isEmpty(): boolean {
    return this.#nodes.size === 0;
  }

  get keptBytes(): number {
    return this.#nodeBytes + (this.#run?.keptBytes ?? 0);
  }

  /** Takes the entries of `isTreeEntry`. Each ends the open run. */
  add(value: StoredValue): Outcome {
    const { key, metadata } = value;
    const [run, dated] = [this.#run, this.#dated];
    this.#run = this.#dated = undefined;
    if (key === "branch") {
      this.isLinear = false;
      this.#end = this.#nodes.get(metadata["node"] ?? "") ?? this.#end;
      return "read";
    }
    const json = parseJson(value.payload);
    const isNew = !this.#nodes.has(metadata["node"] ?? "");
    this.#end = this.#nodeOf(metadata, firstText(asObject(json)["copyOf"]));
    const node = this.#end.holder;
    if (!isJsonObject(json)) return "unreadable";
    const moved = asObject(json["moved"]);
    const timeNs = timeNsIn(json["timeMs"] ?? moved["timeMs"]) ?? value.timeNs;
    const source = { ...sourceOf(value), timeNs };
    if (key === "start") {
      const start = { node, source, messageId: firstText(json["messageId"]), labels: this.#labels.of(value) };
      this.#run = new OpenRun(start, this.#abridger);
      return "read";
    }
    // The metadata of a question comes from the page.
    const labels = this.#labels.of(value, json["role"] === "assistant" ? asObject(json["metadata"]) : {});
    const own = run?.start.node === node ? run : undefined;
    const startNs = own?.start.source.timeNs ?? timeNsIn(moved["startMs"]);
    const start = startNs === undefined ? undefined : { timeNs: startNs, batches: own?.batches ?? [] };
    this.#nodeBytes -= node.keptBytes;
    node.addVersion(json, { source, labels, start }, this.#abridger);
    this.#nodeBytes += node.keptBytes;
    if (!isNew || "run" in json || "isSaved" in json) return "read";
    dated?.node.date(dated.timeNs);
    this.#dateByMetadata(node, json, "claim" in metadata && !("moved" in json));
    return "read";
  }

  /** `save` of 0.7.0 did not mark its messages. But a page's question never ends a write: its `start` follows. */
  #dateByMetadata(node: ChatNode, json: JsonObject, endsWrite: boolean): void {
    const timeNs = timeNsIn(createdAtMs(createdAtOf(json)));
    if (timeNs === undefined) return;
    if (endsWrite || json["role"] !== "user") node.date(timeNs);
    else this.#dated = { node, timeNs };
  }

  /** Only the batches of the open run count. */
  addBatch(value: StoredValue): void {
    const run = this.#run;
    if (run !== undefined && value.metadata["producer"] === String(run.start.source.sequence))
      run.addBatch(value);
  }

  /** The erased entry may have been the run's answer, whose words must not come back from its batches. */
  addErased(): void {
    this.#run = this.#dated = undefined;
  }

  messages(): StoredMessage[] {
    const current = new Set<ChatNode>();
    for (let node = this.#end; node !== undefined; node = node.parent) current.add(node);
    // A message with several places stands at that of the current branch, or else at its first.
    const places = new Map([...current].map((node) => [node.holder, node]));
    const all: StoredMessage[] = [];
    let turn: ChatNode | undefined;
    for (const node of this.#nodes.values()) {
      const { question, holder } = node;
      if ((places.get(holder) ?? holder) !== node) continue;
      const returns = question !== node && question !== turn;
      turn = question;
      const dropped = current.has(node) ? undefined : "branch";
      const told = this.#run?.start.node === holder ? this.#run : holder;
      for (const [at, message] of told.messages().entries())
        all.push(marked(returns && at === 0 ? returning(message) : message, dropped));
    }
    return all;
  }

  /** A node whose parent is erased hangs below the node before it. */
  #nodeOf({ node: id = "", parent }: StoredValue["metadata"], copyOf = ""): ChatNode {
    const known = this.#nodes.get(id);
    const named = known ?? this.#nodes.get(parent ?? "");
    const isRetry = known === undefined && named !== undefined && named === this.#newest?.question;
    this.isLinear &&= copyOf === "" && (named === this.#newest || isRetry);
    if (known !== undefined) return known;
    const above = parent === undefined ? undefined : (this.#nodes.get(parent) ?? this.#newest);
    this.#newest = new ChatNode(above, this.#nodes.get(copyOf));
    this.#nodes.set(id, this.#newest);
    this.#nodeBytes += nodeBytes;
    return this.#newest;
  }
}

/** The same copy each time, because later stages keep what they know of a message by its identity. */
function returning(message: StoredMessage): StoredMessage {
  const copy = returningCopies.get(message) ?? { ...message, answersEarlierQuestion: true };
  returningCopies.set(message, copy);
  return copy;
}
