/**
 * Lists the namespaces that have items.
 *
 * @module
 */

import type { ListNamespacesOperation, MatchCondition } from "@langchain/langgraph-checkpoint";
import type { LedgerClient } from "../../../client/index.ts";
import { concurrently } from "./concurrently.ts";
import { hasItems } from "./items.ts";
import { contextOf, namespaceOf } from "./layout.ts";

/** A namespace of the answer, and the contexts of which one must have an item. */
interface Group {
  readonly name: string;
  readonly namespace: string[];
  readonly contexts: string[];
}

export async function listNamespaces(
  ledger: LedgerClient,
  prefix: string,
  operation: Partial<ListNamespacesOperation>,
): Promise<string[][]> {
  const { limit = Infinity, offset = 0 } = operation;
  const groups = await sortedGroups(ledger, prefix, operation);
  const isUsed = async ({ contexts }: Group): Promise<boolean> => {
    for (const context of contexts) if (await hasItems(ledger, context)) return true;
    return false;
  };
  let found: Group[] = [];
  while (found.length < offset + limit && groups.length > 0) {
    const next = groups.splice(0, offset + limit - found.length);
    const used = await concurrently(next, isUsed);
    found = found.concat(next.filter((_, at) => used[at]));
  }
  return found.slice(offset).map(({ namespace }) => namespace);
}

/** The order of context ids is not that of labels, so all ids below the labels before the first wildcard are listed. */
async function sortedGroups(
  ledger: LedgerClient,
  prefix: string,
  { matchConditions = [], maxDepth }: Partial<ListNamespacesOperation>,
): Promise<Group[]> {
  const path = matchConditions.find(({ matchType }) => matchType === "prefix")?.path ?? [];
  const fixed = path.includes("*") ? path.slice(0, path.indexOf("*")) : path;
  const groups = new Map<string, Group>();
  for await (const { contextId } of ledger.list({ prefix: contextOf(prefix, fixed), onUnanswered })) {
    const labels = namespaceOf(prefix, contextId);
    if (labels === undefined || !matchConditions.every((condition) => matches(labels, condition))) continue;
    const namespace = labels.slice(0, maxDepth);
    const id = contextOf(prefix, namespace);
    const group = groups.get(id) ?? { name: namespace.join(":"), namespace, contexts: [] };
    group.contexts.push(contextId);
    groups.set(id, group);
  }
  const collator = new Intl.Collator();
  return [...groups.values()].sort((a, b) => collator.compare(a.name, b.name));
}

function onUnanswered(nodes: readonly string[]): never {
  throw new Error(`namespaces may be missing, because ${nodes.join(", ")} did not answer: try again later`);
}

function matches(labels: readonly string[], { matchType, path }: MatchCondition): boolean {
  const start = matchType === "prefix" ? 0 : labels.length - path.length;
  return (
    path.length <= labels.length && path.every((label, at) => label === "*" || label === labels[start + at])
  );
}
