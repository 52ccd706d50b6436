// An agent that remembers a user across threads and restarts, and finds its notes by their words.
//
//   npm install git+file:///path/to/converge-ledger @langchain/langgraph @langchain/core
//   npx --no-install converge-ledger serve                            in one terminal
//   node langgraph-store.mjs "I bought a red bicycle"                 in another
//   node langgraph-store.mjs "What did I buy?"
import { createHash } from "node:crypto";
import { MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { LedgerStore } from "converge-ledger/langgraph";

const store = new LedgerStore({
  url: process.env.LEDGER_URL ?? "http://127.0.0.1:8080",
  token: process.env.CONVERGE_LEDGER_TOKEN, // if the server asks for one
  index: { fields: ["text"] },
});
const notes = ["users", "7", "notes"];

const graph = new StateGraph(MessagesAnnotation)
  .addNode("answer", async ({ messages }, config) => {
    const text = messages.at(-1)?.text ?? "";
    if (text.endsWith("?")) {
      // A real agent would put all of these into its prompt. Those with a score share words with the text.
      const found = (await config.store?.search(notes, { query: text, limit: 3 })) ?? [];
      const content = found
        .filter(({ score }) => score)
        .map(({ value }) => `You said: ${value.text}`)
        .join("\n");
      return { messages: [{ role: "ai", content: content || "I have no note about that." }] };
    }
    // The key follows from the text, so a step that runs again adds no second note.
    await config.store?.put(notes, createHash("sha256").update(text).digest("hex"), { text });
    return { messages: [{ role: "ai", content: "Noted." }] };
  })
  .addEdge(START, "answer")
  .compile({ store });

for (const content of process.argv.slice(2)) {
  const { messages } = await graph.invoke({ messages: [{ role: "user", content }] });
  console.log(messages.at(-1)?.text);
}
