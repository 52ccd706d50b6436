import { assert } from "../assert.js";
import { unhex } from "../hex.js";
import { limits } from "../limits.js";
import { sameBytes } from "../same-bytes.js";
import { withoutControls } from "../utf8.js";
import { DerReader, integerContent, malformed, shortElement, smallInteger, tags } from "./der.js";
export const sha256Oid = "608648016503040201";
export const tstInfoOid = "2a864886f70d0109100104";
const signedDataOid = "2a864886f70d010702";
const digestBytes = 32;
const nonceBytes = 8;
const statusCharactersMax = 200;
export function timestampRequest(digest, nonce) {
    assert(digest.length === digestBytes && nonce.length === nonceBytes, "a request has a digest and a nonce");
    const oid = shortElement(tags.oid, unhex(sha256Oid) ?? []);
    const algorithm = shortElement(tags.sequence, oid, shortElement(tags.null));
    return shortElement(tags.sequence, shortElement(tags.integer, [1]), shortElement(tags.sequence, algorithm, shortElement(tags.octets, digest)), shortElement(tags.integer, integerContent(nonce)), shortElement(tags.boolean, [0xff]));
}
export function answersRequest(stamp, digest, nonce) {
    return (sameBytes(stamp.digest, digest) &&
        stamp.nonce !== undefined &&
        sameBytes(stamp.nonce, integerContent(nonce)));
}
export function readTimestamp(response) {
    if (response.length > limits.timestampBytesMax)
        throw malformed(`has more than ${limits.timestampBytesMax} bytes`);
    const outer = new DerReader(response).enterLast();
    requireGranted(outer.enter());
    const token = outer.enterLast();
    if (token.oid() !== signedDataOid)
        throw malformed("is not signed data");
    const data = token.enterLast(tags.around).enterLast();
    data.take(tags.integer); // version
    data.take(tags.set); // digestAlgorithms
    const content = data.enter();
    if (content.oid() !== tstInfoOid)
        throw malformed("signs something other than a time");
    const wrapped = content.enterLast(tags.around);
    const signed = wrapped.take(tags.octets).content;
    wrapped.end();
    const certificates = data.optional(tags.around)?.content ?? new Uint8Array();
    data.optional(tags.around + 1); // crls
    const signers = data.enterLast(tags.set);
    const signer = signers.take(tags.sequence).content;
    signers.end();
    return { ...readInfo(new DerReader(signed).enterLast()), signed, certificates, signer };
}
function requireGranted(info) {
    const status = smallInteger(info.take(tags.integer));
    // 1 is "granted with modifications".
    if (status <= 1)
        return;
    const texts = new DerReader(info.optional(tags.sequence)?.content ?? new Uint8Array());
    let said = "";
    while (!texts.done)
        said += `: ${textOf(texts.take(tags.utf8).content).replaceAll("\n", " ")}`;
    throw malformed(`was not granted (status ${status})${withoutControls(said.slice(0, statusCharactersMax))}`);
}
function readInfo(info) {
    if (smallInteger(info.take(tags.integer)) !== 1)
        throw malformed("is not of version 1");
    info.take(tags.oid); // policy
    const imprint = info.enter();
    const algorithm = imprint.enter();
    const digest = imprint.take(tags.octets).content;
    imprint.end();
    if (algorithm.oid() !== sha256Oid || digest.length !== digestBytes)
        throw malformed("is of a digest that is not SHA-256");
    algorithm.optional(tags.null);
    algorithm.end();
    info.take(tags.integer); // serialNumber
    const time = readTime(info.take(tags.time).content);
    const accuracy = new DerReader(info.optional(tags.sequence)?.content ?? new Uint8Array());
    const seconds = smallInteger(accuracy.optional(tags.integer));
    const millis = smallInteger(accuracy.optional(tags.plain));
    const micros = smallInteger(accuracy.optional(tags.plain + 1));
    accuracy.end();
    info.optional(tags.boolean); // ordering
    const nonce = info.optional(tags.integer)?.content;
    info.optional(tags.around); // tsa
    info.optional(tags.around + 1); // extensions
    info.end();
    const timeMs = time.ms + seconds * 1000 + millis + Math.ceil((time.micros + micros) / 1000);
    return { timeMs, generatedMs: time.ms, digest, nonce };
}
function readTime(content) {
    const [, year, month, day, hour, minute, second, fraction = ""] = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(?:\.(\d+))?Z$/.exec(textOf(content)) ?? [];
    const digits = fraction.padEnd(6, "0");
    const iso = `${year}-${month}-${day}T${hour}:${minute}:${second}.${digits.slice(0, 3)}Z`;
    const date = new Date(iso);
    // Date makes 2 March of 30 February.
    if (date.toJSON() !== iso)
        throw malformed("has a time that is not valid");
    return { ms: date.getTime(), micros: Number(digits.slice(3, 6)) + (/[1-9]/.test(digits.slice(6)) ? 1 : 0) };
}
function textOf(bytes) {
    return new TextDecoder().decode(bytes);
}
