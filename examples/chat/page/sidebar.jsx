import { useEffect, useState } from "react";
import { chats } from "./chats.js";

export function Sidebar({ currentId, changes, onOpen }) {
  const [text, setText] = useState("");
  const [list, setList] = useState(undefined);
  const [reloads, setReloads] = useState(0);
  const [failure, setFailure] = useState(undefined);
  const reload = () => setReloads((count) => count + 1);

  useEffect(() => {
    let isCurrent = true;
    async function load() {
      const page = await chats.list({ text: text.trim() || undefined });
      if (!isCurrent) return;
      setList(page);
      setFailure(undefined);
    }
    const timer = setTimeout(() => load().catch(setFailure), 150);
    addEventListener("focus", reload);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
      removeEventListener("focus", reload);
    };
  }, [text, changes, reloads]);

  async function loadMore() {
    const next = await chats.list({ text: text.trim() || undefined, pageToken: list.nextPageToken });
    setList((shown) => (shown === list ? { ...next, chats: [...list.chats, ...next.chats] } : shown));
  }

  function startChat() {
    location.hash = crypto.randomUUID();
    onOpen();
  }

  async function remove({ id, title }) {
    if (!confirm(`Delete “${title}” permanently?`)) return;
    await chats.delete(id);
    if (id === currentId) startChat();
  }

  return (
    <nav aria-label="Chats">
      <button className="primary" onClick={startChat}>
        New chat
      </button>
      <input
        type="search"
        aria-label="Search chats"
        placeholder="Search"
        value={text}
        onChange={(event) => setText(event.target.value)}
      />
      <ul>
        {list?.chats.map((chat) => (
          <Row
            key={chat.id}
            chat={chat}
            isCurrent={chat.id === currentId}
            onOpen={onOpen}
            onRename={(title) => chats.rename(chat.id, title).then(reload, setFailure)}
            onDelete={() => remove(chat).then(reload, setFailure)}
          />
        ))}
      </ul>
      {list?.chats.length === 0 && <p className="notice">{text ? "No chat matches." : "No chats yet."}</p>}
      {list?.nextPageToken && <button onClick={() => loadMore().catch(setFailure)}>Show more</button>}
      {failure && <p className="notice">{failure.message}</p>}
    </nav>
  );
}

function Row({ chat, isCurrent, onOpen, onRename, onDelete }) {
  const title = chat.title || "Untitled";
  function rename() {
    const given = prompt("Title", chat.title)?.trim();
    if (given) onRename(given);
  }
  return (
    <li className={isCurrent ? "current" : undefined}>
      <a href={`#${chat.id}`} aria-current={isCurrent ? "page" : undefined} onClick={onOpen}>
        {title}
      </a>
      <span className="actions">
        <button aria-label={`Rename ${title}`} onClick={rename}>
          Rename
        </button>
        <button aria-label={`Delete ${title}`} onClick={onDelete}>
          Delete
        </button>
      </span>
    </li>
  );
}
