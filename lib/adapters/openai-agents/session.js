import { warnOfUnknownOptions } from "../../client/unknown-options.js";
import { SerialQueue } from "../../system/tasks/serial.js";
import { adapterNames, connect } from "../connect.js";
import { eraseContexts } from "../erase.js";
import { givenLabels, labelsMetadata } from "../labels.js";
import { nameOf, requiredId } from "../names.js";
import { givenUser, userMetadata, userOfRunContext } from "../user.js";
import { History } from "./history.js";
import { encodeItems } from "./layout.js";
import { planMutations, planTransaction } from "./rewrites.js";
import { addItems, changeAtEnd, changeHistory } from "./writer.js";
const optionNames = {
    ...adapterNames,
    sessionId: true,
    userId: true,
    labels: true,
};
// oxlint-disable-next-line typescript/no-explicit-any -- fits the SDK's item type without an import of the SDK
export class LedgerSession {
    acceptsRunContext = true;
    #ledger;
    #prefix;
    #sessionId;
    #user;
    #labels;
    #calls = new SerialQueue();
    constructor(options) {
        warnOfUnknownOptions("LedgerSession", options, optionNames);
        this.#ledger = connect(options);
        const { prefix = "openai/", sessionId = crypto.randomUUID() } = options;
        this.#prefix = prefix;
        this.#sessionId = requiredId("sessionId", sessionId);
        this.#user = givenUser(options.userId);
        this.#labels = labelsMetadata(givenLabels(options.labels));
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
    async addItems(items, run) {
        const encoded = encodeItems("items", items);
        await this.#inOrder((history) => addItems(history, encoded, this.#metadataOf(run)));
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
    async replaceHistoryWithCompaction(items, run) {
        const adds = encodeItems("items", items);
        await this.#inOrder((history) => changeAtEnd(history, { kind: "replace", removes: "all", adds }, this.#metadataOf(run)));
    }
    async applyHistoryTransaction(args, run) {
        await this.#change(planTransaction(args), run);
    }
    async applyHistoryMutations({ mutations }) {
        await this.#change(planMutations(mutations));
    }
    async erase() {
        await this.#inOrder(({ ledger, contextId }) => eraseContexts(ledger, [contextId], "session erased"));
    }
    #metadataOf(run) {
        return { ...userMetadata(this.#user ?? userOfRunContext(run?.context)), ...this.#labels };
    }
    #change(plan, run) {
        return this.#inOrder((history) => changeHistory(history, plan, this.#metadataOf(run)));
    }
    #inOrder(call) {
        return this.#calls.run(async () => await call(new History(this.#ledger, await this.getContextId())));
    }
}
