import type { ConsumeOptions } from "../../src/client/consume.ts";
import type { LedgerClient } from "../../src/client/ledger-client.ts";
import { type InProcessServer, startInProcessServer } from "../support/in-process-server.ts";

export const workerUrl: URL = new URL("../../src/server/store-writer.ts", import.meta.url);

export function startConsumerServer(settings: Record<string, string> = {}): Promise<InProcessServer> {
  return startInProcessServer(workerUrl, settings);
}

/** Runs a worker until it has caught up, and returns the payloads that it got. */
export async function drain(ledger: LedgerClient, name: string, options: ConsumeOptions): Promise<string[]> {
  const payloads: string[] = [];
  await ledger.consume(name, { ...options, untilCaughtUp: true }, ({ entry }) => payloads.push(entry.text()));
  return payloads;
}

export async function namesOf(ledger: LedgerClient): Promise<string[]> {
  return (await Array.fromAsync(ledger.consumers.list())).map(({ name }) => name);
}
