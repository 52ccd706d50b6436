/**
 * The table of the most used senders of traces in docs/reference/libraries.md. A sender is tested if a recording of its traces is
 * compared with a log.
 *
 * @module
 */

import { table } from "./markdown.ts";

/** The names of a sender's set-ups begin with its own, unless it has a pattern for them. */
type Sender = string | readonly [name: string, setups: RegExp];

/** Roughly by their downloads. */
const senders: readonly Sender[] = [
  "OpenAI's SDK",
  ["LangChain and LangGraph", /^Lang(?:Chain|Graph) with /],
  "LiteLLM",
  "AI SDK",
  "Anthropic's SDK",
  "Google GenAI",
  "Claude Code",
  "Pydantic AI",
  "LangChain.js",
  ["Langfuse's SDK", / with Langfuse/],
  "OpenAI Agents",
  "Claude Agent SDK",
  "Codex",
  "Bedrock",
  ["ADK for Python", /^ADK(?:$| with )/],
  "Instructor",
  "Ollama",
  "CrewAI",
  "LlamaIndex",
  "DSPy",
  "Strands Agents",
  "Mastra",
  "OpenRouter",
  "Gemini CLI",
  "Copilot",
  "LiveKit",
  "Agno",
  "Semantic Kernel",
  "Spring AI",
  ["Microsoft.Extensions.AI and Agent Framework for .NET", /^Microsoft\.Extensions\.AI|for \.NET/],
  "Open WebUI",
  "n8n",
  "Dify",
  "AutoGen",
  ["Microsoft Agent Framework for Python", /^Microsoft Agent Framework(?:$| with )/],
  "Haystack",
  "Pipecat",
  ["LangChain4j with Quarkus", /^LangChain4j/],
  "LibreChat",
  ["ADK for Go and Eino", /^(?:ADK for Go|Eino)/],
];

/** `setups` has the `library` of each recording of traces. */
export function sendersTable(setups: readonly string[]): string {
  const { tested = [], untested = [] } = Object.groupBy(senders, (sender) => {
    const isOwn = (setup: string): boolean =>
      typeof sender === "string" ? setup.startsWith(sender) : sender[1].test(setup);
    return setups.some(isOwn) ? "tested" : "untested";
  });
  return table(["traces", "senders"], [rowOf("tested", tested), rowOf("not tested", untested)]);
}

function rowOf(label: string, group: readonly Sender[]): string[] {
  const names = group.map((sender) => (typeof sender === "string" ? sender : sender[0]));
  return [`${label}: ${names.length} of ${senders.length}`, names.join(", ")];
}
