import { concurrently } from "./concurrently.js";
import { hasItems } from "./items.js";
import { contextOf, namespaceOf } from "./layout.js";
export async function listNamespaces(ledger, prefix, operation) {
    const { limit = Infinity, offset = 0 } = operation;
    const groups = await sortedGroups(ledger, prefix, operation);
    const isUsed = async ({ contexts }) => {
        for (const context of contexts)
            if (await hasItems(ledger, context))
                return true;
        return false;
    };
    let found = [];
    while (found.length < offset + limit && groups.length > 0) {
        const next = groups.splice(0, offset + limit - found.length);
        const used = await concurrently(next, isUsed);
        found = found.concat(next.filter((_, at) => used[at]));
    }
    return found.slice(offset).map(({ namespace }) => namespace);
}
async function sortedGroups(ledger, prefix, { matchConditions = [], maxDepth }) {
    const path = matchConditions.find(({ matchType }) => matchType === "prefix")?.path ?? [];
    const fixed = path.includes("*") ? path.slice(0, path.indexOf("*")) : path;
    const groups = new Map();
    for await (const { contextId } of ledger.list({ prefix: contextOf(prefix, fixed), onUnanswered })) {
        const labels = namespaceOf(prefix, contextId);
        if (labels === undefined || !matchConditions.every((condition) => matches(labels, condition)))
            continue;
        const namespace = labels.slice(0, maxDepth);
        const id = contextOf(prefix, namespace);
        const group = groups.get(id) ?? { name: namespace.join(":"), namespace, contexts: [] };
        group.contexts.push(contextId);
        groups.set(id, group);
    }
    const collator = new Intl.Collator();
    return [...groups.values()].sort((a, b) => collator.compare(a.name, b.name));
}
function onUnanswered(nodes) {
    throw new Error(`namespaces may be missing, because ${nodes.join(", ")} did not answer: try again later`);
}
function matches(labels, { matchType, path }) {
    const start = matchType === "prefix" ? 0 : labels.length - path.length;
    return (path.length <= labels.length && path.every((label, at) => label === "*" || label === labels[start + at]));
}
