import { checkOptions } from "../../../client/options.js";
import { ChatApi, ChatRequestError, pathOf } from "./api.js";
import { ChatSync } from "./chat-sync.js";
import { Turn } from "./turn.js";
export { ChatRequestError };
const clientRules = {
    api: true,
    headers: true,
    credentials: true,
    body: true,
    fetch: true,
};
export function createChatClient(options = {}) {
    checkOptions("createChatClient", options, clientRules);
    const api = new ChatApi(options);
    const turns = new Map();
    const turnOf = (id) => {
        const turn = turns.get(id) ?? new Turn(api.address + pathOf(id));
        turns.set(id, turn);
        return turn;
    };
    const post = async (id, action, body) => {
        await api.call("POST", pathOf(id, action), { body });
    };
    return {
        open: (Chat, init) => openChat(Chat, init, api, turnOf),
        load: async (id) => (await api.read(pathOf(id))).messages,
        async list(asked = {}) {
            checkOptions("list", asked, { text: true, pageToken: true, limit: true });
            const query = new URLSearchParams();
            for (const [name, value] of Object.entries(asked))
                if (value !== undefined)
                    query.set(name, `${value}`);
            const page = await api.read(`?${query.toString()}`);
            return { ...page, chats: page.chats.map((chat) => ({ ...chat, updatedAt: new Date(chat.updatedAt) })) };
        },
        rename: (id, title) => post(id, "title", { title }),
        vote: (id, messageId, vote) => post(id, "vote", { messageId, vote }),
        votes: async (id) => await api.read(pathOf(id, "votes")),
        async delete(id) {
            // A question that is still being sent would create the chat again.
            turnOf(id).abandon();
            await turnOf(id).inOrder(() => api.call("DELETE", pathOf(id)));
        },
    };
}
function openChat(Chat, init, api, turnOf) {
    const chat = new Chat({
        ...init,
        transport: { sendMessages: (options) => Promise.resolve(sync.send(options)) },
        onToolCall: ({ toolCall }) => sync.onToolCall(toolCall),
        onFinish: (finish) => sync.onFinish(finish),
    });
    const sync = new ChatSync(chat, init, api, turnOf);
    const stopReading = chat.stop;
    return Object.assign(chat, {
        follow: (onChange) => sync.follow(onChange),
        async switchBranch(messageId, index) {
            await api.call("POST", pathOf(init.id, "branch"), { body: { messageId, index } });
        },
        stop: () => sync.stop(stopReading),
        dispose: () => sync.dispose(stopReading),
        resumeStream: () => Promise.resolve(sync.reload()),
    });
}
