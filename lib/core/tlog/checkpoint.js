import { refused } from "../reasons.js";
import { assert } from "../assert.js";
import { base64, unbase64 } from "../base64.js";
import { quote } from "../errors.js";
import { hashBytes } from "../hasher.js";
import { hex } from "../hex.js";
import { sameBytes } from "../same-bytes.js";
import { verifyConsistency } from "../merkle/consistency-proof.js";
import { generationsText } from "./origin.js";
import { matchKeys, parseNote } from "./signed-note.js";
import { isKeyName } from "./verifier-key.js";
export function checkpointBody({ origin, size, root }) {
    assert(isKeyName(origin), "an origin is also the name of the keys that sign it");
    assert(Number.isSafeInteger(size) && size >= 0, "the size of a tree is an exact number");
    assert(root.length === hashBytes, "a root has 32 bytes");
    return `${origin}\n${size}\n${base64(root)}\n`;
}
export function parseCheckpoint(text) {
    const lines = text.split("\n");
    const [origin = "", sizeText = "", rootText = ""] = lines;
    if (lines.length !== 4 || lines[3] !== "")
        throw malformed("is not three lines: origin, size and root");
    if (!isKeyName(origin))
        throw malformed(`has the origin ${quote(origin)}, which is empty or has spaces or a plus`);
    const size = parseDecimal(sizeText);
    if (size === undefined)
        throw malformed(`has the size ${quote(sizeText)}, not a whole number below 2^53`);
    const root = unbase64(rootText);
    if (root?.length !== hashBytes)
        throw malformed(`has the root ${quote(rootText)}, not base64 of 32 bytes`);
    return { origin, size, root };
}
export function checkpointIn(note) {
    return parseCheckpoint(parseNote(note).text);
}
export function parseDecimal(text) {
    if (!/^(?:0|[1-9][0-9]{0,15})$/.test(text))
        return undefined;
    const value = Number(text);
    return Number.isSafeInteger(value) ? value : undefined;
}
function malformed(fault) {
    return refused("CHECKPOINT_MALFORMED", `Checkpoint ${fault}`);
}
export function checkCheckpointPair(pair) {
    const { checkpoints, hashes, keys, hasher } = pair;
    const opened = checkpoints.map((text) => {
        const note = parseNote(text);
        return { note, checkpoint: parseCheckpoint(note.text) };
    });
    opened.sort((a, b) => a.checkpoint.size - b.checkpoint.size);
    const [first, second] = opened;
    const { origin } = first.checkpoint;
    const generations = generationsText(origin, second.checkpoint.origin);
    if (second.checkpoint.origin !== origin && generations === undefined) {
        const message = `one checkpoint is of ${origin}, the other of ${second.checkpoint.origin}`;
        return { kind: "mismatch", part: "origin", message };
    }
    const signatures = [];
    for (const { note, checkpoint } of opened) {
        const matched = matchKeys(note, checkpoint.origin, keys);
        if (typeof matched === "string")
            return { kind: "mismatch", part: "key", message: matched };
        signatures.push(...matched.signatures);
    }
    const compared = compare(first.checkpoint, second.checkpoint, hashes, hasher);
    if (generations !== undefined && compared.kind !== "same" && compared.kind !== "grown") {
        // What a generation has lost is no contradiction: it has a name of its own.
        const message = `${second.checkpoint.origin} of size ${second.checkpoint.size} is not shown to have all of ${origin} of size ${first.checkpoint.size}; ${generations}`;
        return { kind: "mismatch", part: compared.kind === "fork" ? "origin" : "proof", message };
    }
    if (compared.kind === "mismatch")
        return compared;
    return { ...compared, first: first.checkpoint, second: second.checkpoint, signatures };
}
function compare(first, second, hashes, hasher) {
    const { origin, size } = first;
    if (size === second.size) {
        if (sameBytes(first.root, second.root))
            return { kind: "same", message: `both checkpoints are of size ${size}` };
        const roots = `${hex(first.root)} and ${hex(second.root)}`;
        return {
            kind: "fork",
            message: `FORK: ${origin} signed two histories of ${size} entries, with the roots ${roots}`,
        };
    }
    if (verifyConsistency({ first, second, hashes }, hasher))
        return {
            kind: "grown",
            message: `${origin} grew from ${size} to ${second.size} and changed nothing before`,
        };
    const message = `the ${hashes.length} hashes do not lead from size ${size} to size ${second.size}: the proof is wrong, or the log changed`;
    return { kind: "mismatch", part: "proof", message };
}
