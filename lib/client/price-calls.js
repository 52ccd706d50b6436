import { readable } from "./conversations.js";
export function priceCalls(service, call) {
    return {
        async list({ model = "", signal } = {}) {
            return readable(await call(signal, (how) => service.listPrices({ model }, how)));
        },
        async set(model, given, { signal } = {}) {
            // A price that was returned has the rates of its `like` too.
            const terms = "like" in given && "model" in given && given.like ? { like: given.like } : given;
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
            return readable(await call(signal, (how) => service.loadPriceList({ data }, how)));
        },
        async unload({ signal } = {}) {
            const { removed } = await call(signal, (how) => service.unloadPriceList({}, how));
            return removed && readable(removed);
        },
    };
}
