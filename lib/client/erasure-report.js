import { defined } from "../core/defined.js";
export class ErasureReportBuilder {
    #dryRun;
    #conversations = new Map();
    #plans = [];
    #erased = new Map();
    #pending = new Map();
    #remnants = new Map();
    #outcome;
    constructor(dryRun) {
        this.#dryRun = dryRun;
    }
    add({ case: kind, value }) {
        if (kind === "conversation")
            this.#addConversation(value);
        else if (kind === "plan")
            this.#plans.push(value);
        else if (kind === "erasure")
            this.#addErasure(value);
        else if (kind === "outcome")
            this.#outcome = value;
    }
    build() {
        const plans = this.#plans;
        const stays = plans
            .flatMap((plan) => plan.stays)
            .map(({ contextId, why }) => ({ context: contextId, why }));
        const pending = [...this.#pending.values()].flat().map(({ node, why }) => ({ node, why }));
        return {
            complete: this.#outcome?.complete === true && pending.length === 0,
            dryRun: this.#dryRun,
            otherUsers: [...new Set(plans.flatMap((plan) => plan.otherUsers))],
            conversations: [...this.#conversations.values()],
            otherParts: uniqueBy(plans.flatMap((plan) => plan.otherParts).map(partOf), partKey),
            erased: [...this.#erased.values()],
            stays: uniqueBy(stays, ({ context, why }) => `${context}\n${why}`),
            gaps: (this.#outcome ?? plans.at(-1))?.gaps ?? [],
            notices: this.#outcome?.notices ?? [],
            applications: [...new Set(plans.flatMap((plan) => plan.applications))],
            ...defined({ conversationsWithoutUser: plans.at(-1)?.conversationsWithoutUser }),
            pending: uniqueBy(pending, ({ node }) => node),
            remnants: Array.from(this.#remnants, ([place, remedy]) => ({ place, remedy })),
        };
    }
    #addConversation({ id, chat, otherUsers, sparedTurns, parts }) {
        const known = this.#conversations.get(id) ?? { id, chat, otherUsers, sparedTurns, parts: [] };
        this.#conversations.set(id, {
            ...known,
            parts: uniqueBy([...known.parts, ...parts.map(partOf)], partKey),
        });
    }
    #addErasure({ contextId: context, result }) {
        if (result === undefined)
            return;
        const key = `${result.recordSequence} ${context}`;
        if (!this.#erased.has(key))
            this.#erased.set(key, {
                context,
                from: Number(result.fromSequence),
                to: Number(result.toSequence),
                record: Number(result.recordSequence),
                duplicate: result.duplicate,
            });
        this.#pending.set(key, result.pending);
        for (const { place, remedy } of result.remnants)
            this.#remnants.set(place, remedy);
    }
}
export function incompleteText({ gaps, pending }) {
    const nodes = pending.map(({ node, why }) => `${node || "the server"} has not finished (${why})`);
    const [first = "a node has not finished", ...others] = [...gaps, ...nodes];
    return `the erasure is incomplete: ${first}${others.length > 0 ? ` (and ${others.length} more)` : ""}`;
}
function partOf(part) {
    const { contextId: context, role, entries = 0n, whole, erased, sharedWith, commonSpans } = part;
    return { context, role, entries: Number(entries), whole, alreadyErased: erased, sharedWith, commonSpans };
}
function partKey({ role, context }) {
    return `${role} ${context}`;
}
function uniqueBy(items, keyOf) {
    const firsts = new Map();
    for (const item of items)
        if (!firsts.has(keyOf(item)))
            firsts.set(keyOf(item), item);
    return [...firsts.values()];
}
