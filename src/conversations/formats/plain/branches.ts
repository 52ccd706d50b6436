/** The messages of a chat, to which later exports of ChatGPT may have added other branches and versions. */

import type { StoredMessage } from "../../message.ts";
import { marked } from "../history-order.ts";
import { rewritten } from "../history/timeline.ts";
import { chatUpdatedName } from "./chatgpt.ts";

interface TreeNode {
  readonly parent: string;
  readonly updated: number;
  readonly wordings: StoredMessage[];
  /** Undefined after a change. */
  message?: StoredMessage | undefined;
}

export class Branches {
  /** By id, parents first. */
  readonly #nodes = new Map<string, TreeNode>();

  /** Returns false for a message that is in no tree. */
  add(
    message: StoredMessage,
    { id, parent, [chatUpdatedName]: updated }: Readonly<Record<string, string>>,
  ): boolean {
    if (id === undefined || parent === undefined || updated === undefined) return false;
    const node = this.#nodes.get(id) ?? { parent, updated: Number(updated) || 0, wordings: [] };
    node.wordings.push(message);
    node.message = undefined;
    this.#nodes.set(id, node);
    return true;
  }

  /** Of siblings, the current one leads to a message of the latest export. */
  messages(): StoredMessage[] {
    const currentChild = new Map<string, { id: string; updated: number }>();
    for (const [id, { parent, updated: own }] of [...this.#nodes].toReversed()) {
      const updated = Math.max(own, currentChild.get(id)?.updated ?? 0);
      if (updated > (currentChild.get(parent)?.updated ?? -1)) currentChild.set(parent, { id, updated });
    }
    const abandoned = new Set<string>();
    return Array.from(this.#nodes, ([id, node]) => {
      if (abandoned.has(node.parent) || currentChild.get(node.parent)?.id !== id) abandoned.add(id);
      node.message ??= rewritten(node.wordings);
      return marked(node.message, abandoned.has(id) ? "branch" : undefined);
    });
  }
}
