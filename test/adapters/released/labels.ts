/**
 * The labels that adapters store beside a framework's own data.
 *
 * @module
 */

import type { AgentInputItem } from "@openai/agents";
import { onThread } from "../langgraph/graphs.ts";
import { messages } from "../openai-agents/sessions.ts";
import { agent } from "./graphs.ts";
import { saverOf } from "./langgraph-threads.ts";
import { awkwardName, importFrom, type Scenario, type Setup } from "./scenario.ts";

/** Adds a turn to a thread and to a session. */
async function addTurns(setup: Setup, release: string): Promise<void> {
  const { checkout, client, writer } = setup;
  const [name, tags] = [`${writer}-labelled`, ["beta", awkwardName]];
  await agent(await saverOf(setup)).invoke(
    { messages: [{ role: "user", content: "Oslo" }] },
    { ...onThread(name), tags, metadata: { release, plan: "pro" } },
  );
  const { LedgerSession } = await importFrom(checkout, "adapters/openai-agents");
  const labels = { release, tags, plan: "pro" };
  await new LedgerSession<AgentInputItem>({ client, sessionId: name, labels }).addItems(messages("Oslo"));
}

export const labelledTurns: Scenario = {
  since: "0.6.0",
  write: (setup) => addTurns(setup, "1.4"),
  async read({ client, writer }) {
    const labels: (readonly string[])[] = [];
    for (const prefix of ["langgraph/", "openai/"]) {
      const { messages } = await client.conversation(`${prefix}${writer}-labelled`);
      labels.push(...messages.filter(({ role }) => role === "user").map((message) => message.labels));
    }
    return labels;
  },
  resume: (setup) => addTurns(setup, "1.5"),
};
