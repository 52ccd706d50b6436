import { joinBytes } from "../join-bytes.js";
import { refused } from "../reasons.js";
import { assert } from "../assert.js";
import { base64, unbase64 } from "../base64.js";
import { quote } from "../errors.js";
import { limits } from "../limits.js";
import { asWritten } from "../text-file.js";
import { encodeUtf8 } from "../utf8.js";
export const publicKeyBytes = 32;
export const keyTypes = { log: 1, witness: 4 };
export function formatVerifierKey(name, publicKey, hasher, type = keyTypes.log) {
    assert(isKeyName(name), "a key has a name that can be written into a note");
    const id = formatKeyId(keyIdOf(name, publicKey, hasher, type));
    return `${name}+${id}+${base64(typedKey(publicKey, type))}`;
}
export function parseVerifierKey(received, hasher, type = keyTypes.log) {
    const text = asWritten(received);
    if (text.length > limits.verifierKeyBytesMax)
        throw invalidKey(text, `has ${text.length} characters, more than ${limits.verifierKeyBytesMax}`);
    if (/[\r\n]/.test(text))
        throw invalidKey(text, "has a line break, and a key is one line without its end");
    const parts = text.split("+");
    const [name = "", id = ""] = parts;
    // The base64 of the key may have a plus, too.
    if (parts.length < 3)
        throw invalidKey(text, "is not <name>+<key id>+<key>");
    if (!isKeyName(name))
        throw invalidKey(text, "has an empty name or one with spaces");
    if (!/^[0-9a-f]{8}$/.test(id))
        throw invalidKey(text, "has a key id that is not 8 lower-case hexadecimal digits");
    const typed = unbase64(parts.slice(2).join("+"));
    if (typed === undefined)
        throw invalidKey(text, "has a key that is not base64");
    if (typed[0] !== type || typed.length !== 1 + publicKeyBytes)
        throw invalidKey(text, `is not of type ${type} (Ed25519${type === keyTypes.log ? "" : " cosignatures"}) with 32 bytes`);
    const publicKey = typed.slice(1);
    const keyId = keyIdOf(name, publicKey, hasher, type);
    if (formatKeyId(keyId) !== id)
        throw invalidKey(text, `has key id ${id}, and its name and key give ${formatKeyId(keyId)}`);
    return { name, keyId, publicKey };
}
export function keyIdOf(name, publicKey, hasher, type = keyTypes.log) {
    assert(publicKey.length === publicKeyBytes, "an Ed25519 public key has 32 bytes");
    const named = joinBytes([encodeUtf8(`${name}\n`), typedKey(publicKey, type)]);
    return new DataView(hasher.sha256(named).buffer).getUint32(0);
}
export function formatKeyId(keyId) {
    return keyId.toString(16).padStart(8, "0");
}
export function isKeyName(name) {
    return name !== "" && name.isWellFormed() && !/[+\p{White_Space}\p{Cc}]/u.test(name);
}
function typedKey(publicKey, type) {
    return joinBytes([Uint8Array.of(type), publicKey]);
}
function invalidKey(text, fault) {
    return refused("VERIFIER_KEY_INVALID", `verifier key ${quote(text)} ${fault}`, {
        field: "key",
        value: text.slice(0, 64),
    });
}
export function signerName({ name, keyId }) {
    return `${name}+${formatKeyId(keyId)}`;
}
