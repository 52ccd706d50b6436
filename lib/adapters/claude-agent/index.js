import { callback, checkOptions, partOf } from "../../client/options.js";
import { gapReason } from "../../core/tidying.js";
import { inLanes } from "../../system/in-lanes.js";
import { callsMax } from "../concurrently.js";
import { adapterRules, connect } from "../connect.js";
import { eraseContexts, erasedRangeOf, isErasureRecord } from "../erase.js";
import { Fence, lateWriteReason } from "../fence.js";
import { KeyedSerialQueue } from "../../system/tasks/serial.js";
import { givenLabels, labelsMetadata } from "../labels.js";
import { encodeName, idOf, nameOf, requiredNameOf } from "../names.js";
import { userMetadata, userResolver } from "../user.js";
import { withStandIns } from "./chain.js";
import { continuesConversation, extentOf, isDeleted } from "./late-lines.js";
import { staleSummaryReason, Summaries } from "./summaries.js";
import { appendLines, isLine, readLine } from "./transcript.js";
const optionRules = {
    ...adapterRules,
    foldSessionSummary: callback,
    onErased: callback,
    userId: true,
    labels: true,
};
const checkKey = partOf({ projectKey: true, sessionId: true, subpath: true });
export class LedgerSessionStore {
    listSessionSummaries;
    #ledger;
    #prefix;
    #summaries;
    #onErased;
    #userOf;
    #labels;
    #writes = new KeyedSerialQueue();
    constructor(options) {
        checkOptions("LedgerSessionStore", options, optionRules);
        this.#ledger = connect(options);
        this.#prefix = options.prefix ?? "claude/";
        this.#userOf = userResolver(options.userId);
        this.#labels = labelsMetadata(givenLabels(options.labels));
        // oxlint-disable-next-line no-console -- the SDK has no way to report an incomplete transcript
        this.#onErased = options.onErased ?? console.warn;
        if (options.foldSessionSummary === undefined)
            return;
        const summaries = new Summaries(this.#ledger, options.foldSessionSummary);
        this.#summaries = summaries;
        this.listSessionSummaries = (projectKey) => this.#listSummaries(summaries, projectKey);
    }
    async contextOf(key) {
        checkKey(key, "the key", "LedgerSessionStore");
        const { projectKey, sessionId, subpath } = key;
        const session = `${await this.#projectOf(projectKey)}/${await requiredNameOf("sessionId", sessionId)}`;
        return subpath === undefined ? session : `${session}/${await requiredNameOf("subpath", subpath)}`;
    }
    async append(key, entries) {
        const lines = [...entries];
        if (lines.length === 0)
            return;
        const user = this.#userOf(key);
        await this.#inOrder(key, async () => {
            const contextId = await this.contextOf(key);
            const id = key.subpath ?? key.sessionId;
            const name = encodeName(id);
            const metadata = {
                ...(name !== (await nameOf(id)) && { name }),
                ...userMetadata(user),
                ...this.#labels,
            };
            const extent = await extentOf(this.#ledger, contextId);
            if (continuesConversation(lines) && (await isDeleted(this.#ledger, contextId, extent)))
                return;
            if (key.subpath !== undefined && (await this.#isSessionDeleted(key)))
                return;
            const receipts = await appendLines(this.#ledger, contextId, lines, metadata, extent.deletion);
            if (!(await new Fence(this.#ledger, contextId, extent.latest).keeps(receipts)))
                return;
            // The lines are stored. Without this summary a list only reads more of them.
            if (key.subpath === undefined)
                await this.#summaries?.update(contextId, key, receipts).catch(() => { });
        });
    }
    async load(key) {
        const contextId = await this.contextOf(key);
        const lines = [];
        const uuids = new Set();
        const lost = [];
        let firstGap;
        let deletedThrough = 0;
        for await (const entry of this.#ledger.get(contextId)) {
            if (isLine(entry)) {
                const line = await readLine(this.#ledger, contextId, entry);
                if (line === undefined)
                    lost.push(entry.sequence);
                // A copy from a dump has lost the idempotency keys that keep a line from being stored again.
                else if (!line.uuid || !uuids.has(line.uuid))
                    lines.push(line);
                uuids.add(line?.uuid);
            }
            else if (entry.erased?.reason === gapReason)
                firstGap ??= entry.sequence;
            else if (isErasureRecord(entry) && entry.json().whole)
                deletedThrough = erasedRangeOf(entry).to;
            else if (entry.erased !== undefined &&
                ![staleSummaryReason, lateWriteReason].includes(entry.erased.reason))
                lost.push(entry.sequence);
        }
        if (lines.length === 0)
            return null;
        const firstLost = lost.find((sequence) => sequence > deletedThrough);
        const chained = (firstLost ?? firstGap) === undefined ? lines : withStandIns(lines);
        // A gap in a copy may be that of a deletion or of a summary, which leave the chain whole.
        const first = firstLost ?? (chained.length > lines.length ? firstGap : undefined);
        if (first !== undefined)
            this.#onErased(new Error(`the transcript ${contextId} is incomplete, because entry ${first} is erased or unreadable: delete the session, or set onErased to accept this`));
        return chained;
    }
    async listSessions(projectKey) {
        const sessions = await this.#below(await this.#projectOf(projectKey));
        return sessions.map(({ id, mtime }) => ({ sessionId: id, mtime }));
    }
    async listSubkeys({ projectKey, sessionId }) {
        return (await this.#below(await this.contextOf({ projectKey, sessionId }))).map(({ id }) => id);
    }
    async delete(key) {
        await this.#inOrder(key, async () => {
            const own = await this.contextOf(key);
            const subagents = [];
            const unanswered = [];
            const below = {
                prefix: `${own}/`,
                // An earlier erasure may not be confirmed yet.
                withErased: true,
                onUnanswered: (nodes) => unanswered.push(...nodes),
            };
            if (key.subpath === undefined)
                for await (const { contextId } of this.#ledger.list(below))
                    subagents.push(contextId);
            await eraseContexts(this.#ledger, [...subagents, own], "session deleted");
            if (unanswered.length > 0)
                throw new Error(`${unanswered.join(", ")} did not answer, and may have transcripts of subagents: delete the session again later`);
        });
    }
    async #isSessionDeleted({ projectKey, sessionId }) {
        const contextId = await this.contextOf({ projectKey, sessionId });
        return await isDeleted(this.#ledger, contextId, await extentOf(this.#ledger, contextId));
    }
    async #projectOf(projectKey) {
        return this.#prefix + (await requiredNameOf("projectKey", projectKey));
    }
    async #below(parent) {
        const found = [];
        for await (const { contextId, lastAppendedAtNs } of this.#ledger.list({ prefix: `${parent}/` })) {
            const name = contextId.slice(parent.length + 1);
            const id = name.includes("/") ? undefined : (idOf(name) ?? (await this.#longIdIn(contextId, name)));
            if (id !== undefined)
                found.push({ id, mtime: Number(lastAppendedAtNs / 1000000n) });
        }
        return found;
    }
    async #longIdIn(contextId, name) {
        if (!name.includes("~"))
            return undefined;
        for await (const { metadata } of this.#ledger.get(contextId, { newestFirst: true })) {
            const id = idOf(metadata["name"] ?? "");
            if (id !== undefined && (await nameOf(id)) === name)
                return id;
        }
        return undefined;
    }
    async #listSummaries(summaries, projectKey) {
        const found = await inLanes(await this.listSessions(projectKey), callsMax, async ({ sessionId, mtime }) => {
            const key = { projectKey, sessionId };
            const { data } = await summaries.read(await this.contextOf(key), key);
            return data === undefined ? [] : [{ sessionId, mtime, data }];
        });
        return found.flat();
    }
    async #inOrder({ projectKey, sessionId }, write) {
        await this.#writes.run(JSON.stringify([projectKey, sessionId]), write);
    }
}
