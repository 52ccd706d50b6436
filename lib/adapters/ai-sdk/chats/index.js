import { checkOptions, signal } from "../../../client/options.js";
import { connect } from "../../connect.js";
import { nameOf } from "../../names.js";
import { unlessRefused } from "../follow.js";
import { handle } from "../routes/handle.js";
import { change } from "./change.js";
import { ChatLog } from "./chat-log.js";
import { eraseChat } from "./delete.js";
import { chatDirectory, checkedTitle } from "./directory.js";
import { stopRun } from "./end-run.js";
import { chatIdMetadata, keys } from "./layout.js";
import { move } from "./move.js";
import { ChatRefusal } from "./refusal.js";
import { checkedId, requestOf } from "./request.js";
import { respond } from "./respond.js";
import { replayRun } from "./resume.js";
import { save } from "./save.js";
import { settingsOf } from "./settings.js";
import { stateOf, statesOf } from "./state.js";
const chatOpeners = new WeakMap();
export function createChatStore(options) {
    const ledger = connect(options);
    const settings = settingsOf(options);
    const userPrefix = async () => `${settings.prefix}${await nameOf(settings.userId)}/`;
    const contextOf = async (id) => (await userPrefix()) + (await nameOf(checkedId("id", id)));
    const open = async (id) => new ChatLog(ledger, await contextOf(id), await chatIdMetadata(id));
    const directory = chatDirectory({ ledger, userPrefix, contextOf, onError: settings.onError });
    const openChat = async (id) => ({
        id,
        log: await open(id),
        directory,
        metadata: settings.metadata,
    });
    const state = async (id) => stateOf((await (await open(id)).read()).history);
    async function* followState(id, how = {}) {
        checkOptions("follow", how, { signal });
        yield* statesOf(await open(id), how.signal);
    }
    const reply = async (body, generate) => {
        try {
            const request = requestOf(body, settings.maxMessageBytes);
            return await respond(await open(request.chatId), request, generate, settings);
        }
        catch (error) {
            if (error instanceof ChatRefusal)
                return { response: error.toResponse() };
            throw error;
        }
    };
    const chats = {
        handle: (request, generate, how) => handle({ chats, request, generate, onError: settings.onError }, how),
        ...directory,
        contextOf,
        async respond(body, generate) {
            if (typeof generate !== "function")
                throw new TypeError("respond needs a function: give (history, signal) => streamText({ … })");
            const replying = reply(body, generate);
            // Some platforms end all work at once when the page leaves, even before the response has begun.
            settings.waitUntil(replying.then(({ stored }) => stored, () => { }));
            return (await replying).response;
        },
        resume: async (id) => replayRun(await (await open(id)).readIfRunning(), { isWhole: true }),
        load: async (id) => (await state(id)).messages,
        async *follow(id, how) {
            for await (const { messages } of followState(id, how))
                yield messages;
        },
        state,
        followState,
        switchBranch: async (id, messageId, index) => await switchBranch(await open(id), checkedId("messageId", messageId), index),
        async save(id, messages, how = {}) {
            checkOptions("save", how, { title: true });
            const { title: given } = how;
            const title = given === undefined || given === null ? undefined : checkedTitle(given);
            await save(await open(id), messages, settings);
            // An empty list makes no chat.
            if (title !== undefined && messages.length > 0)
                await directory.rename(id, title);
        },
        async move(id, target) {
            const openTarget = chatOpeners.get(target);
            if (openTarget === undefined)
                throw new TypeError("move needs a store: give createChatStore({ … }) with the other user's id");
            await move(await openChat(id), await openTarget(id));
        },
        stop: async (id) => await stop(await open(id)),
        async delete(id) {
            const log = await open(id);
            // A ledger that is full takes no request to stop, and no further words either.
            await stop(log).catch(unlessRefused);
            await eraseChat(log);
        },
    };
    chatOpeners.set(chats, openChat);
    return chats;
}
async function stop(log) {
    const { run } = (await log.readIfRunning()).history;
    if (run !== undefined)
        await stopRun(log, run);
    return run !== undefined;
}
async function switchBranch(log, messageId, index) {
    await change(log, ({ tree, run }) => {
        const shown = run?.fold.message.id === messageId ? run : tree.withId(messageId)[0];
        if (shown === undefined)
            throw new ChatRefusal(404, "the chat has no message with this messageId: load the chat again");
        const alternatives = tree.childrenOf(shown.parent).map(({ node }) => node);
        if (!alternatives.includes(shown.node))
            alternatives.push(shown.node);
        const chosen = Number.isInteger(index) ? alternatives[index] : undefined;
        if (chosen === undefined)
            throw new ChatRefusal(400, `index names no alternative: give a whole number from 0 to ${alternatives.length - 1}`);
        const isCurrent = chosen === run?.node || tree.pathTo(tree.head).some(({ node }) => node === chosen);
        return isCurrent ? [] : [{ key: keys.branch, metadata: { node: tree.newestBelow(chosen) }, value: {} }];
    });
}
