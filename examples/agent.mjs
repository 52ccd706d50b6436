// An agent that remembers what it did, whatever is restarted: the agent, the server, or the machine.
//
//   npm install git+file:///path/to/converge-ledger
//   npx --no-install converge-ledger serve    in one terminal
//   node agent.mjs                            in another: stop it with Ctrl+C and start it again, and it goes on where it was
import { createLedgerClient } from "converge-ledger";

const ledger = createLedgerClient({
  url: process.env.LEDGER_URL ?? "http://127.0.0.1:8080",
  token: process.env.CONVERGE_LEDGER_TOKEN, // if the server asks for one
  onRetry: ({ message }) => console.log(`waiting: ${message}`), // while the server is away
});
const memory = "agents/gardener"; // a context: the list of entries that belongs to this agent

// The newest entry tells how far the agent came. The first time there is none.
const [newest] = await ledger.last(memory, { key: "step", limit: 1 });
/** @type {{ step: number, plants: string[] }} */
let { step, plants } = newest?.json() ?? { step: 0, plants: [] };
console.log(
  newest ? `I remember step ${step}, of ${newest.time.toLocaleString()}` : "I remember nothing yet",
);

while (true) {
  // The work itself: yours would ask a model or call a tool here.
  step += 1;
  plants = [...plants, ["rose", "fern", "moss", "ivy"][step % 4]].slice(-3);

  // When this returns, the step is on disk. Through a restart of the server it waits, for 30 seconds at most.
  await ledger.append(memory, "step", { step, plants });
  console.log(`step ${step}: ${plants.join(", ")}`);
  await new Promise((resolve) => setTimeout(resolve, 1000));
}
