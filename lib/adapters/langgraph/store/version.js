import { vectorMetadata } from "../../../client/index.js";
import { jsonText } from "../../../client/json-text.js";
import { parseUnrounded } from "../../../client/long-numbers.js";
import { quote } from "../../../core/errors.js";
import { ttlMetadata } from "./expiry.js";
import { entryKeyOf, fieldMetadata, keyMetadata, kinds } from "./layout.js";
import { textsAt } from "./paths.js";
import { createdNsOf } from "./times.js";
const pieceLength = 500_000;
const pieceOverlap = 1000;
const jsonType = { "content-type": "application/json" };
export class Version {
    texts;
    #key;
    #json;
    #ttl;
    #fields;
    #isIndexedWhole;
    constructor({ key, value, index }, defaultPaths, ttl) {
        keyMetadata(key, "");
        this.#key = key;
        this.#ttl = ttl;
        this.#json = jsonOf(key, value);
        const stored = parseUnrounded(this.#json);
        const paths = index === false ? [] : (index ?? defaultPaths);
        this.#fields = fieldMetadata(stored);
        this.#isIndexedWhole = paths.length === 1 && paths[0] === "$" && this.#json.length <= pieceLength;
        this.texts = [...new Set(paths.flatMap((path) => textsAt(stored, path)))].filter((text) => text !== "");
    }
    async entries(previous, vectors) {
        const key = await entryKeyOf(this.#key);
        const shared = { version: crypto.randomUUID().replaceAll("-", ""), ...this.#fields };
        const vectorOf = (text = "") => {
            const vector = vectors.byText.get(text);
            return hasDirection(vector) ? vectorMetadata(vector, vectors.model) : {};
        };
        const texts = (this.#isIndexedWhole ? [] : this.texts).flatMap((text) => piecesOf(text).map((piece, at) => ({
            key,
            payload: JSON.stringify(piece),
            metadata: { kind: kinds.text, ...jsonType, ...shared, ...(at === 0 && vectorOf(text)) },
        })));
        const metadata = {
            kind: this.#isIndexedWhole ? kinds.indexedItem : kinds.plainItem,
            ...jsonType,
            ...shared,
            ...keyMetadata(this.#key, key),
            ...ttlMetadata(this.#ttl),
            ...(previous && { created: String(createdNsOf(previous)) }),
            ...(this.#isIndexedWhole && vectorOf(this.texts[0])),
        };
        return [...texts, { key, payload: this.#json, metadata }];
    }
}
export function hasDirection(vector) {
    return vector?.some((part) => part !== 0) ?? false;
}
function jsonOf(key, value) {
    const json = jsonText(value, `the item ${quote(key)}: value`);
    if (json.startsWith("{"))
        return json;
    throw new TypeError(`the value of ${quote(key)} is no JSON object: give one, such as { text: "…" }`);
}
function piecesOf(text) {
    return Array.from({ length: Math.ceil(text.length / pieceLength) }, (_, at) => text.slice(at * pieceLength, (at + 1) * pieceLength + pieceOverlap));
}
