import { StrictMode, useCallback, useEffect, useState } from "react";
import { createRoot } from "react-dom/client";
import { Conversation } from "./conversation.jsx";
import { Sidebar } from "./sidebar.jsx";

/** The chat's id is in the address, so that a reload or a second tab opens the same chat. */
function chatInAddress() {
  if (!/^#[\w-]+$/.test(location.hash)) history.replaceState(null, "", `#${crypto.randomUUID()}`);
  return location.hash.slice(1);
}

function App() {
  const [id, setId] = useState(chatInAddress);
  const [changes, setChanges] = useState(0);
  const [showsList, setShowsList] = useState(false);
  const onChange = useCallback(() => setChanges((count) => count + 1), []);
  useEffect(() => {
    const open = () => setId(chatInAddress());
    addEventListener("hashchange", open);
    return () => removeEventListener("hashchange", open);
  }, []);
  return (
    <div className={showsList ? "app shows-list" : "app"}>
      <header>
        <h1>Chat</h1>
        <button className="menu" aria-expanded={showsList} onClick={() => setShowsList(!showsList)}>
          Chats
        </button>
      </header>
      <Sidebar currentId={id} changes={changes} onOpen={() => setShowsList(false)} />
      <Conversation key={id} id={id} onChange={onChange} />
    </div>
  );
}

createRoot(document.getElementById("root")).render(
  <StrictMode>
    <App />
  </StrictMode>,
);
