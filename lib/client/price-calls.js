import { readable } from "./conversations.js";
import { explainUnimplemented } from "./failure.js";
export function priceCalls(service, callWithRetries) {
    const call = (signal, send) => callWithRetries(signal, send).catch(explain);
    return {
        async list({ model = "", signal } = {}) {
            return readable(await call(signal, (how) => service.listPrices({ model }, how)));
        },
        async set(model, { from = "", ...rates }, { signal } = {}) {
            const { price } = await call(signal, (how) => service.setPrice({ price: { ...rates, model, from } }, how));
            if (price === undefined)
                throw new Error("the answer does not describe a price");
            return readable(price);
        },
        async remove(model, { from = "", signal } = {}) {
            const { removed } = await call(signal, (how) => service.removePrices({ model, from }, how));
            return readable(removed);
        },
    };
}
const explain = explainUnimplemented("the server keeps no prices: it is of version 0.4.0 or older, or no ledger; update it, or check the address");
