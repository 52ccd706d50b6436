const unreadable = {
    "meta.id": { ">=": "" },
    "json.metadata.source": { "!=": ["input", "loop", "update", "fork"] },
};
const listedFirst = 16;
export async function* threadContexts(ledger, prefix, filter) {
    const fields = Object.entries(filter)
        .filter(([name, value]) => /^\w+$/.test(name) && (typeof value === "string" || Number.isSafeInteger(value)))
        .map(([name, value]) => [`json.metadata.${name}`, String(value)]);
    const contextsWith = async (where) => (await ledger.count({ prefix, where, groupBy: ["context"] })).groups.map(({ group }) => group["context"] ?? "");
    const matching = async () => new Set([...(await contextsWith(unreadable)), ...(await contextsWith(Object.fromEntries(fields)))]);
    let count = 0;
    for await (const { contextId } of ledger.list({ prefix })) {
        yield contextId;
        count += 1;
        // If the count fails, as beside a silent node, the list goes on.
        const found = count === listedFirst && fields.length > 0 && (await matching().catch(() => undefined));
        if (found)
            return yield* [...found].filter((each) => each > contextId).sort();
    }
}
