// A graph of three steps that goes on where it was killed, on any machine.
//
//   npm install git+file:///path/to/converge-ledger @langchain/langgraph @langchain/core
//   npx --no-install converge-ledger serve                        in one terminal
//   node langgraph.mjs order-1                                    in another: kill it, and run it again
//   npx --no-install converge-ledger tail -f langgraph/order-1    to watch it
import { setTimeout as sleep } from "node:timers/promises";
import { Annotation, START, StateGraph } from "@langchain/langgraph";
import { LedgerSaver } from "converge-ledger/langgraph";

const checkpointer = new LedgerSaver({
  url: process.env.LEDGER_URL ?? "http://127.0.0.1:8080",
  token: process.env.CONVERGE_LEDGER_TOKEN, // if the server asks for one
});

const step = (name) => async () => {
  console.log(`${name}...`);
  await sleep(Number(process.env.STEP_MS ?? 2000));
  return { done: [name] };
};
const graph = new StateGraph(
  Annotation.Root({ done: Annotation({ reducer: (a, b) => a.concat(b), default: () => [] }) }),
)
  .addSequence({ pick: step("pick"), pack: step("pack"), ship: step("ship") })
  .addEdge(START, "pick")
  .compile({ checkpointer });

// With "sync" a step begins only when the one before it is on disk.
/** @type {{ configurable: { thread_id: string }, durability: "sync" }} */
const config = { configurable: { thread_id: process.argv[2] ?? "order-1" }, durability: "sync" };
const { next } = await graph.getState(config);
const { done } = await graph.invoke(next.length > 0 ? null : { done: [] }, config);
console.log(`done: ${done.join(", ")}`);
