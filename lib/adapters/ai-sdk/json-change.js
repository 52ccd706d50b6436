export function changeOf(before, after) {
    if (before === after)
        return undefined;
    if (after === undefined)
        return [];
    if (typeof before === "string" && typeof after === "string" && after.startsWith(before))
        return after.slice(before.length);
    if (!hasMembers(before) || !hasMembers(after) || Array.isArray(before) !== Array.isArray(after))
        return [after];
    const keys = Array.isArray(after)
        ? [...Object.keys(after), "length"]
        : new Set([...Object.keys(before), ...Object.keys(after)]);
    const changes = [];
    for (const key of keys) {
        const change = changeOf(memberOf(before, key), memberOf(after, key));
        if (change !== undefined)
            changes.push([key, change]);
    }
    return changes.length === 0 ? undefined : Object.fromEntries(changes);
}
export function changed(before, change) {
    if (typeof change === "string")
        return before + change;
    if (Array.isArray(change))
        return change[0];
    const members = Object.entries(change).map(([key, inner]) => [key, changed(memberOf(before, key), inner)]);
    if (Array.isArray(before))
        return Object.assign([...before], Object.fromEntries(members));
    const merged = new Map([...Object.entries(before), ...members]);
    return Object.fromEntries([...merged].filter(([, value]) => value !== undefined));
}
function hasMembers(value) {
    return typeof value === "object" && value !== null;
}
function memberOf(value, key) {
    return Object.hasOwn(value, key) ? value[key] : undefined;
}
