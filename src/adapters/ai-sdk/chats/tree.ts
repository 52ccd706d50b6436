/**
 * The stored messages of a chat, with all branches.
 *
 * @module
 */

import { defined } from "../../../core/defined.ts";
import type { UiMessage } from "../../../core/ui-message/message.ts";
import type { Run, StoredMessage } from "../../../core/ui-message/run.ts";
import type { Place } from "./layout.ts";
import { cutPartsOf } from "./provider-items.ts";
import { abandonedCallsOf } from "./tool-calls.ts";

export interface ChatNode extends Place {
  readonly message: UiMessage;
  /** The run that stored the newest version, if a run did. */
  readonly run: Run | undefined;
  /** Each run that has written a version, with the number of parts after it. */
  readonly runs: readonly { readonly run: Run; readonly end: number }[];
  /** The message as `save` last stored it. */
  readonly saved: UiMessage | undefined;
  /** The indexes of tool calls that a run left without a result. */
  readonly abandonedCalls: ReadonlySet<number>;
  /** The indexes of parts whose items the provider may lack or refuse. */
  readonly cutParts: ReadonlySet<number>;
  /** The time of its first version, if that was an answer to a request of this chat. Undefined for one that was moved in. */
  readonly producedAtMs: number | undefined;
}

export class ChatTree {
  /** The end of the current branch. */
  head: string | undefined;
  readonly #nodes = new Map<string, ChatNode>();
  readonly #children = new Map<string | undefined, string[]>();
  #newest: string | undefined;

  /** Adds a message or a newer version, and makes it the head. `timeMs` is given if a run of this chat has produced it. */
  add(place: Place, version: StoredMessage, timeMs?: number): void {
    const { node } = place;
    const known = this.#nodes.get(node);
    const { id, role, metadata, parts, keeps = 0, run, createdAt = known?.message.createdAt } = version;
    const { parent } = known ?? this.placed(place);
    // A saved version replaces the message, and any other continues it.
    const previous = version.isSaved === true ? undefined : known;
    const kept = previous?.message.parts.slice(0, keeps) ?? [];
    const added = run?.hasUnseenStep === true ? parts.slice(0, -1) : parts;
    const message = { id, role, ...defined({ metadata, createdAt }), parts: [...kept, ...added] };
    const runs = [...(known?.runs ?? []), ...(run === undefined ? [] : [{ run, end: message.parts.length }])];
    const saved = previous === undefined && run === undefined ? message : previous?.saved;
    const abandonedCalls = new Set([...(previous?.abandonedCalls ?? []), ...abandonedCallsOf(message, run)]);
    const cutParts = new Set([...(previous?.cutParts ?? []), ...cutPartsOf(message, run)]);
    const producedAtMs = previous === undefined ? timeMs : previous.producedAtMs;
    this.#nodes.set(node, {
      node,
      parent,
      message,
      run,
      runs,
      saved,
      abandonedCalls,
      cutParts,
      producedAtMs,
    });
    this.head = node;
    if (known !== undefined) return;
    this.#newest = node;
    const siblings = this.#children.get(parent) ?? [];
    this.#children.set(parent, siblings);
    siblings.push(node);
  }

  /** A node whose parent is erased hangs below the newest node. */
  placed({ node, parent }: Place): Place {
    return { node, parent: parent === undefined || this.#nodes.has(parent) ? parent : this.#newest };
  }

  get(node: string | undefined): ChatNode | undefined {
    return node === undefined ? undefined : this.#nodes.get(node);
  }

  /** The oldest first. */
  nodes(): Iterable<ChatNode> {
    return this.#nodes.values();
  }

  /** The oldest first. Those of `undefined` are the first messages. */
  childrenOf(node: string | undefined): ChatNode[] {
    return (this.#children.get(node) ?? []).flatMap((child) => this.get(child) ?? []);
  }

  pathTo(end: string | undefined): ChatNode[] {
    const path: ChatNode[] = [];
    for (let node = this.get(end); node !== undefined; node = this.get(node.parent)) path.push(node);
    return path.toReversed();
  }

  /** Returns the nodes with a message's id: that of the current branch, then the newest first. */
  withId(messageId: string): ChatNode[] {
    const all = [...this.#nodes.values()].filter(({ message }) => message.id === messageId).toReversed();
    const current = all.length > 1 ? this.pathTo(this.head).find((node) => all.includes(node)) : undefined;
    return current === undefined ? all : [current, ...all.filter((node) => node !== current)];
  }

  /** Returns the newest node at or below a node. Nodes come after their parents, so it has no children. */
  newestBelow(top: string): string {
    const below = new Set([top]);
    let newest = top;
    for (const { node, parent } of this.#nodes.values())
      if (parent !== undefined && below.has(parent)) below.add((newest = node));
    return newest;
  }
}
