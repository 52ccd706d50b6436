/** The messages of a chat, to which later exports of ChatGPT may have added other branches and versions. */

import type { StoredMessage } from "../../message.ts";
import { marked } from "../history-order.ts";
import { chatUpdatedName } from "./chatgpt.ts";

export class Branches {
  /** By id, parents first. A message outside a tree has no parent. */
  readonly #nodes = new Map<unknown, { parent?: string; updated: number; versions: StoredMessage[] }>();

  add(
    message: StoredMessage,
    { id, parent, [chatUpdatedName]: updated }: Readonly<Record<string, string>>,
  ): void {
    const isInTree = id !== undefined && parent !== undefined && updated !== undefined;
    const node = isInTree ? this.#nodes.get(id) : undefined;
    if (node !== undefined) node.versions.push(message);
    else
      this.#nodes.set(isInTree ? id : message, {
        ...(isInTree && { parent }),
        updated: Number(updated) || 0,
        versions: [message],
      });
  }

  /** Of siblings, the current one leads to a message of the latest export. */
  messages(): StoredMessage[] {
    const currentChild = new Map<unknown, { id: unknown; updated: number }>();
    for (const [id, { parent, updated: own }] of [...this.#nodes].toReversed()) {
      const updated = Math.max(own, currentChild.get(id)?.updated ?? 0);
      if (updated > (currentChild.get(parent)?.updated ?? -1)) currentChild.set(parent, { id, updated });
    }
    const abandoned = new Set<unknown>();
    return [...this.#nodes].flatMap(([id, { parent, versions }]) => {
      if (parent !== undefined && (abandoned.has(parent) || currentChild.get(parent)?.id !== id))
        abandoned.add(id);
      return versions.map((message, at) =>
        marked(message, abandoned.has(id) || at < versions.length - 1 ? "branch" : undefined),
      );
    });
  }
}
