import { createLedgerClient } from "converge-ledger";

// Open the page with ?ledger=http://... for another server.
const url = new URLSearchParams(location.search).get("ledger") ?? "http://127.0.0.1:8080";
const status = document.querySelector("[role=status]");
const ledger = createLedgerClient({
  url,
  onRetry: ({ message }) => (status.textContent = `waiting: ${message}`),
});

// Add what is written. Through a restart of the server this waits.
const form = document.querySelector("form");
form.addEventListener("submit", async (event) => {
  event.preventDefault();
  const note = form.querySelector("input").value;
  form.reset();
  await ledger.append("notes", "note", note);
});

// Show every entry: first those that exist, then new ones, whoever adds them. Open the page twice to see it.
for await (const entry of ledger.entries("notes")) {
  status.textContent = "";
  const item = document.createElement("li");
  item.textContent = `${entry.time.toLocaleTimeString()} ${entry.text()}`;
  document.querySelector("ul").prepend(item);
}
