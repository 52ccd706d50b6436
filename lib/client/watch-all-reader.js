import { ConnectError } from "@connectrpc/connect";
import { encodeResumeToken } from "../core/cursor.js";
import { quote } from "../core/errors.js";
import { ContextPositions, formatContextsCursor, isOrderCursor, parseContextsCursor, } from "./context-positions.js";
import { ledgerEntry } from "./entry.js";
import { readFailure } from "./failure.js";
import { statusError } from "./response-error.js";
const newest = 2n ** 64n - 1n;
export class WatchAllReader {
    #reportsErased;
    #onProgress;
    #orderCursor = "";
    #positions = new ContextPositions();
    #onlyNew = false;
    #wasCaughtUp = false;
    constructor(options) {
        const { after } = options;
        this.#reportsErased = options.onErased !== undefined;
        this.#onProgress = options.onProgress;
        if (after === undefined || after === "now") {
            this.#onlyNew = after === "now";
        }
        else if (isOrderCursor(after)) {
            this.#orderCursor = after;
        }
        else {
            const { positions, onlyNew } = parseContextsCursor(after);
            this.#positions = new ContextPositions(positions);
            this.#onlyNew = onlyNew;
        }
    }
    get request() {
        const positions = Array.from(this.#positions.all, ([contextId, { sequence, token }]) => token === undefined ? { contextId, sequence } : { contextId, resumeToken: token });
        return { after: this.#orderCursor, positions, onlyNew: this.#onlyNew };
    }
    *read(message) {
        for (const { event, cursor, erased } of message.events) {
            const notice = this.#reportsErased && erased !== undefined ? erasedEvent(erased) : undefined;
            if (cursor === "") {
                yield* this.#readByPositions(event, notice);
                continue;
            }
            const hasMoved = cursor !== this.#orderCursor;
            if (this.#orderCursor === "")
                this.#positions = new ContextPositions();
            this.#orderCursor = cursor;
            this.#onlyNew = false;
            const told = notice ?? this.#told(event);
            if (told !== undefined)
                yield Object.defineProperty(told, "cursor", { value: cursor });
            else if (hasMoved)
                this.#onProgress?.(cursor);
        }
    }
    *#readByPositions(event, notice) {
        this.#move(event);
        const told = notice ?? this.#told(event);
        if (told === undefined)
            return;
        const onlyNew = this.#onlyNew;
        const positions = this.#positions;
        const { version } = positions;
        yield Object.defineProperty(told, "cursor", {
            get: () => formatContextsCursor({ positions: positions.at(version), onlyNew }),
        });
    }
    #move(event) {
        if (event.case === "entry" && event.value.entry !== undefined) {
            const { sequence, contentHash } = event.value.entry;
            const token = encodeResumeToken(Number(sequence), contentHash);
            this.#positions.set(event.value.contextId, { sequence, token });
        }
        else if (event.case === "reset") {
            this.#positions.set(event.value.contextId, { sequence: event.value.sequence, token: undefined });
        }
        else if (event.case === "failure") {
            const { contextId } = event.value;
            // Nobody could say where it begins. Without a position it would be taken for a new one later, and read from its first entry.
            if (this.#onlyNew && !this.#positions.all.has(contextId))
                this.#positions.set(contextId, { sequence: newest, token: undefined });
        }
        else if (event.case === "caughtUp") {
            this.#onlyNew = false;
        }
    }
    #told(event) {
        switch (event.case) {
            case "entry": {
                const { contextId, entry } = event.value;
                return entry && { kind: "entry", contextId, entry: ledgerEntry(entry, contextId) };
            }
            case "reset":
                return { kind: "reset", contextId: event.value.contextId, sequence: event.value.sequence };
            case "failure": {
                const { contextId, error, afterSequence: after, throughSequence: through } = event.value;
                const cause = error === undefined ? new ConnectError("") : statusError(error);
                const failure = { kind: "failure", contextId, failure: readFailure(cause) };
                return through > after ? { ...failure, skipped: { after, through } } : failure;
            }
            case "replay":
                return { kind: "replay", reason: event.value.reason, message: event.value.message };
            case "caughtUp":
                if (this.#wasCaughtUp)
                    return undefined;
                this.#wasCaughtUp = true;
                return { kind: "caught-up" };
            case "heartbeat":
            case undefined:
                return undefined;
        }
    }
}
function erasedEvent({ contextId, afterSequence: after, throughSequence: through, }) {
    const [entries, were] = through === after + 1n ? [`entry ${through}`, "was"] : [`entries ${after + 1n} to ${through}`, "were"];
    const message = `${entries} of context ${quote(contextId)} may have had the key, and ${were} erased before being read`;
    return { kind: "erased", contextId, after, through, message };
}
