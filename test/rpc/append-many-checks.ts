import { expect } from "bun:test";
import { createClient, type Transport } from "@connectrpc/connect";
import { createConnectTransport, createGrpcWebTransport } from "@connectrpc/connect-web";
import { readFailure } from "../../src/client/failure.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { statusError } from "../../src/client/response-error.ts";
import { LedgerService } from "../../src/gen/converge/ledger/v1/ledger_pb.ts";
import { type InProcessServer, startInProcessServer } from "../support/in-process-server.ts";

const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);

/** Starts a server with the limits that {@link expectSeparateAppends} needs. */
export function startLimited(more: Readonly<Record<string, string>> = {}): Promise<InProcessServer> {
  const limit = ["direct/few* entries=2", "general/few* entries=2"];
  return startInProcessServer(workerUrl, { ...more, limit });
}

/** Returns for each append its sequence, `duplicate`, or the reason of its refusal. */
async function outcomesOf(
  transport: Transport,
  token: string,
  appends: readonly (readonly [contextId: string, idempotencyKey: string])[],
): Promise<unknown[]> {
  const responses = createClient(LedgerService, transport).appendMany(
    { appends: appends.map(([contextId, idempotencyKey]) => ({ contextId, key: "k", idempotencyKey })) },
    { headers: { authorization: `Bearer ${token}` } },
  );
  const outcomes: unknown[] = [];
  for await (const { results } of responses)
    for (const { index, result } of results) {
      if (result.case === "error") outcomes[index] = readFailure(statusError(result.value)).reason;
      else outcomes[index] = result.value?.duplicate ? "duplicate" : Number(result.value?.entry?.sequence);
    }
  return outcomes;
}

/** Sorts the outcomes at some places among themselves. */
function sortedAt(outcomes: readonly unknown[], places: readonly number[]): unknown[] {
  const sorted = places.map((at) => outcomes[at]).toSorted((a, b) => String(a).localeCompare(String(b)));
  return outcomes.map((outcome, at) => sorted[places.indexOf(at)] ?? outcome);
}

/**
 * Expects that each append of an AppendMany meets scopes, totals and retries by itself, on the direct and the general path. Several
 * servers also repeat each append by itself, so only one server alone keeps their order.
 */
export async function expectSeparateAppends(first: InProcessServer, second: InProcessServer): Promise<void> {
  const admin = createLedgerClient({ url: first.url });
  const inOrder = first === second ? (outcomes: unknown[]): unknown[] => outcomes : sortedAt;
  const paths = {
    direct: ({ url }: InProcessServer) => createConnectTransport({ baseUrl: url, useBinaryFormat: true }),
    general: ({ url }: InProcessServer) => createGrpcWebTransport({ baseUrl: url }),
  };
  for (const [path, transportTo] of Object.entries(paths)) {
    const scopes = [`append:${path}/*`, "append:converge-ledger/*"];
    const { token } = await admin.access.issue("agent", scopes);
    const few = ["1", "2", "3"].map((key) => [`${path}/few`, key] as const);
    const mixed = [["other", "1"], ...few, ["converge-ledger/access", "1"], [`${path}/free`, "1"]] as const;
    const refusals = (stored: readonly unknown[]): unknown[] => [
      "SCOPE_MISSING",
      ...stored.slice(0, 2),
      "QUOTA_EXCEEDED",
      "CONTEXT_ID_RESERVED",
      stored[2],
    ];
    const outcomesAt = async (server: InProcessServer): Promise<unknown[]> =>
      inOrder(await outcomesOf(transportTo(server), token, mixed), [1, 2, 3]);
    expect(await outcomesAt(first)).toEqual(refusals([1, 2, 1]));
    expect(await outcomesAt(second)).toEqual(refusals(few.map(() => "duplicate")));
    expect((await admin.last(`${path}/free`))[0]?.metadata["converge-ledger/by"]).toStartWith("agent ");

    const spread = Array.from({ length: 48 }, (_, at) => [`${path}/${at % 8}`, `${at}`] as const);
    const sequences = await outcomesOf(transportTo(second), token, spread);
    const byContext = Object.values(Object.groupBy(sequences, (_, at) => at % 8));
    const ordered = byContext.map((own = []) => inOrder(own, [...own.keys()]));
    expect(ordered).toEqual(Array.from({ length: 8 }, () => [1, 2, 3, 4, 5, 6]));

    const limited = await admin.access.issue("agent", scopes, { limits: "entries=3" });
    const five = Array.from({ length: 5 }, (_, at) => [`${path}/limited/${at}`, ""] as const);
    const outcomes = await outcomesOf(transportTo(second), limited.token, five);
    expect(outcomes.map(String).toSorted()).toEqual(["1", "1", "1", "QUOTA_EXCEEDED", "QUOTA_EXCEEDED"]);
  }
}
