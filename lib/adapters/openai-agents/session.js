import { checkOptions } from "../../client/options.js";
import { SerialQueue } from "../../system/tasks/serial.js";
import { adapterRules, connect } from "../connect.js";
import { eraseContexts } from "../erase.js";
import { Fence } from "../fence.js";
import { givenLabels, labelsMetadata } from "../labels.js";
import { nameOf, requiredId } from "../names.js";
import { givenUser, memberOf, userMetadata, userOfRunContext } from "../user.js";
import { planCompaction } from "./compaction.js";
import { History } from "./history.js";
import { encodeItems } from "./layout.js";
import { CachedItems, ReadItems } from "./read-items.js";
import { planMutations, planTransaction } from "./rewrites.js";
import { RunFences } from "./run-fences.js";
import { callingStep } from "./sdk-caller.js";
import { addItems, changeHistory } from "./writer.js";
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
    #reads = new WeakMap();
    #cached = new CachedItems();
    #replacing;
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
        const step = callingStep();
        if (step === "inline")
            this.#replacing = "announced";
        else if (this.#replacing === "announced")
            this.#replacing = undefined;
        return await this.#inOrder(async (history) => {
            // A run that takes no items still has to know where the history ends.
            const { through, entries: last } = await history.tail(await history.head(), Math.max(limit, 1));
            const entries = limit > 0 ? last : [];
            const newFence = () => new Fence(this.#ledger, history.contextId, BigInt(through));
            if (run !== undefined)
                this.#fences.noteRead(run, newFence());
            this.#lastFences.answer = newFence();
            if (entries.length > 0)
                this.#lastFences.summary = newFence();
            const ids = new Set(idsOf(entries));
            if (step === "candidates")
                this.#cached.replace(ids);
            else if (step !== "backup" && step !== "inline") {
                this.#cached.noteRead(ids, limit);
                if (ids.size < limit)
                    this.#readsOf(run).noteRead(ids);
            }
            return await history.items(entries);
        });
    }
    async addItems(items, run) {
        const [step, replacing] = [callingStep(), this.#replacing];
        // A replacement that has failed has left the history as it was.
        if (step === "restore")
            return;
        const encoded = encodeItems("items", items);
        const basis = basisOf(items);
        if (replacing === "summary" && (step === "replace" || basis === "summary"))
            return await this.#storeSummary(items);
        if (replacing === "inline" && basis === "summary") {
            this.#replacing = undefined;
            return await this.replaceHistoryWithCompaction(items);
        }
        const add = async (history) => {
            const ids = idsOf(await addItems(history, encoded, this.#metadataOf(run)));
            const reads = this.#readsOf(run);
            reads.noteAdded(ids);
            this.#cached.noteRun(reads.all);
            if (step === "wrapper")
                for (const id of ids)
                    this.#cached.ids.add(id);
        };
        await this.#write(add, run, items, basis);
    }
    async popItem() {
        let item;
        await this.#change(async (history, head) => {
            const { entries, ...read } = await history.tail(head, 1);
            [item] = await history.items(entries);
            return entries.length === 0 ? undefined : { kind: "pop", ...read, removes: entries };
        });
        return item;
    }
    async clearSession() {
        const step = callingStep();
        const isInline = step === "wrapper" && this.#replacing === "announced";
        this.#replacing = step === "replace" ? "summary" : isInline ? "inline" : undefined;
        // The items that follow replace the history in one step.
        if (this.#replacing !== undefined || step === "restore")
            return;
        await this.#change(async (history, head) => {
            const { entries, ...read } = await history.tail(head, 1);
            this.#cached.replace([]);
            return entries.length === 0 && head.sequence === 0
                ? undefined
                : { kind: "clear", ...read, removes: "all" };
        });
    }
    async replaceHistoryWithCompaction(items, run) {
        const reads = this.#readsOf(run);
        await this.#compact(items, run, () => (run === undefined ? reads.all : reads.beforeLastRead), (history) => {
            throw changedMeanwhile(history);
        });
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
            this.#reads.delete(this);
            return eraseContexts(ledger, [contextId], "session erased");
        });
    }
    #metadataOf(run) {
        return { ...userMetadata(this.#user ?? userOfRunContext(run?.context)), ...this.#labels };
    }
    #readsOf(run) {
        const reads = this.#reads.get(run ?? this) ?? new ReadItems();
        this.#reads.set(run ?? this, reads);
        return reads;
    }
    #change(plan, run) {
        return this.#write(async (history) => {
            const made = await changeHistory(history, plan, this.#metadataOf(run));
            if (typeof made === "string")
                return;
            const reads = this.#readsOf(run);
            if (made.removes === "all")
                reads.noteReplaced([]);
            else
                reads.noteRemoved(idsOf(made.removes ?? []));
            reads.noteAdded(idsOf(made.added));
        }, run);
    }
    #storeSummary(items) {
        this.#replacing = undefined;
        const cached = this.#cached;
        return this.#compact(items, undefined, () => cached.ids, (history) => {
            if (cached.isStale)
                throw changedMeanwhile(history);
            cached.isStale = true;
        });
    }
    #compact(items, run, covered, onOutdated) {
        const summary = encodeItems("items", items);
        const compact = async (history) => {
            const made = await changeHistory(history, planCompaction(summary, covered()), this.#metadataOf(run));
            if (made === "no change" && (await history.fence?.isOpen()) !== false)
                onOutdated(history);
            if (typeof made === "string")
                return;
            const ids = idsOf(made.added.slice(0, summary.length));
            this.#readsOf(run).noteReplaced(ids);
            this.#cached.replace(ids);
        };
        return this.#write(compact, run, items, "summary");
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
function idsOf(entries) {
    return entries.map(({ id }) => id);
}
function changedMeanwhile({ contextId }) {
    return new Error(`the summary is not stored, because items that it covers were removed from ${JSON.stringify(contextId)} meanwhile: try again`);
}
function basisOf(items) {
    if (items.some((item) => memberOf(item, "type") === "compaction"))
        return "summary";
    return items.some((item) => memberOf(item, "status") !== undefined) ? "answer" : undefined;
}
