const step = /\[[^\]]*\]|\{[^}]*\}|[^.[{]+/g;
export function textsAt(value, path) {
    return valuesAt(value, path).flatMap((found) => {
        if (found === null || found === undefined)
            return [];
        return typeof found === "string" ? found : JSON.stringify(found, null, 2);
    });
}
function valuesAt(value, path) {
    const steps = path === "$" ? [] : (path.match(step) ?? []);
    return steps.reduce((values, name) => values.flatMap((each) => childrenAt(each, name)), [value]);
}
function childrenAt(value, name) {
    if (typeof value !== "object" || value === null)
        return [];
    if (name === "*")
        return Object.values(value);
    const inner = name.slice(1, -1);
    if (name.startsWith("{"))
        return inner.split(",").flatMap((path) => valuesAt(value, path.trim()));
    if (!name.startsWith("["))
        return Object.hasOwn(value, name) ? [Reflect.get(value, name)] : [];
    if (!Array.isArray(value))
        return [];
    if (inner === "*")
        return value;
    return /^-?\d+$/.test(inner) ? [value.at(Number(inner))] : [];
}
