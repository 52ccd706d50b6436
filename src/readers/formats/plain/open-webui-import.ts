/** A chat of Open WebUI's export, with all its branches. */

import { itemsOf } from "../../../core/json-scan.ts";
import { limits } from "../../../core/limits.ts";
import { type Draft, jsonContents } from "../import-shape.ts";
import { Fields } from "../record-fields.ts";
import { chatUpdatedName } from "./chatgpt.ts";

interface TreeNode {
  readonly id: string;
  readonly parent: string;
  readonly time: number;
  readonly json: string;
  readonly fields: Fields;
}

export interface OpenWebUiChat {
  readonly id: string | undefined;
  /** The record without its messages. */
  readonly rest: string;
  /** Oldest first, so that a later export only appends. */
  readonly messages: readonly Pick<Draft, "key" | "payload" | "metadata" | "fields">[];
  /** An administrator's export has a second copy of each chat that was shared by a link. */
  readonly isSharedCopy: boolean;
}

/** Returns undefined for any other record. One with a list `messages` of its own is an ordinary conversation. */
export function openWebUiChatOf(record: Fields): OpenWebUiChat | undefined {
  if (record.members.has("messages")) return undefined;
  const inner = record.members.get("chat");
  const chat = inner === undefined ? record : new Fields(inner);
  const history = new Fields(chat.members.get("history") ?? "");
  const tree = history.members.get("messages") ?? "";
  // A chat that was made through the API may have only a list, or no messages.
  const isRow =
    inner?.startsWith("{") === true &&
    ["user_id", "title", "archived"].every((name) => record.members.has(name));
  if (!tree.startsWith("{") && !isRow) return undefined;

  const inTree = nodesOfTree(tree);
  const all = inTree.length > 0 ? inTree : nodesOfList(chat.members.get("messages") ?? "");
  const nodes = new Map(all.map((node) => [node.id, node]));
  const ordered = oldestFirst(nodes);
  const current = nodes.get(history.text("currentId") ?? "") ?? ordered.at(-1);
  const shown = new Set(pathTo(current, nodes, new Set()));
  const updated = record.text("updated_at") ?? String(ordered.at(-1)?.time || 1);
  const messages = ordered.map((node) => ({
    ...jsonContents(node.json),
    key: node.fields.text("role") ?? "message",
    fields: node.fields,
    metadata: { id: node.id, parent: node.parent, [chatUpdatedName]: shown.has(node) ? updated : "0" },
  }));
  const settings = chat.without("history", "messages");
  return {
    id: record.text("id") ?? chat.text("id"),
    rest: inner === undefined ? settings : withChat(record, settings),
    messages,
    isSharedCopy: /^shared-[\da-f-]{36}$/.test(record.text("user_id") ?? ""),
  };
}

function withChat(record: Fields, chat: string): string {
  const others = record.without("chat").slice(1, -1);
  return `{${others}${others && ","}"chat":${chat}}`;
}

function nodesOfTree(tree: string): TreeNode[] {
  return [...new Fields(tree).members]
    .filter(([, json]) => json.startsWith("{"))
    .map(([id, json]) => nodeOf(json, id, "root"));
}

function nodesOfList(list: string): TreeNode[] {
  const nodes: TreeNode[] = [];
  for (const json of list.startsWith("[") ? itemsOf(list, limits.jsonDepthMax) : [])
    nodes.push(nodeOf(json, new Fields(json).text("id") ?? String(nodes.length), nodes.at(-1)?.id ?? "root"));
  return nodes;
}

function nodeOf(json: string, id: string, defaultParent: string): TreeNode {
  const fields = new Fields(json);
  const time = Number(fields.text("timestamp")) || 0;
  return { id, parent: fields.text("parentId") ?? defaultParent, time, json, fields };
}

/** A parent is before its children, whatever their times are. */
function oldestFirst(nodes: ReadonlyMap<string, TreeNode>): TreeNode[] {
  const visited = new Set<TreeNode>();
  return [...nodes.values()]
    .toSorted((a, b) => a.time - b.time)
    .flatMap((node) => pathTo(node, nodes, visited));
}

/** Returns a node after its ancestors, as far as they are not in `visited`, and adds them to that. */
function pathTo(
  last: TreeNode | undefined,
  nodes: ReadonlyMap<string, TreeNode>,
  visited: Set<TreeNode>,
): TreeNode[] {
  const path: TreeNode[] = [];
  for (let node = last; node !== undefined && !visited.has(node); node = nodes.get(node.parent)) {
    visited.add(node);
    path.push(node);
  }
  return path.toReversed();
}
