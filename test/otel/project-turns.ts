/**
 * Requests of applications that name their projects as Phoenix's SDKs do.
 *
 * @module
 */

import { expect } from "bun:test";
import type { LedgerClient } from "../../src/client/index.ts";
import { attributes, newId, post, span } from "../adapters/otel/requests.ts";

/** Returns a request with a turn of the chat 17. */
export function turnOf(user: string, resource: Record<string, string>): string {
  const said = attributes({
    "openinference.span.kind": "LLM",
    "session.id": "17",
    "user.id": user,
    "llm.input_messages.0.message.role": "user",
    "llm.input_messages.0.message.content": `I am ${user}.`,
    "llm.output_messages.0.message.role": "assistant",
    "llm.output_messages.0.message.content": `Hello, ${user}.`,
  });
  const times = { startTimeUnixNano: `${Date.now()}000000`, endTimeUnixNano: `${Date.now()}500000` };
  const spans = [span(newId(), "call", { ...said, ...times })];
  return JSON.stringify({ resourceSpans: [{ resource: attributes(resource), scopeSpans: [{ spans }] }] });
}

export const inProject = (name: string): Record<string, string> => ({ "openinference.project.name": name });

/** Sends a project to each address at the same time, and then each project to every address. */
export async function expectProjectsApart(client: LedgerClient, urls: readonly string[]): Promise<void> {
  const send = async (url: string, at: number): Promise<void> => {
    const body = turnOf(`user-${at}`, inProject(`project-${at}`));
    expect((await post(`${url}/v1/traces`, body, { "ledger-prefix": "race/" })).status).toBe(200);
  };
  await Promise.all(urls.map(send));
  for (const url of urls) for (const at of urls.keys()) await send(url, at);
  const { conversations } = await client.conversations({ prefix: "race/" });
  expect(conversations.map(({ turns }) => turns)).toEqual(urls.map(() => urls.length + 1));
}
