import { quote } from "../core/errors.js";
export function consumerCalls(service, call) {
    return {
        async *list({ signal } = {}) {
            for (let startAfter = ""; startAfter !== undefined;) {
                const request = { startAfter };
                const { consumers, more } = await call(signal, (how) => service.listConsumers(request, how));
                yield* consumers;
                startAfter = more ? consumers.at(-1)?.name : undefined;
            }
        },
        async get(name, { signal } = {}) {
            const { consumer } = await call(signal, (how) => service.getConsumer({ name }, how));
            if (consumer === undefined)
                throw new Error(`the answer does not describe consumer ${quote(name)}`);
            return consumer;
        },
        async save(name, { prefix = "", key = "", cursor }, { signal } = {}) {
            if (typeof cursor !== "string")
                throw new TypeError('cursor is missing: give that of an item, "now", or ""');
            await call(signal, (how) => service.saveConsumer({ name, prefix, key, cursor, reset: true }, how));
        },
        async delete(name, { signal } = {}) {
            return (await call(signal, (how) => service.deleteConsumer({ name }, how))).deleted;
        },
    };
}
