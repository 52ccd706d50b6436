import { getToolName, isToolUIPart } from "ai";
import { useState } from "react";

export function Message({ chat, message, isBusy, isLast, branch, vote, onVote, onSwitch }) {
  const [isEditing, setIsEditing] = useState(false);
  const isUser = message.role === "user";
  if (isEditing) return <Editor chat={chat} message={message} onClose={() => setIsEditing(false)} />;
  return (
    <article className={message.role} aria-label={isUser ? "You" : "Assistant"}>
      <div className="parts">
        {message.parts.map((part, index) => (
          <Part key={index} chat={chat} part={part} canDecide={isLast} />
        ))}
      </div>
      <fieldset className="actions" disabled={isBusy}>
        {branch && (
          <span className="branches">
            <button
              aria-label="Previous version"
              disabled={branch.index === 0}
              onClick={() => onSwitch(branch.index - 1)}
            >
              ‹
            </button>
            {branch.index + 1} / {branch.count}
            <button
              aria-label="Next version"
              disabled={branch.index + 1 === branch.count}
              onClick={() => onSwitch(branch.index + 1)}
            >
              ›
            </button>
          </span>
        )}
        {isUser ? (
          <button onClick={() => setIsEditing(true)}>Edit</button>
        ) : (
          <>
            <button onClick={() => chat.regenerate({ messageId: message.id })}>Regenerate</button>
            {Object.entries({ up: "Good", down: "Bad" }).map(([thumb, label]) => (
              <button
                key={thumb}
                aria-pressed={vote === thumb}
                onClick={() => onVote(vote === thumb ? null : thumb)}
              >
                {label}
              </button>
            ))}
          </>
        )}
      </fieldset>
    </article>
  );
}

function Part({ chat, part, canDecide }) {
  if (part.type === "text") return <p>{part.text}</p>;
  if (part.type === "file") return <img src={part.url} alt={part.filename ?? "Image"} />;
  if (!isToolUIPart(part)) return null;
  const decide = (approved) => chat.addToolApprovalResponse({ id: part.approval.id, approved });
  return (
    <div className="tool">
      <code>
        {getToolName(part)}({JSON.stringify(part.input)})
      </code>
      {part.state === "approval-requested" && canDecide ? (
        <span>
          <button className="primary" onClick={() => decide(true)}>
            Approve
          </button>
          <button onClick={() => decide(false)}>Deny</button>
        </span>
      ) : (
        <samp>{outcomeOf(part)}</samp>
      )}
    </div>
  );
}

function outcomeOf(part) {
  const { state, output, errorText } = part;
  if (state === "output-available") return JSON.stringify(output);
  return state === "output-denied" ? "Denied" : (errorText ?? "No result yet");
}

function Editor({ chat, message, onClose }) {
  const [text, setText] = useState(message.parts.map((part) => part.text ?? "").join(""));
  function save(event) {
    event.preventDefault();
    onClose();
    const files = message.parts.filter((part) => part.type === "file");
    return chat.sendMessage({ text, files, messageId: message.id });
  }
  return (
    <form className="editor" onSubmit={save}>
      <textarea
        aria-label="Edited message"
        value={text}
        onChange={(event) => setText(event.target.value)}
        required
        autoFocus
      />
      <button type="button" onClick={onClose}>
        Cancel
      </button>
      <button className="primary">Save</button>
    </form>
  );
}
