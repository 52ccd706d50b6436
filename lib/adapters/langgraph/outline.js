import { partListOf } from "../../client/index.js";
import { unlessThrown } from "../../core/unless-thrown.js";
import { isErasureRecord } from "../erase.js";
import { idOf } from "../names.js";
import { greatestId, idOfEntry, window } from "./checkpoints.js";
import { stepRecordKey } from "./layout.js";
export class NamespaceOutline {
    checkpoints = new Map();
    firstWriteIds = new Map();
    #window = [];
    add(entry) {
        const { kind, checkpointId, metadata } = entry;
        if (kind === "checkpoint") {
            this.checkpoints.set(checkpointId, entry);
            this.#window = [...this.#window, entry].slice(-window);
        }
        const { channel = "" } = metadata;
        if (kind === "write" && checkpointId <= (this.firstWriteIds.get(channel) ?? checkpointId))
            this.firstWriteIds.set(channel, checkpointId);
    }
    get newest() {
        const greatestInWindow = this.#window.map(idOfEntry).toSorted().at(-1) ?? "";
        return this.checkpoints.get(greatestId(this.#window)) ?? this.checkpoints.get(greatestInWindow);
    }
    get lastSequence() {
        return this.#window.at(-1)?.sequence ?? 0n;
    }
}
export class Outline {
    thread;
    entries = [];
    keys = new Set();
    namespaces = new Map();
    partOwners = new Map();
    end = 0n;
    constructor(thread) {
        this.thread = thread;
    }
    async readOn(before = 0n) {
        for await (const entry of this.thread.ledger.get(this.thread.contextId, { after: this.end, before })) {
            this.end = entry.sequence;
            if (entry.erased !== undefined || isErasureRecord(entry))
                continue;
            const outlined = outlineOf(entry);
            this.entries.push(outlined);
            this.keys.add(entry.key);
            this.namespaceOf(outlined).add(outlined);
            // A foreign entry can have the type of a list of parts and any payload.
            const partsKey = unlessThrown(() => partListOf(entry))?.partsKey;
            if (partsKey !== undefined)
                this.partOwners.set(partsKey, outlined);
        }
    }
    namespaceOf({ namespace }) {
        const found = this.namespaces.get(namespace) ?? new NamespaceOutline();
        this.namespaces.set(namespace, found);
        return found;
    }
}
function outlineOf(entry) {
    const { sequence, key, metadata } = entry;
    const kind = kindOf(entry);
    const [, namespace = "", name = ""] = kind === "parts" || kind === "foreign" ? [] : key.split(":");
    const checkpointId = kind === "checkpoint" ? idOfEntry(entry) : (idOf(name) ?? name);
    return { sequence, key, metadata, timeMs: entry.time.getTime(), kind, namespace, checkpointId };
}
function kindOf({ key, metadata }) {
    const [first, ...rest] = key.split(":");
    if (first === "checkpoint" && rest.length === 1 && "id" in metadata)
        return first;
    if (first === "write" && rest.length === 2 && "call" in metadata)
        return first;
    if (key === stepRecordKey)
        return "steps";
    if (first === "id" && rest.length === 2)
        return first;
    if (first === "value" && rest.length === 3)
        return first;
    return first === "parts" && "part" in metadata ? first : "foreign";
}
