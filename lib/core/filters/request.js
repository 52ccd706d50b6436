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
export function revisionOf(table) {
    return olderReleases(table).length;
}
export function ignoredFilterOf(table, request, revision) {
    const ignoring = olderReleases(table).slice(revision);
    for (const [name, { field, ignoredUpTo: release, formerValue }] of Object.entries(table)) {
        if (field === false || release === undefined || !ignoring.includes(release))
            continue;
        const value = request[field ?? name];
        if (value === undefined)
            continue;
        if (Array.isArray(value) ? value.length > 0 : Boolean(value) && value !== formerValue)
            return { name, release };
    }
    return undefined;
}
function olderReleases(table) {
    const releases = new Set(Object.values(table).flatMap(({ ignoredUpTo }) => ignoredUpTo ?? []));
    return [...releases].toSorted((one, other) => one.localeCompare(other, "en", { numeric: true }));
}
