/** The branch of a chat in ChatGPT's data export that the user last saw. */

import { Fields } from "../record-fields.ts";
import { chatGptMessageOf } from "./chatgpt.ts";

/** Yields the messages from the root of the tree `mapping` to the current node. A cycle ends the branch. */
export function* shownMessages(chat: Fields): Generator<string, void> {
  const nodes = new Fields(chat.members.get("mapping") ?? "").members;
  const current = chat.text("current_node") ?? "";
  const branch = new Map<string, string>();
  for (let id = nodes.has(current) ? current : newestLeaf(nodes); nodes.has(id) && !branch.has(id);) {
    const node = new Fields(nodes.get(id) ?? "");
    branch.set(id, node.members.get("message") ?? "null");
    id = node.text("parent") ?? "";
  }
  for (const json of [...branch.values()].toReversed()) if (isShown(json)) yield json;
}

function newestLeaf(nodes: ReadonlyMap<string, string>): string {
  const parents = new Set(nodes.values().map((json) => new Fields(json).text("parent")));
  let newest = { id: nodes.keys().next().value ?? "", time: 0 };
  for (const [id, json] of nodes) {
    const time = parents.has(id) ? -1 : Number(new Fields(json).text("message.create_time")) || 0;
    if (time >= newest.time) newest = { id, time };
  }
  return newest.id;
}

/** ChatGPT hides most calls and results, but they explain its answers. A message of an unknown form is kept. */
function isShown(json: string): boolean {
  const parts = chatGptMessageOf(JSON.parse(json))?.parts;
  if (parts === undefined) return json !== "null";
  const isHidden = new Fields(json).text("metadata.is_visually_hidden_from_conversation") === "true";
  return parts.some(({ kind }) => !isHidden || kind === "call" || kind === "result");
}
