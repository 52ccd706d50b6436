import { erasureKey } from "../../erase.js";
import { concurrently } from "./concurrently.js";
import { currentItem } from "./items.js";
import { hasKind, itemKinds, itemNameOf, namespaceOf, stateKinds } from "./layout.js";
export class ItemScan {
    #ledger;
    #storePrefix;
    #passes;
    #lastSequences = new Map();
    #hasErasure = new Map();
    constructor(ledger, storePrefix, passes) {
        this.#ledger = ledger;
        this.#storePrefix = storePrefix;
        this.#passes = passes;
    }
    async read(prefix) {
        const current = new Map();
        const entries = this.#ledger.scan({ prefix, where: { "meta.kind": stateKinds }, keepParts: true, onGap });
        for await (const { contextId: context, entry } of entries) {
            const item = { context, entry };
            this.#lastSequences.set(context, entry.sequence);
            if (hasKind(entry, itemKinds))
                current.set(itemNameOf(item), item);
            else
                current.delete(itemNameOf(item));
        }
        const items = [...current.values()].filter(({ context }) => namespaceOf(this.#storePrefix, context));
        const passes = await concurrently(items, this.#passes);
        return items.filter((_, at) => passes[at]);
    }
    async confirmed(items, wanted) {
        let found = [];
        for (let checked = 0; found.length < wanted && checked < items.length;) {
            const next = items.slice(checked, checked + wanted - found.length);
            const current = await concurrently(next, (item) => this.#confirm(item));
            found = found.concat(current.filter((item) => item !== undefined));
            checked += next.length;
        }
        return found;
    }
    async #confirm(item) {
        const { context } = item;
        if (!this.#hasErasure.has(context))
            this.#hasErasure.set(context, this.#hasLaterErasure(context));
        if (!(await this.#hasErasure.get(context)))
            return item;
        const entry = await currentItem(this.#ledger, context, item.entry.key);
        if (entry === undefined)
            return undefined;
        const now = { context, entry };
        return entry.sequence === item.entry.sequence || (await this.#passes(now)) ? now : undefined;
    }
    async #hasLaterErasure(context) {
        const records = await this.#ledger.last(context, { key: erasureKey, limit: 1 });
        return records.some(({ sequence }) => sequence > (this.#lastSequences.get(context) ?? 0n));
    }
}
function onGap(gap) {
    if (!/^node .* did not answer/.test(gap))
        throw new Error(`the search would miss items (${gap}): tell the operator`);
    // oxlint-disable-next-line no-console -- BaseStore has no way to report an incomplete answer
    console.warn(`converge-ledger: a search of the store may have missed items: ${gap}`);
}
