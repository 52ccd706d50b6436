import { existsSync } from "node:fs";
import type { Row } from "../run/bench.ts";
import { appendAgents } from "./agents/append.ts";
import { agentsDisk } from "./agents/disk.ts";
import { agentsIdle } from "./agents/idle.ts";
import { appendIndexed } from "./agents/indexed.ts";
import { indexedAgainstOlder } from "./agents/keeping-up.ts";
import { agentsStored } from "./agents/stored.ts";

/** The load of agents: many contexts, idempotency keys, JSON of 0.3 to 8 KB. */
export const agentRows: readonly Row[] = [
  appendAgents,
  agentsStored,
  agentsIdle,
  agentsDisk,
  appendIndexed,
  indexedAgainstOlder,
];

export interface AgentOptions {
  readonly "agent-contexts": string;
  readonly "agent-seconds": string;
  readonly messages?: string | undefined;
}

/** Returns why these rows cannot run with the options of the command line, if they cannot. */
export function refusalOfAgentOptions(options: AgentOptions): string | undefined {
  const { "agent-contexts": contexts, "agent-seconds": seconds, messages } = options;
  if (!Number.isInteger(Number(contexts)) || Number(contexts) < 100)
    return `--agent-contexts is "${contexts}": give a whole number of at least 100`;
  if (!Number.isFinite(Number(seconds)) || Number(seconds) < 0.01)
    return `--agent-seconds is "${seconds}": give a number of at least 0.01`;
  if (messages !== undefined && !existsSync(messages))
    return `--messages is "${messages}": give a file that exists`;
  return undefined;
}
