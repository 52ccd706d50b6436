import { itemMetadataOf } from "./layout.js";
export function planCompaction(summary, covered) {
    let basis = covered;
    return async (history, head) => {
        const { entries, newest } = await history.tail(head, Infinity);
        const ids = (basis ??= new Set(entries.map(({ id }) => id)));
        const [replaced, kept] = [
            entries.filter(({ id }) => ids.has(id)),
            entries.filter(({ id }) => !ids.has(id)),
        ];
        if (replaced.length < ids.size)
            return undefined;
        const through = replaced.reduce((last, { sequence }) => Math.max(last, Number(sequence)), head.sequence);
        // A marker cannot put items before an earlier marker, or among the removed ones.
        const copies = [];
        for (const entry of kept.filter(({ sequence }) => sequence <= through)) {
            const payload = await history.ledger.read(history.contextId, entry).text();
            copies.push({ key: entry.key, payload, metadata: itemMetadataOf(entry) });
        }
        return { kind: "replace", through, newest, removes: "all", adds: [...summary, ...copies] };
    };
}
