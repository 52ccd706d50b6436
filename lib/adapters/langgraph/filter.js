export function matchesFilter(value, filter) {
    if (typeof filter !== "object" || filter === null)
        return value === filter;
    if (typeof value !== "object" || value === null)
        return false;
    if (Array.isArray(filter))
        return (Array.isArray(value) && filter.every((wanted) => value.some((item) => matchesFilter(item, wanted))));
    return Object.entries(filter).every(([name, wanted]) => wanted === undefined || matchesFilter(value[name], wanted));
}
