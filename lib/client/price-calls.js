import { furtherRates } from "../core/price-rates.js";
import { readable } from "./conversations.js";
import { explainUnimplemented } from "./failure.js";
export function priceCalls(service, callWithRetries) {
    const call = (signal, send) => callWithRetries(signal, send).catch(explain);
    const callForList = (signal, send) => callWithRetries(signal, send).catch(explainForList);
    return {
        async list({ model = "", signal } = {}) {
            return readable(await call(signal, (how) => service.listPrices({ model }, how)));
        },
        async set(model, given, { signal } = {}) {
            // A price that was returned has the rates of its `like` too.
            const terms = "like" in given && "model" in given && given.like ? { like: given.like } : given;
            if (isUnknownToOldServers(terms)) {
                const { builtInDate } = await call(signal, (how) => service.listPrices({ model }, how));
                if (builtInDate === "")
                    throw new Error(`the server knows only the rates input, output, cached and cacheWrite: ${update}`);
            }
            const { price } = await call(signal, (how) => service.setPrice({ price: { ...terms, model, from: given.from ?? "" } }, how));
            if (price === undefined)
                throw new Error("the answer does not describe a price");
            return readable(price);
        },
        async remove(model, { from = "", signal } = {}) {
            const { removed } = await call(signal, (how) => service.removePrices({ model, from }, how));
            return readable(removed);
        },
        async load(file, { signal } = {}) {
            const data = typeof file === "string" ? new TextEncoder().encode(file) : file;
            return readable(await callForList(signal, (how) => service.loadPriceList({ data }, how)));
        },
        async unload({ signal } = {}) {
            const { removed } = await callForList(signal, (how) => service.unloadPriceList({}, how));
            return removed && readable(removed);
        },
    };
}
function isUnknownToOldServers(terms) {
    const isNew = (field) => field !== "cached" && field !== "cacheWrite";
    return (terms.like !== undefined || furtherRates.some(({ field }) => isNew(field) && terms[field] !== undefined));
}
const update = "it is of version 0.5.0 or older; update it";
const explainForList = explainUnimplemented(`the server cannot load a price list: ${update}`);
const explain = explainUnimplemented("the server keeps no prices: it is of version 0.4.0 or older, or no ledger; update it, or check the address");
