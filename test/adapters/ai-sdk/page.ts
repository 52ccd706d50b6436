// The script of a chat page: the SDK's client, as useChat sets it up.
import { AbstractChat, type ChatState, DefaultChatTransport, type UIMessage } from "ai";

class Chat extends AbstractChat<UIMessage> {}

const state: ChatState<UIMessage> = {
  status: "ready",
  error: undefined,
  messages: [],
  pushMessage: (message) => state.messages.push(message),
  popMessage: () => state.messages.pop(),
  replaceMessage: (at, message) => state.messages.splice(at, 1, message),
  snapshot: (value) => structuredClone(value),
};
const errors: string[] = [];
let lastWhole = state.messages.at(-1)?.id ?? "";
const chat: Chat = new Chat({
  id: "chat",
  state,
  transport: new DefaultChatTransport({
    prepareReconnectToStreamRequest: ({ api, id }) => ({ api: `${api}/${id}/stream?last=${lastWhole}` }),
  }),
  onFinish({ message, isDisconnect, isAbort }) {
    if (!isDisconnect && !isAbort) lastWhole = message.id;
  },
  onError({ message }) {
    errors.push(message);
    setTimeout(() => {
      chat.resumeStream().catch(reportError);
    }, 100);
  },
});

function shown(): string {
  const parts = state.messages.filter(({ role }) => role === "assistant").flatMap((message) => message.parts);
  return `${state.status}: ${parts.flatMap((part) => (part.type === "text" ? [part.text] : [])).join("|")}`;
}

Object.assign(globalThis, { chat, shown, errors, resumed: chat.resumeStream() });
