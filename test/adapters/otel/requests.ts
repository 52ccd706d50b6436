import { randomBytes } from "node:crypto";
import type { LedgerClient } from "../../../src/client/index.ts";

export const newId = (bytes = 16): string => randomBytes(bytes).toHex();

export function attributes(pairs: Record<string, string>): object {
  return { attributes: Object.entries(pairs).map(([key, stringValue]) => ({ key, value: { stringValue } })) };
}

export function span(traceId: string, name: string, more: object = {}): object {
  return { traceId, spanId: newId(8), name, startTimeUnixNano: "1", ...more };
}

export function line(stringValue: string, timeUnixNano = "5"): object {
  return { timeUnixNano, body: { stringValue } };
}

export function spansOf(service: string, spans: object[]): string {
  return JSON.stringify({
    resourceSpans: [{ resource: attributes({ "service.name": service }), scopeSpans: [{ spans }] }],
  });
}

export function logsOf(service: string, logRecords: object[]): string {
  return JSON.stringify({
    resourceLogs: [{ resource: attributes({ "service.name": service }), scopeLogs: [{ logRecords }] }],
  });
}

export function post(url: string, body: string | Uint8Array, headers: object = {}): Promise<Response> {
  return fetch(url, { method: "POST", body, headers: { "content-type": "application/json", ...headers } });
}

/** Returns one field of each entry that is not erased. */
export async function stored(ledger: LedgerClient, contextId: string, field: string): Promise<unknown[]> {
  const entries = await Array.fromAsync(ledger.get(contextId));
  return entries.flatMap((entry) =>
    entry.erased ? [] : (entry.json<Record<string, unknown>>()[field] ?? []),
  );
}
