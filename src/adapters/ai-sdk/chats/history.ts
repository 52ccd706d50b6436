/**
 * The state of a chat after its entries: the tree of messages, and the run that is open.
 *
 * @module
 */

import { MessageFold } from "../../../core/ui-message/fold.ts";
import type { UiEvent } from "../../../core/ui-message/message.ts";
import type { StoredMessage } from "../../../core/ui-message/run.ts";
import { isObject } from "../../json.ts";
import { type ChatValue, keys, type Metadata, type Place, type Start } from "./layout.ts";
import { type ChatNode, ChatTree } from "./tree.ts";

/** A request whose answer is not stored yet. */
export interface OpenRun extends Place {
  /** The sequence of its `start` entry. */
  readonly start: bigint;
  /** Of its `start` entry. */
  readonly metadata: Metadata;
  /** The stored answer that it continues. */
  readonly continued: ChatNode | undefined;
  readonly fold: MessageFold;
  readonly events: UiEvent[];
  /** After this long without an entry the producer counts as dead, unless its last batch has announced a longer pause. */
  readonly silenceMs: number;
  pauseMs: number;
  /** The time of the producer's last entry. */
  aliveAtMs: number;
  /** The time of the first request to stop. */
  stopAtMs?: number;
}

/** A `message` entry. */
export interface Version {
  readonly sequence: bigint;
  readonly timeMs: number;
  readonly metadata: Metadata;
  readonly value: StoredMessage;
}

export class ChatHistory {
  readonly tree = new ChatTree();
  /** The entries from which the tree is built. */
  readonly versions: Version[] = [];
  run: OpenRun | undefined;
  /** The sequence that the next message, start or change of the branch follows. */
  base = 0n;
  /** The sequence of the last entry that changed the messages. */
  version = 0n;

  add(sequence: bigint, timeMs: number, { key, metadata, value }: ChatValue): void {
    const { node, parent } = metadata;
    const { tree, run } = this;
    if (key === keys.chunks && run !== undefined && metadata["producer"] === String(run.start)) {
      [run.aliveAtMs, run.pauseMs] = [timeMs, Number(metadata["silenceMs"]) || run.silenceMs];
      for (const event of Array.isArray(value) ? value.filter(isTyped) : []) {
        run.events.push(event);
        run.fold.add(event);
        this.version = sequence;
      }
    }
    if (key === keys.stop && run !== undefined && metadata["start"] === String(run.start))
      run.stopAtMs ??= timeMs;
    if (node === undefined || !(key === keys.message || key === keys.start || key === keys.branch)) return;
    this.#close(sequence);
    if (key === keys.branch) tree.head = tree.get(node)?.node ?? tree.head;
    else if (key === keys.start && isStart(value)) this.#open({ node, parent }, value, metadata, timeMs);
    else if (isMessage(value)) {
      tree.add({ node, parent }, value, "start" in metadata ? timeMs : undefined);
      this.versions.push({ sequence, timeMs, metadata, value });
    }
  }

  /** The erased entry may have been the run's answer, whose words must not come back from its events. */
  addErased(sequence: bigint): void {
    this.#close(sequence);
  }

  #close(sequence: bigint): void {
    this.run = undefined;
    this.base = this.version = sequence;
  }

  #open(place: Place, { silenceMs, messageId }: Start, metadata: Metadata, aliveAtMs: number): void {
    const continued = this.tree.get(place.node);
    const { node, parent } = continued ?? this.tree.placed(place);
    const fold = new MessageFold(continued?.message ?? messageId);
    this.run = {
      node,
      parent,
      start: this.base,
      metadata,
      continued,
      fold,
      events: [],
      silenceMs,
      pauseMs: silenceMs,
      aliveAtMs,
    };
    this.tree.head = continued === undefined ? parent : node;
  }
}

export function isTyped(value: unknown): value is UiEvent {
  return isObject(value) && typeof value["type"] === "string";
}

function isStart(value: unknown): value is Start {
  return isObject(value) && typeof value["silenceMs"] === "number" && typeof value["messageId"] === "string";
}

function isMessage(value: unknown): value is StoredMessage {
  if (!isObject(value)) return false;
  const { id, role, parts } = value;
  return typeof id === "string" && typeof role === "string" && Array.isArray(parts) && parts.every(isTyped);
}
