import { convertFileListToFileUIParts } from "ai";
import { useRef, useState } from "react";

export function Composer({ isBusy, onSend, onStop }) {
  const [text, setText] = useState("");
  const [files, setFiles] = useState([]);
  const picker = useRef(null);
  const canSend = !isBusy && (text.trim() !== "" || files.length > 0);

  // Stop takes the place of Send, so it gets the second click of a double click.
  function stop(event) {
    if (event.detail < 2) onStop();
  }

  function send(event) {
    event.preventDefault();
    if (!canSend) return;
    onSend(text.trim() === "" ? { files } : { text, files });
    setText("");
    setFiles([]);
  }

  async function attach({ target }) {
    setFiles(await convertFileListToFileUIParts(target.files));
    target.value = "";
  }

  return (
    <form className="composer" onSubmit={send}>
      {files.map(({ url, filename }) => (
        <button
          key={url}
          type="button"
          className="attachment"
          aria-label={`Remove ${filename}`}
          onClick={() => setFiles([])}
        >
          <img src={url} alt="" />
        </button>
      ))}
      <textarea
        aria-label="Message"
        placeholder="Write a message"
        rows={1}
        value={text}
        onChange={(event) => setText(event.target.value)}
        onKeyDown={(event) =>
          event.key === "Enter" && !event.shiftKey && !event.nativeEvent.isComposing && send(event)
        }
        autoFocus
      />
      <input ref={picker} type="file" accept="image/*" hidden onChange={attach} />
      <button type="button" onClick={() => picker.current.click()}>
        Image
      </button>
      {isBusy ? (
        <button key="stop" type="button" className="primary" onClick={stop}>
          Stop
        </button>
      ) : (
        <button key="send" className="primary" disabled={!canSend}>
          Send
        </button>
      )}
    </form>
  );
}
