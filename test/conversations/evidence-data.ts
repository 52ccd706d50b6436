/**
 * Stores recorded conversations in a server, and runs `prove` and `verify` in this process.
 *
 * @module
 */

import { runCli } from "../../src/cli/cli.ts";
import type { LedgerClient } from "../../src/client/ledger-client.ts";
import { clientMetadata } from "../../src/core/entry.ts";
import { objectAt } from "../../src/core/json-values.ts";
import { clientTools } from "../cli/client-tools.ts";
import { recordings, send } from "../console/recorded-traces.ts";
import { readRecording } from "../console/recording.ts";
import { memoryIo, type MemoryIoOptions } from "../support/memory-io.ts";

export const subagentOf = (session: string): string => `${session}/subagents%2Fagent-acdb7bce1263c8da9`;

export async function storeRecording(client: LedgerClient, name: string, contextId: string): Promise<void> {
  const entries = readRecording(name).entries.map(({ key, payload, metadata }) => ({
    key,
    payload,
    metadata: Object.fromEntries(clientMetadata(Object.entries(metadata))),
  }));
  await client.appendBatch(contextId, entries);
}

/** Stores a session of Claude with its subagent. */
export async function storeSession(client: LedgerClient, contextId: string): Promise<void> {
  await storeRecording(client, "claude-python", contextId);
  await storeRecording(client, "claude-python-subagent", subagentOf(contextId));
}

/** Returns the context of a conversation with two traces. */
export async function storeTraces(url: string, prefix: string): Promise<string> {
  const spans = recordings["openinference-instrumentation-openai 0.1.81"] ?? [];
  await send(url, spans, prefix);
  const service = objectAt(objectAt(spans[0] ?? {}, "resource"), "attributes")["service.name"] as string;
  return `${prefix}${service}/chat-7`;
}

export interface Outcome {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export async function cli(args: readonly string[], options: MemoryIoOptions = {}): Promise<Outcome> {
  const io = memoryIo(options);
  return { code: await runCli(args, io, clientTools), out: io.written.out(), err: io.written.err() };
}

export function verify(file: string, ...flags: string[]): Promise<Outcome> {
  return cli(["verify", "-", ...flags], { input: file });
}
