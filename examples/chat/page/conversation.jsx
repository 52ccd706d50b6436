import { Chat, useChat } from "@ai-sdk/react";
import {
  lastAssistantMessageIsCompleteWithApprovalResponses,
  lastAssistantMessageIsCompleteWithToolCalls,
} from "ai";
import { useEffect, useState } from "react";
import { chats } from "./chats.js";
import { Composer } from "./composer.jsx";
import { Message } from "./message.jsx";

const suggestions = [
  "What is the weather in Lisbon?",
  "What is my time zone?",
  "Refund order 42",
  "Count to 300",
];

function openChat(id) {
  const chat = chats.open(Chat, {
    id,
    sendAutomaticallyWhen: (state) =>
      lastAssistantMessageIsCompleteWithToolCalls(state) ||
      lastAssistantMessageIsCompleteWithApprovalResponses(state),
    onToolCall({ toolCall: { toolName, toolCallId } }) {
      if (toolName !== "timeZone") return;
      const output = Intl.DateTimeFormat().resolvedOptions().timeZone;
      chat.addToolOutput({ tool: toolName, toolCallId, output });
    },
  });
  return chat;
}

export function Conversation({ id, onChange }) {
  const [chat] = useState(() => openChat(id));
  const [view, setView] = useState(undefined);
  useEffect(() => chat.follow(setView), [chat]);
  const { messages, status, error } = useChat({ chat });

  const [votes, setVotes] = useState({});
  const [failure, setFailure] = useState(undefined);
  const isBusy = status === "submitted" || status === "streaming";
  const hasMessages = messages.length > 0;
  useEffect(onChange, [onChange, status, hasMessages]);
  useEffect(() => {
    if (view?.isConnected) chats.votes(id).then(setVotes, (thrown) => setFailure(thrown));
  }, [id, view?.isConnected]);

  const attempt = (action) => action.then(() => setFailure(undefined), setFailure);
  async function vote(messageId, thumb) {
    await chats.vote(id, messageId, thumb);
    setVotes((before) => ({ ...before, [messageId]: thumb }));
  }

  return (
    <main data-status={status}>
      <div className="scroll" role="log" aria-label="Messages" aria-busy={isBusy} tabIndex={0}>
        <div className="messages">
          {view?.isConnected && !hasMessages && (
            <div className="welcome">
              <h2>Ask something</h2>
              <p>Then reload the page, or open it in a second tab.</p>
              {suggestions.map((text) => (
                <button key={text} onClick={() => chat.sendMessage({ text })}>
                  {text}
                </button>
              ))}
            </div>
          )}
          {messages.map((message) => (
            <Message
              key={message.id}
              chat={chat}
              message={message}
              isBusy={isBusy}
              isLast={message === messages.at(-1)}
              branch={view?.branches[message.id]}
              vote={votes[message.id]}
              onVote={(thumb) => attempt(vote(message.id, thumb))}
              onSwitch={(index) => attempt(chat.switchBranch(message.id, index))}
            />
          ))}
          {error && (
            <p className="error" role="alert">
              <span>{error.message}</span>
              {hasMessages && <button onClick={() => chat.regenerate()}>Try again</button>}
            </p>
          )}
        </div>
      </div>
      <p className="notice" role="status">
        {view?.isConnected === false ? "No connection. Trying again…" : failure?.message}
      </p>
      <Composer isBusy={isBusy} onSend={chat.sendMessage} onStop={chat.stop} />
    </main>
  );
}
