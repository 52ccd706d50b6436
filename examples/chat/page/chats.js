import { createChatClient } from "converge-ledger/ai-sdk/page";

export const chats = createChatClient({ api: "/api/chat" });
