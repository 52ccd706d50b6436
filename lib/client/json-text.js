const remedies = {
    Map: "give Object.fromEntries(map)",
    Set: "give [...set]",
    Error: "give its fields, such as { name: error.name, message: error.message }",
    RegExp: "give its source",
    Promise: "await it",
};
const bytesRemedy = "give bytes as base64, and numbers as an array";
export function jsonText(value, subject) {
    const fault = faultOf(value, "", []);
    if (fault === undefined)
        return JSON.stringify(value);
    const path = fault.path.toReversed().map(stepText).join("");
    throw new TypeError(`${subject}${path} is ${fault.what}, which JSON cannot hold: ${fault.remedy}`);
}
function faultOf(value, name, parents) {
    if (typeof value === "string" || typeof value === "boolean" || value === null)
        return undefined;
    if (ArrayBuffer.isView(value))
        return faultWith(`of type ${tagOf(value)}`, bytesRemedy);
    const toJSON = typeof value === "number" ? undefined : value?.toJSON;
    if (typeof toJSON !== "function")
        return faultOfWritten(value, parents);
    const written = toJSON.call(value, String(name));
    if (written === null && tagOf(value) === "Date")
        return faultWith("an invalid Date", "give a valid one");
    return written === undefined && typeof name === "string" && parents.length > 0
        ? undefined
        : faultOfWritten(written, parents);
}
function faultOfWritten(value, parents) {
    if (typeof value === "number")
        return Number.isFinite(value) ? undefined : faultWith(String(value), "give null or a text");
    if (typeof value === "string" || typeof value === "boolean" || value === null)
        return undefined;
    if (value === undefined)
        return faultWith("undefined", "give null");
    if (typeof value === "bigint")
        return faultWith("a bigint", "give String(value) or Number(value)");
    if (typeof value !== "object")
        return faultWith(`a ${typeof value}`, "leave it out");
    if (parents.includes(value))
        return faultWith("a circular reference", "leave it out");
    parents.push(value);
    const fault = Array.isArray(value) ? faultInList(value, parents) : faultInObject(value, parents);
    parents.pop();
    return fault;
}
function faultInList(list, parents) {
    for (let at = 0; at < list.length; at++) {
        const fault = faultOf(list[at], at, parents);
        if (fault === undefined)
            continue;
        fault.path.push(at);
        return fault;
    }
    return undefined;
}
function faultInObject(object, parents) {
    const names = Object.keys(object);
    const prototype = Object.getPrototypeOf(object);
    if (prototype !== Object.prototype && prototype !== null) {
        const tag = object instanceof Error ? "Error" : tagOf(object);
        if (["Number", "String", "Boolean"].includes(tag))
            return faultOfWritten(object.valueOf(), parents);
        // An instance without fields has its contents elsewhere. The literals of another realm have another `Object.prototype`.
        if (Object.hasOwn(remedies, tag) || (names.length === 0 && !isLiteralPrototype(prototype)))
            return faultWith(`of type ${tag === "Object" ? object.constructor?.name || tag : tag}`, remedies[tag] ??
                (tag.endsWith("ArrayBuffer") ? bytesRemedy : "give a plain object with its contents"));
    }
    for (const name of names) {
        const member = object[name];
        const fault = member === undefined ? undefined : faultOf(member, name, parents);
        if (fault === undefined)
            continue;
        fault.path.push(name);
        return fault;
    }
    return undefined;
}
function isLiteralPrototype(prototype) {
    return Object.getPrototypeOf(prototype) === null && Object.keys(prototype).length === 0;
}
function tagOf(value) {
    return Object.prototype.toString.call(value).slice("[object ".length, -1);
}
function faultWith(what, remedy) {
    return { what, remedy, path: [] };
}
function stepText(step) {
    if (typeof step === "number")
        return `[${step}]`;
    return /^[a-z_$][\w$]{0,63}$/i.test(step) ? `.${step}` : `[${JSON.stringify(step.slice(0, 64))}]`;
}
