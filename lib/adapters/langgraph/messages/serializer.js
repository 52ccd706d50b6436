import { itemsOf } from "../../../core/json-scan.js";
import { unlessThrown } from "../../../core/unless-thrown.js";
import { decodeUtf8 } from "../../../core/utf8.js";
import { loadPythonJson, needsPythonLoader } from "../python-json.js";
import { serialize } from "../serialize.js";
import { pathStepsMax } from "../shared-value.js";
import { isMessage } from "./classes.js";
import { fingerprintOf, hasFingerprint, isPlainObject } from "./fingerprint.js";
import { isConstructorRecord, loadMessage } from "./load.js";
const visitsMax = 10_000;
const decoder = new TextDecoder();
export class MessageSerializer {
    inner;
    #known = new WeakMap();
    constructor(inner) {
        this.inner = inner;
    }
    dumpsTyped(value) {
        return this.inner.dumpsTyped(value);
    }
    async loadsTyped(type, data) {
        if (type !== "json")
            return await this.inner.loadsTyped(type === "bytearray" ? "bytes" : type, data);
        const text = typeof data === "string" ? data : decoder.decode(data);
        if (needsPythonLoader(text))
            return await loadPythonJson(this.inner, text);
        const items = text.startsWith('[{"lc":1,') ? JSON.parse(text) : undefined;
        if (!items?.every(isConstructorRecord))
            return await this.inner.loadsTyped(type, text);
        const loaded = [];
        for (const item of items)
            loaded.push(loadMessage(item) ?? (await this.inner.loadsTyped(type, JSON.stringify(item))));
        return loaded;
    }
    dumpMessages(subject, value) {
        if (typeof value !== "object" || value === null)
            return undefined;
        if (isMessageList(value))
            return this.#dumpList(subject, value);
        // The inner serializer deals with cycles, and with getters that throw.
        const outline = unlessThrown(() => outlineOf(value));
        return outline === undefined || outline.lists.length === 0
            ? undefined
            : this.#dumpOutline(subject, outline);
    }
    noteText(items, text) {
        if (!isMessageList(items))
            return;
        const texts = [...itemsOf(text, Infinity)];
        for (const [at, message] of items.entries()) {
            const [fingerprint, itemText] = [fingerprintOf(message), texts[at]];
            if (fingerprint !== undefined && itemText !== undefined)
                this.#known.set(message, { fingerprint, text: itemText });
        }
    }
    async #dumpOutline(subject, { rest, mark, lists }) {
        const [text, ...texts] = await Promise.all([
            this.#dump(subject, rest),
            ...lists.map((list) => this.#dumpList(subject, list)),
        ]);
        return text
            .split(`"${mark}"`)
            .flatMap((part, at) => [part, texts[at] ?? ""])
            .join("");
    }
    async #dumpList(subject, messages) {
        const pending = [];
        const texts = messages.map((message, at) => {
            const text = this.#dumpMessage(subject, message);
            if (typeof text === "string")
                return text;
            pending.push(text.then((dumped) => (texts[at] = dumped)));
            return "";
        });
        await Promise.all(pending);
        return `[${texts.join(",")}]`;
    }
    #dumpMessage(subject, message) {
        const known = this.#known.get(message);
        if (known !== undefined && unlessThrown(() => hasFingerprint(message, known.fingerprint)))
            return known.text;
        const fingerprint = unlessThrown(() => fingerprintOf(message));
        return this.#dump(subject, message).then((text) => {
            if (fingerprint !== undefined)
                this.#known.set(message, { fingerprint, text });
            return text;
        });
    }
    async #dump(subject, value) {
        const [, bytes] = await serialize(this.inner, subject, value);
        return decodeUtf8(bytes);
    }
}
function outlineOf(whole) {
    const mark = crypto.randomUUID();
    const lists = [];
    let visits = 0;
    function visit(value, ancestors) {
        if (typeof value !== "object" || value === null || ancestors.length > pathStepsMax)
            return value;
        if (ancestors.includes(value))
            throw new TypeError("the value has a cycle");
        if (isMessageList(value)) {
            lists.push(value);
            return mark;
        }
        visits += Array.isArray(value) ? value.length : 1;
        if (visits > visitsMax)
            return value;
        const listsBefore = lists.length;
        const inner = [...ancestors, value];
        const copy = mapChildren(value, (child) => visit(child, inner));
        return lists.length > listsBefore ? copy : value;
    }
    return { rest: visit(whole, []), mark, lists };
}
function mapChildren(value, map) {
    if ("lg_name" in value) {
        if (value.lg_name !== "Send" || !("args" in value))
            return value;
        return Object.setPrototypeOf({ ...value, args: map(value.args) }, Reflect.getPrototypeOf(value));
    }
    if ("toJSON" in value)
        return value;
    if (Array.isArray(value))
        return value.map(map);
    if (!isPlainObject(value))
        return value;
    return Object.fromEntries(Object.entries(value).map(([name, child]) => [name, map(child)]));
}
function isMessageList(value) {
    // Unlike `every`, `findIndex` sees the holes of an array.
    return Array.isArray(value) && value.length > 0 && value.findIndex((item) => !isMessage(item)) < 0;
}
