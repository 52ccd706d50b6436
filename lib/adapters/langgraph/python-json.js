import { parseUnrounded } from "../../client/long-numbers.js";
import { isObject } from "../json.js";
const kindPrefix = "__python__:";
const pythonsOwn = /(?:^|[:,[])-?\d{16,}(?:$|[,\]}])|"__python__:/;
export function needsPythonLoader(text) {
    return pythonsOwn.test(text);
}
export async function loadPythonJson(serde, text) {
    const mark = crypto.randomUUID();
    const numbers = new Map();
    const marked = JSON.stringify(parseUnrounded(text), function (name, value) {
        if (name.startsWith(kindPrefix) && JSON.stringify(value) === '{"lc":2,"type":"undefined"}')
            return undefined;
        const parsed = this[name];
        // Only a long number has a method in parsed JSON.
        if (!isObject(parsed) || typeof parsed["toJSON"] !== "function")
            return value;
        const standIn = `${mark}:${numbers.size}`;
        // LangChain copies every object in a message without its methods, unless it has this mark.
        numbers.set(standIn, Object.defineProperty(parsed, "lc_serializable", { value: true }));
        return standIn;
    });
    const loaded = await serde.loadsTyped("json", marked);
    return numbers.size === 0 ? loaded : withNumbers(loaded, numbers);
}
function withNumbers(value, numbers) {
    if (typeof value !== "object" || value === null || ArrayBuffer.isView(value))
        return numbers.get(value) ?? value;
    if (value instanceof Set)
        return new Set(withNumbers([...value], numbers));
    if (value instanceof Map)
        return new Map(withNumbers([...value], numbers));
    for (const [name, member] of Object.entries(value))
        Reflect.set(value, name, withNumbers(member, numbers));
    return value;
}
