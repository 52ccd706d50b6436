export function requestOf(table, values) {
    const fields = Object.entries(table).flatMap(([key, filter]) => filter.field === false ? [] : [[filter.field ?? key, fieldOf(filter, values[key])]]);
    return Object.fromEntries(fields);
}
function fieldOf({ kind, default: initial = false }, value) {
    if (kind === "texts" || kind === "repeated")
        return [value ?? []].flat();
    if (kind === "list")
        return [...(value ?? [])];
    return value ?? { text: "", flag: initial, time: 0n }[kind];
}
