const separators = { command: "-", http: "_", mcp: "_", python: "_" };
export function filtersOf(table, where) {
    const wordingOf = (filter) => (where === "javascript" || where === "python" ? undefined : filter[where]) ?? {};
    const nameOf = (key) => where === "javascript" ? key : key.replaceAll(/[A-Z]/g, `${separators[where]}$&`).toLowerCase();
    const offered = Object.entries(table)
        .filter(([, { only }]) => only?.includes(where) ?? true)
        .map(([key, filter]) => {
        const { name = nameOf(key), help = filter.help } = wordingOf(filter);
        return { ...filter, key, name, help };
    });
    const placed = (before) => offered
        .filter((filter) => wordingOf(filter).before === before)
        .flatMap((filter) => [...placed(filter.key), filter]);
    return placed(undefined);
}
export function valuesOf(table, where, valueOf) {
    const values = filtersOf(table, where).map((filter) => [filter.key, valueOf(filter)]);
    return Object.fromEntries(values);
}
export function emptyFilterOf(table, where, valueOf) {
    const empty = filtersOf(table, where).find((filter) => filter.refusesEmpty?.includes(where) === true && valueOf(filter) === "");
    return empty && { name: empty.name, remedy: `give ${empty.wanted ?? "a value"}, or leave it out` };
}
