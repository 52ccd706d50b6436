/**
 * Lists the namespaces that have items.
 *
 * @module
 */

import type { ListNamespacesOperation, MatchCondition } from "@langchain/langgraph-checkpoint";
import type { LedgerClient } from "../../../client/index.ts";
import { firstDefined } from "../../concurrently.ts";
import { hasItems } from "./items.ts";
import { contextOf, namespaceOf } from "./layout.ts";

/** A namespace of the answer, and the contexts of which one must have an item. */
interface Group {
  readonly name: string;
  readonly namespace: string[];
  readonly contexts: string[];
}

const pageContexts = 1000;

/** Ids sort unlike labels. Less than a page is sorted by labels, and more keep the order of their ids. */
export async function listNamespaces(
  ledger: LedgerClient,
  prefix: string,
  operation: Partial<ListNamespacesOperation>,
): Promise<string[][]> {
  const { limit = Infinity, offset = 0, matchConditions = [], maxDepth } = operation;
  const path = matchConditions.find(({ matchType }) => matchType === "prefix")?.path ?? [];
  const below = contextOf(prefix, path.includes("*") ? path.slice(0, path.indexOf("*")) : path);
  const found: string[][] = [];
  for (let startAfter = ""; found.length < offset + limit;) {
    const page: string[] = [];
    for await (const info of ledger.list({ prefix: below, startAfter, limit: pageContexts }))
      page.push(info.contextId);
    const groups = groupsOf(prefix, page, operation);
    const isLast = page.length < pageContexts;
    if (isLast && startAfter === "") groups.sort((a, b) => a.name.localeCompare(b.name));
    const missing = offset + limit - found.length;
    found.push(...(await firstDefined(groups, missing, (group) => usedNamespace(ledger, group))));
    const last = found.at(-1);
    if (isLast || last?.length === 0) break;
    startAfter = page.at(-1) ?? "";
    if (last === undefined || last.length !== maxDepth) continue;
    // The other contexts below this namespace add nothing. "0" is the character after "/".
    const end = `${contextOf(prefix, last).slice(0, -1)}0`;
    if (end > startAfter) startAfter = end;
  }
  return found.slice(offset);
}

function groupsOf(
  prefix: string,
  contexts: readonly string[],
  { matchConditions = [], maxDepth }: Partial<ListNamespacesOperation>,
): Group[] {
  const groups = new Map<string, Group>();
  for (const context of contexts) {
    const labels = namespaceOf(prefix, context);
    if (labels === undefined || !matchConditions.every((condition) => matches(labels, condition))) continue;
    const namespace = labels.slice(0, maxDepth);
    const id = contextOf(prefix, namespace);
    const group = groups.get(id) ?? { name: namespace.join(":"), namespace, contexts: [] };
    group.contexts.push(context);
    groups.set(id, group);
  }
  return [...groups.values()];
}

async function usedNamespace(ledger: LedgerClient, group: Group): Promise<string[] | undefined> {
  for (const context of group.contexts) if (await hasItems(ledger, context)) return group.namespace;
  return undefined;
}

function matches(labels: readonly string[], { matchType, path }: MatchCondition): boolean {
  const start = matchType === "prefix" ? 0 : labels.length - path.length;
  return (
    path.length <= labels.length && path.every((label, at) => label === "*" || label === labels[start + at])
  );
}
