import { callTool } from "../../support/mcp-call.ts";
import type { Scenario, Setup } from "./scenario.ts";

async function remember(setup: Setup): Promise<void> {
  await callTool(setup, "remember", { text: "Ferns like shade", idempotency_key: "first" });
  await callTool(setup, "remember", { text: '{"day":"Monday"}', key: "watering", idempotency_key: "second" });
}

export const mcpMemory: Scenario = {
  since: "0.2.0",
  write: remember,
  async read(setup) {
    const { entries } = JSON.parse(await callTool(setup, "recall")) as { entries: Record<string, unknown>[] };
    return entries.map(({ sequence, key, time, text, json }) => ({ sequence, key, time, text, json }));
  },
  retry: remember,
  async resume(setup) {
    await callTool(setup, "remember", { text: "Moss likes rain" });
  },
};

const context = "corrected";

async function correct(setup: Setup): Promise<void> {
  const notes = [
    { text: "The fern is in the hall" },
    { text: "The fern is in the shed", replaces: [`${context}@1`] },
    { text: "The moss is in a pot" },
    { text: "The moss is gone", replaces: [`${context}@3`], retire: true },
  ];
  for (const [at, note] of notes.entries())
    await callTool(setup, "remember", { context, ...note, idempotency_key: String(at) });
}

export const correctedMemory: Scenario = {
  since: "0.4.0",
  write: correct,
  async read(setup) {
    const answer = await callTool(setup, "recall", { context });
    const { entries } = JSON.parse(answer) as { entries: Record<string, unknown>[] };
    return entries.map((entry) => ["ref", "text", "replaced_by", "retired_by"].map((field) => entry[field]));
  },
  retry: correct,
  async resume(setup) {
    await callTool(setup, "remember", { context, text: "The fern is outside", replaces: [`${context}@2`] });
  },
};
