import { refused } from "../reasons.js";
import { assert } from "../assert.js";
import { base64, unbase64 } from "../base64.js";
import { quote } from "../errors.js";
import { limits } from "../limits.js";
import { asWritten, changeIn } from "../text-file.js";
import { encodeUtf8, utf8Length } from "../utf8.js";
import { generationsText } from "./origin.js";
import { isKeyName, signerName } from "./verifier-key.js";
const signaturePrefix = "\u2014 ";
const keyIdBytes = 4;
export function formatNote(text, signatures) {
    assert(text.endsWith("\n"), "the text of a note ends in a newline");
    let note = `${text}\n`;
    for (const { name, keyId, signature } of signatures) {
        assert(isKeyName(name), "a key has a name that can be written into a note");
        const bytes = new Uint8Array(keyIdBytes + signature.length);
        new DataView(bytes.buffer).setUint32(0, keyId);
        bytes.set(signature, keyIdBytes);
        note += `${signaturePrefix}${name} ${base64(bytes)}\n`;
    }
    return note;
}
export function parseNote(received) {
    // Characters first: counting bytes takes as long as the text is.
    if (received.length > limits.noteBytesMax || utf8Length(received) > limits.noteBytesMax)
        throw malformed(`has more than ${limits.noteBytesMax} bytes`);
    const note = asWritten(received);
    if (!note.isWellFormed())
        throw malformed("is not valid Unicode");
    if (/[\0-\u0009\u000b-\u001f]/.test(note))
        throw malformed(changeIn(note) ?? "has a control character");
    const blank = note.lastIndexOf("\n\n");
    if (blank < 0)
        throw malformed("has no blank line before its signatures");
    if (!note.endsWith("\n") || blank + 2 === note.length)
        throw malformed(changeIn(note) ?? "does not end in a signature line");
    const lines = note.slice(blank + 2, -1).split("\n");
    if (lines.length > limits.noteSignaturesMax)
        throw malformed(`has ${lines.length} signatures, more than ${limits.noteSignaturesMax}`);
    return { text: note.slice(0, blank + 1), signatures: lines.map(parseSignature) };
}
function parseSignature(line) {
    const space = line.indexOf(" ", signaturePrefix.length);
    const name = line.slice(signaturePrefix.length, space);
    if (!line.startsWith(signaturePrefix) || space < 0 || !isKeyName(name))
        throw malformed(`has ${quote(line)} where a signature line should be`);
    const bytes = unbase64(line.slice(space + 1));
    if (bytes === undefined || bytes.length <= keyIdBytes)
        throw malformed(`has a signature of ${quote(name)} that is not base64 of a key id and a signature`);
    const keyId = new DataView(bytes.buffer).getUint32(0);
    return { name, keyId, signature: bytes.slice(keyIdBytes) };
}
function malformed(fault) {
    return refused("NOTE_MALFORMED", `Signed note ${fault}`);
}
export function matchKeys(note, origin, keys) {
    const own = keys.filter(({ name }) => name === origin);
    if (own.length === 0) {
        const names = [...new Set(keys.map(({ name }) => name))].join(", ");
        const [why] = keys.flatMap(({ name }) => generationsText(origin, name) ?? []);
        const given = names === "" ? "no key was given" : `the key is of ${names}`;
        return `the checkpoint is of ${origin}, and ${given}${why === undefined ? "" : `; ${why}`}`;
    }
    const message = encodeUtf8(note.text);
    const signatures = [];
    const unknown = [];
    for (const { name, keyId, signature } of note.signatures) {
        const key = own.find((candidate) => candidate.name === name && candidate.keyId === keyId);
        if (key === undefined)
            unknown.push(signerName({ name, keyId }));
        else if (signatures.some((other) => other.key === key))
            return `${signerName({ name, keyId })} signed twice`;
        else
            signatures.push({ publicKey: key.publicKey, message, signature, key });
    }
    if (signatures.length > 0)
        return { signatures, unknown };
    return `the checkpoint is signed by ${unknown.join(", ")}, and no such key was given`;
}
