// An OpenAI agent whose conversation is in the ledger: each run continues the last one, on any machine.
//
//   npm install git+file:///path/to/converge-ledger @openai/agents zod
//   npx --no-install converge-ledger serve          in one terminal
//   node openai-agents.mjs "My plant is a fern."    in another, with OPENAI_API_KEY set
//   node openai-agents.mjs "Which plant is mine?"
import { Agent, run } from "@openai/agents";
import { LedgerSession } from "converge-ledger/openai-agents";

const session = new LedgerSession({
  sessionId: "garden",
  url: process.env.LEDGER_URL ?? "http://127.0.0.1:8080",
  token: process.env.CONVERGE_LEDGER_TOKEN, // if the server asks for one
});
const agent = new Agent({ name: "Gardener", instructions: "Answer in one sentence." });

const result = await run(agent, process.argv[2] ?? "Hello", { session });
console.log(result.finalOutput);
