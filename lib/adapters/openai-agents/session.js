import { checkOptions } from "../../client/options.js";
import { SerialQueue } from "../../system/tasks/serial.js";
import { adapterRules, connect } from "../connect.js";
import { eraseContexts } from "../erase.js";
import { Fence } from "../fence.js";
import { givenLabels, labelsMetadata } from "../labels.js";
import { nameOf, requiredId } from "../names.js";
import { givenUser, memberOf, userMetadata, userOfRunContext } from "../user.js";
import { History } from "./history.js";
import { encodeItems } from "./layout.js";
import { planMutations, planTransaction } from "./rewrites.js";
import { RunFences } from "./run-fences.js";
import { addItems, changeAtEnd, changeHistory } from "./writer.js";
const optionRules = {
    ...adapterRules,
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
    #fences = new RunFences();
    #lastFences = {};
    constructor(options) {
        checkOptions("LedgerSession", options, optionRules);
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
    async getItems(limit = Infinity, run) {
        if (!Number.isInteger(limit) && Math.abs(limit) !== Infinity)
            throw new TypeError(`limit is ${String(limit)}: give a whole number, or undefined for all items`);
        if (limit <= 0)
            return [];
        return await this.#inOrder(async (history) => {
            const { through, entries } = await history.tail(await history.head(), limit);
            const newFence = () => new Fence(this.#ledger, history.contextId, BigInt(through));
            if (run !== undefined)
                this.#fences.noteRead(run, newFence());
            this.#lastFences.answer = newFence();
            if (entries.length > 0)
                this.#lastFences.summary = newFence();
            return await history.items(entries);
        });
    }
    async addItems(items, run) {
        const encoded = encodeItems("items", items);
        await this.#write((history) => addItems(history, encoded, this.#metadataOf(run)), run, items, basisOf(items));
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
        const change = { kind: "replace", removes: "all", adds };
        await this.#write((history) => changeAtEnd(history, change, this.#metadataOf(run)), run, items, "summary");
    }
    async applyHistoryTransaction(args, run) {
        await this.#change(planTransaction(args), run);
    }
    async applyHistoryMutations({ mutations }) {
        await this.#change(planMutations(mutations));
    }
    async erase() {
        await this.#inOrder(({ ledger, contextId }) => {
            delete this.#lastFences.answer;
            return eraseContexts(ledger, [contextId], "session erased");
        });
    }
    #metadataOf(run) {
        return { ...userMetadata(this.#user ?? userOfRunContext(run?.context)), ...this.#labels };
    }
    #change(plan, run) {
        return this.#write((history) => changeHistory(history, plan, this.#metadataOf(run)), run);
    }
    #write(write, run, items, basis) {
        return this.#inOrder(async ({ ledger, contextId }) => {
            const fence = (run && (await this.#fences.forWrite(run, items))) ?? (basis && this.#lastFences[basis]);
            // A read leads to one answer, and to one summary.
            if (basis !== undefined)
                this.#lastFences[basis] = undefined;
            if ((await fence?.allowsWrite()) !== false)
                await write(new History(ledger, contextId, fence));
        });
    }
    #inOrder(call) {
        return this.#calls.run(async () => await call(new History(this.#ledger, await this.getContextId())));
    }
}
function basisOf(items) {
    if (items.some((item) => memberOf(item, "type") === "compaction"))
        return "summary";
    return items.some((item) => memberOf(item, "status") !== undefined) ? "answer" : undefined;
}
