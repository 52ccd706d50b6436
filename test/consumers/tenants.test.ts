/** A tenant can neither see, move nor crowd out the consumers of another. */

import { afterAll, beforeAll, expect, test } from "bun:test";
import type { LedgerClient } from "../../src/client/ledger-client.ts";
import { limits } from "../../src/core/limits.ts";
import { clientOf, type GuardedServer, outcome, startGuarded } from "../access/guarded-server.ts";
import { drain, namesOf } from "./consumer-server.ts";

let server: GuardedServer;
const tenant = async (...scopes: string[]): Promise<LedgerClient> =>
  clientOf(server, await server.issue(...scopes));

beforeAll(async () => {
  server = await startGuarded();
  await server.admin.append("a/1", "k", "first");
  await drain(await tenant("read:a/*", "append:a/*"), "a/worker", { prefix: "a/" });
  await server.admin.append("a/1", "k", "second");
});
afterAll(() => server[Symbol.asyncDispose]());

test("another tenant is refused alike whether a consumer exists or not", async () => {
  const other = await tenant("read:b/*", "append:b/*");
  for (const name of ["a/worker", "a/none"]) {
    const { consumers } = other;
    const calls = [
      consumers.get(name),
      consumers.delete(name),
      consumers.save(name, { prefix: "b/", cursor: "" }),
    ];
    expect(await Promise.all(calls.map(outcome))).toEqual([
      "SCOPE_MISSING",
      "SCOPE_MISSING",
      "SCOPE_MISSING",
    ]);
  }
  expect(await namesOf(other)).toEqual([]);
});

test("a consumer needs to read all of its prefix", async () => {
  const other = await tenant("read:b/*", "append:b/*");
  for (const prefix of ["a/", ""])
    expect(await outcome(drain(other, "b/worker", { prefix }))).toBe("SCOPE_MISSING");
});

test("readers and operators see a consumer and cannot move it; its lag needs the prefix", async () => {
  const seen: unknown[] = [];
  for (const scope of ["read:a/*", "operate", "read:a/worker"]) {
    const { consumers } = await tenant(scope);
    for await (const { name, lag } of consumers.list()) if (name === "a/worker") seen.push(lag?.entries);
    expect(await outcome(consumers.save("a/worker", { prefix: "a/", cursor: "now" }))).toBe("SCOPE_MISSING");
  }
  expect(seen).toEqual([1n, 1n, undefined]);
});

test("a new token continues where the old one has stopped", async () => {
  expect(await drain(await tenant("read:a/*", "append:a/worker"), "a/worker", { prefix: "a/" })).toEqual([
    "second",
  ]);
});

test("a tenant and the tokens that it issues share one limit, which spares the others", async () => {
  const greedy = await tenant("read:g/*", "append:g/*", "grant");
  const create = (ledger: LedgerClient, name: string): Promise<string> =>
    outcome(ledger.consumers.save(name, { prefix: name.slice(0, 2), cursor: "" }));
  const names = Array.from({ length: limits.consumersPerScopeMax + 3 }, (_, index) => `g/${index}`);
  const outcomes = await Promise.all(names.map((name) => create(greedy, name)));
  expect(outcomes.filter((told) => told !== "OK")).toEqual(
    Array.from({ length: 3 }, () => "CONSUMERS_TOO_MANY"),
  );
  const { token } = await greedy.access.issue("narrow", ["read:g/*", "append:g/narrow/*"]);
  expect(await create(clientOf(server, token), "g/narrow/1")).toBe("CONSUMERS_TOO_MANY");
  expect(await create(await tenant("read:h/*", "append:h/*"), "h/1")).toBe("OK");
  expect(await namesOf(server.admin)).toHaveLength(limits.consumersPerScopeMax + 2);
});
