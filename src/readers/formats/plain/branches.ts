/** The messages of a chat, to which retries, edits and later exports may have added other branches and versions. */

import type { StoredMessage } from "../../message.ts";
import { marked } from "../history-order.ts";
import { rewritten } from "../history/timeline.ts";
import { chatUpdatedName } from "./chatgpt.ts";

export interface TreePlace {
  readonly id: string;
  readonly parent: string;
  /** The current branch leads to the highest value. */
  readonly updated: number;
}

/** Returns the place that `import` has noted in an entry's metadata. */
export function notedPlaceOf(metadata: Readonly<Record<string, string>>): TreePlace | undefined {
  const { id, parent, [chatUpdatedName]: updated } = metadata;
  if (id === undefined || parent === undefined || updated === undefined) return undefined;
  return { id, parent, updated: Number(updated) || 0 };
}

interface TreeNode {
  readonly parent: string;
  readonly updated: number;
  /** By the id of each message. An answer of the AI SDK is read as several. */
  readonly wordings: Map<string | undefined, StoredMessage[]>;
  /** Undefined after a change. */
  messages?: StoredMessage[] | undefined;
}

export class Branches {
  /** By id, parents first. */
  readonly #nodes = new Map<string, TreeNode>();

  /** A node without messages only links its children to its parent. */
  add(
    said: readonly { message: StoredMessage; id: string | undefined }[],
    { id, parent, updated }: TreePlace,
  ): void {
    const node: TreeNode = this.#nodes.get(id) ?? { parent, updated, wordings: new Map() };
    for (const each of said) node.wordings.getOrInsert(each.id, []).push(each.message);
    node.messages = undefined;
    this.#nodes.set(id, node);
  }

  /** Of siblings, the current one leads to a message of the latest export. */
  messages(): StoredMessage[] {
    const currentChild = new Map<string, { id: string; updated: number }>();
    for (const [id, { parent, updated: own }] of [...this.#nodes].toReversed()) {
      const updated = Math.max(own, currentChild.get(id)?.updated ?? 0);
      if (updated > (currentChild.get(parent)?.updated ?? -1)) currentChild.set(parent, { id, updated });
    }
    const abandoned = new Set<string>();
    return [...this.#nodes].flatMap(([id, node]) => {
      if (abandoned.has(node.parent) || currentChild.get(node.parent)?.id !== id) abandoned.add(id);
      node.messages ??= Array.from(node.wordings.values(), rewritten);
      return node.messages.map((message) => marked(message, abandoned.has(id) ? "branch" : undefined));
    });
  }
}
