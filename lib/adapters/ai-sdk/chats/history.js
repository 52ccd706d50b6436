import { MessageFold } from "../../../core/ui-message/fold.js";
import { isObject } from "../../json.js";
import { keys } from "./layout.js";
import { ChatTree } from "./tree.js";
export class ChatHistory {
    tree = new ChatTree();
    versions = [];
    run;
    base = 0n;
    version = 0n;
    add(sequence, timeMs, { key, metadata, value }) {
        const { node, parent } = metadata;
        const { tree, run } = this;
        if (key === keys.chunks && run !== undefined && metadata["producer"] === String(run.start)) {
            [run.aliveAtMs, run.pauseMs] = [timeMs, Number(metadata["silenceMs"]) || run.silenceMs];
            for (const event of Array.isArray(value) ? value.filter(isTyped) : []) {
                run.events.push(event);
                run.fold.add(event);
                this.version = sequence;
            }
        }
        if (key === keys.stop && run !== undefined && metadata["start"] === String(run.start))
            run.stopAtMs ??= timeMs;
        if (node === undefined || !(key === keys.message || key === keys.start || key === keys.branch))
            return;
        this.#close(sequence);
        if (key === keys.branch)
            tree.head = tree.get(node)?.node ?? tree.head;
        else if (key === keys.start && isStart(value))
            this.#open({ node, parent }, value, metadata, timeMs);
        else if (isMessage(value)) {
            tree.add({ node, parent }, value, "start" in metadata ? timeMs : undefined);
            this.versions.push({ sequence, timeMs, metadata, value });
        }
    }
    addErased(sequence) {
        this.#close(sequence);
    }
    #close(sequence) {
        this.run = undefined;
        this.base = this.version = sequence;
    }
    #open(place, { silenceMs, messageId }, metadata, aliveAtMs) {
        const continued = this.tree.get(place.node);
        const { node, parent } = continued ?? this.tree.placed(place);
        const fold = new MessageFold(continued?.message ?? messageId);
        this.run = {
            node,
            parent,
            start: this.base,
            metadata,
            continued,
            fold,
            events: [],
            silenceMs,
            pauseMs: silenceMs,
            aliveAtMs,
        };
        this.tree.head = continued === undefined ? parent : node;
    }
}
export function isTyped(value) {
    return isObject(value) && typeof value["type"] === "string";
}
function isStart(value) {
    return isObject(value) && typeof value["silenceMs"] === "number" && typeof value["messageId"] === "string";
}
function isMessage(value) {
    if (!isObject(value))
        return false;
    const { id, role, parts } = value;
    return typeof id === "string" && typeof role === "string" && Array.isArray(parts) && parts.every(isTyped);
}
