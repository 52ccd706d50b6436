// A Claude agent whose conversation is in the ledger: each run continues the last one, on any machine.
//
//   npm install git+file:///path/to/converge-ledger @anthropic-ai/claude-agent-sdk
//   npx --no-install converge-ledger serve         in one terminal
//   node claude-agent.mjs "My plant is a fern."    in another, with ANTHROPIC_API_KEY set
//   node claude-agent.mjs "Which plant is mine?"
import { foldSessionSummary, listSessions, query } from "@anthropic-ai/claude-agent-sdk";
import { LedgerSessionStore } from "converge-ledger/claude-agent";

const sessionStore = new LedgerSessionStore({
  url: process.env.LEDGER_URL ?? "http://127.0.0.1:8080",
  token: process.env.CONVERGE_LEDGER_TOKEN, // if the server asks for one
  foldSessionSummary,
});

// Sessions belong to the working directory, so use the same path on every machine.
const [last] = await listSessions({ sessionStore, limit: 1 });
/** @type {import("@anthropic-ai/claude-agent-sdk").Options} */
const options = { sessionStore, sessionStoreFlush: "eager", resume: last?.sessionId, tools: [] };

for await (const message of query({ prompt: process.argv[2] ?? "Hello", options })) {
  if (message.type === "system" && message.subtype === "mirror_error")
    console.error(`not stored: ${message.error}`);
  if (message.type === "result")
    console.log(message.subtype === "success" ? message.result : message.errors.join("\n"));
}
