import { defined } from "../../../core/defined.js";
import { cutPartsOf } from "./provider-items.js";
import { abandonedCallsOf } from "./tool-calls.js";
export class ChatTree {
    head;
    #nodes = new Map();
    #children = new Map();
    #newest;
    add(place, version, timeMs) {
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
        if (known !== undefined)
            return;
        this.#newest = node;
        const siblings = this.#children.get(parent) ?? [];
        this.#children.set(parent, siblings);
        siblings.push(node);
    }
    placed({ node, parent }) {
        return { node, parent: parent === undefined || this.#nodes.has(parent) ? parent : this.#newest };
    }
    get(node) {
        return node === undefined ? undefined : this.#nodes.get(node);
    }
    nodes() {
        return this.#nodes.values();
    }
    childrenOf(node) {
        return (this.#children.get(node) ?? []).flatMap((child) => this.get(child) ?? []);
    }
    pathTo(end) {
        const path = [];
        for (let node = this.get(end); node !== undefined; node = this.get(node.parent))
            path.push(node);
        return path.toReversed();
    }
    withId(messageId) {
        const all = [...this.#nodes.values()].filter(({ message }) => message.id === messageId).toReversed();
        const current = all.length > 1 ? this.pathTo(this.head).find((node) => all.includes(node)) : undefined;
        return current === undefined ? all : [current, ...all.filter((node) => node !== current)];
    }
    newestBelow(top) {
        const below = new Set([top]);
        let newest = top;
        for (const { node, parent } of this.#nodes.values())
            if (parent !== undefined && below.has(parent))
                below.add((newest = node));
        return newest;
    }
}
