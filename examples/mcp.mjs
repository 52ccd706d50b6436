// Two MCP clients share a memory: one remembers, the other hears, finds and proves it.
// npm install @modelcontextprotocol/client; start "converge-ledger serve"; node mcp.mjs
import { Client, StreamableHTTPClientTransport } from "@modelcontextprotocol/client";

const url = new URL(`${process.env.LEDGER_URL ?? "http://127.0.0.1:8080"}/mcp`);
const [planner, worker] = ["planner", "worker"].map((name) => new Client({ name, version: "1.0.0" }));
for (const client of [planner, worker]) await client.connect(new StreamableHTTPClientTransport(url));

async function call(client, name, values) {
  const { content, isError } = await client.callTool({
    name,
    arguments: { context: "projects/shop", ...values },
  });
  if (isError) throw new Error(content[0].text);
  return JSON.parse(content[0].text);
}

const { next } = await call(worker, "follow", { wait_seconds: 0 });
const news = call(worker, "follow", next);
const { sequence } = await call(planner, "remember", { key: "deploy-day", text: "We deploy on Tuesdays." });
console.log("heard:", (await news).entries[0].text);
console.log("found:", (await call(worker, "recall", { words: "tuesday" })).entries[0].text);
console.log(`proved: entry ${sequence} under the root`, (await call(worker, "prove", { sequence })).root);
for (const client of [planner, worker]) await client.close();
