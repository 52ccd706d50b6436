import { refused } from "../reasons.js";
import { assert } from "../assert.js";
import { quote } from "../errors.js";
import { limits } from "../limits.js";
import { unlessThrown } from "../unless-thrown.js";
import { utf8Length } from "../utf8.js";
export function checkLogName(name) {
    if (isLogName(name))
        return;
    throw refused("LOG_NAME_INVALID", `log name ${quote(name)} is not 1 to ${limits.logNameBytesMax} letters, digits and . _ - /`, { field: "log_name", value: name.slice(0, 64), limit: limits.logNameBytesMax });
}
export function isLogName(name) {
    return name.length <= limits.logNameBytesMax && /^[A-Za-z0-9._/-]+$/.test(name);
}
export const firstGeneration = 1;
export function contextOrigin(logName, contextId, generation) {
    return nodeOrigin(`${logName}/${escapeContextId(contextId)}`, generation);
}
export function nodeOrigin(logName, generation) {
    assert(Number.isSafeInteger(generation) && generation >= firstGeneration, "generations begin with 1");
    return generation === firstGeneration ? logName : `${logName}@${generation}`;
}
export function parseNodeOrigin(origin) {
    const [logName, generation] = splitGeneration(origin);
    return generation === undefined || !isLogName(logName) ? undefined : { logName, generation };
}
export function isAboveItsLog(generation, origin) {
    return generation > Number(/@(\d+)$/.exec(origin)?.[1] ?? 1);
}
const timesFrom = 1_000_000_000_000;
export function generationsText(one, other) {
    const [log, first = 0] = splitGeneration(one);
    const [otherLog, second = 0] = splitGeneration(other);
    if (log !== otherLog || first === second)
        return undefined;
    const why = Math.max(first, second) >= timesFrom ? "a restore from a copy" : "a fork that superseded entries";
    return `${first > second ? one : other} is named as a later generation of the same log, but a name proves nothing: this may be ${why}, or a forgery`;
}
export function parseContextOrigin(origin) {
    // Neither an escaped id nor a generation has a slash.
    const slash = origin.lastIndexOf("/");
    const logName = origin.slice(0, Math.max(slash, 0));
    const segment = parseLogSegment(origin.slice(slash + 1));
    return segment === undefined || !isLogName(logName) ? undefined : { logName, ...segment };
}
export function parseLogSegment(text) {
    const [escaped, generation] = splitGeneration(text);
    const contextId = unescapeContextId(escaped);
    if (contextId === undefined || contextId === "")
        return undefined;
    if (utf8Length(contextId) > limits.contextIdBytesMax)
        return undefined;
    return generation === undefined ? undefined : { contextId, generation };
}
function splitGeneration(text) {
    const [name = "", digits, ...more] = text.split("@");
    if (digits === undefined)
        return [name, firstGeneration];
    const generation = Number(digits);
    const isWritten = /^[1-9][0-9]{0,15}$/.test(digits) && generation > firstGeneration;
    return [name, isWritten && Number.isSafeInteger(generation) && more.length === 0 ? generation : undefined];
}
export function escapeContextId(id) {
    assert(id.isWellFormed(), "context ids are well-formed text");
    return encodeURIComponent(id).replaceAll(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);
}
export function unescapeContextId(text) {
    if (!/^(?:[A-Za-z0-9._~-]|%[0-9A-F]{2})*$/.test(text))
        return undefined;
    const id = unlessThrown(() => decodeURIComponent(text));
    return id !== undefined && escapeContextId(id) === text ? id : undefined;
}
