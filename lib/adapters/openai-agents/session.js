import { SerialQueue } from "../../tasks/serial.js";
import { connect } from "../connect.js";
import { eraseContexts } from "../erase.js";
import { nameOf, requiredId } from "../names.js";
import { History } from "./history.js";
import { encodeItems } from "./layout.js";
import { planMutations, planTransaction } from "./rewrites.js";
import { addItems, changeAtEnd, changeHistory } from "./writer.js";
// oxlint-disable-next-line typescript/no-explicit-any -- fits the SDK's item type without an import of the SDK
export class LedgerSession {
    #ledger;
    #prefix;
    #sessionId;
    #calls = new SerialQueue();
    constructor(options) {
        this.#ledger = connect(options);
        const { prefix = "openai/", sessionId = crypto.randomUUID() } = options;
        this.#prefix = prefix;
        this.#sessionId = requiredId("sessionId", sessionId);
    }
    getSessionId() {
        return Promise.resolve(this.#sessionId);
    }
    async getContextId() {
        return this.#prefix + (await nameOf(this.#sessionId));
    }
    async getItems(limit = Infinity) {
        if (!Number.isInteger(limit) && Math.abs(limit) !== Infinity)
            throw new TypeError(`limit is ${String(limit)}: give a whole number, or undefined for all items`);
        if (limit <= 0)
            return [];
        return await this.#inOrder(async (history) => {
            const { entries } = await history.tail(await history.head(), limit);
            return await history.items(entries);
        });
    }
    async addItems(items) {
        const encoded = encodeItems("items", items);
        await this.#inOrder((history) => addItems(history, encoded));
    }
    async popItem() {
        let item;
        await this.#change(async (history, head) => {
            const { through, entries } = await history.tail(head, 1);
            [item] = await history.items(entries);
            return entries.length === 0 ? undefined : { kind: "pop", through, removes: entries };
        });
        return item;
    }
    async clearSession() {
        await this.#change(async (history, head) => {
            const { through, entries } = await history.tail(head, 1);
            return entries.length === 0 && head.sequence === 0
                ? undefined
                : { kind: "clear", through, removes: "all" };
        });
    }
    async replaceHistoryWithCompaction(items) {
        const adds = encodeItems("items", items);
        await this.#inOrder((history) => changeAtEnd(history, { kind: "replace", removes: "all", adds }));
    }
    async applyHistoryTransaction(args) {
        await this.#change(planTransaction(args));
    }
    async applyHistoryMutations({ mutations }) {
        await this.#change(planMutations(mutations));
    }
    async erase() {
        await this.#inOrder(({ ledger, contextId }) => eraseContexts(ledger, [contextId], "session erased"));
    }
    #change(plan) {
        return this.#inOrder((history) => changeHistory(history, plan));
    }
    #inOrder(call) {
        return this.#calls.run(async () => await call(new History(this.#ledger, await this.getContextId())));
    }
}
