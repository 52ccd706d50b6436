import { expect, spyOn, test } from "bun:test";
import type { Caller } from "../../src/record/access/caller.ts";
import { sequenceCursor } from "../../src/core/cursor.ts";
import { accessContextId } from "../../src/core/own-contexts.ts";
import { refused } from "../../src/core/reasons.ts";
import type { GetRequest, LedgerApi } from "../../src/record/ledger/ledger-api.ts";
import type { LogName } from "../../src/record/proofs/integrity.ts";
import type { LoadInput } from "../../src/record/snapshots/loader.ts";
import { erase, shape } from "../erasure/erasing.ts";
import { outcomeOf } from "../support/ledger-clock.ts";
import { RecordingSink } from "../support/ledger-sink.ts";
import { loadSnapshot, pieces, snapshotOf } from "../support/ledger-snapshot.ts";
import { appendMany, entriesOf, input, ledgerWorld } from "../support/ledger-world.ts";
import { openPass } from "../support/open-pass.ts";
import { callerWith, passOf, reasonOf } from "./token-world.ts";

const terms = { minCopies: 0 };
const intoC: LoadInput = { contextId: "c", failIfExists: false, expectedRoot: "", allowUnverified: false };
const fromC: GetRequest = {
  contextId: "c",
  key: "",
  afterSequence: 0n,
  minSequence: 0n,
  limit: 0,
  maxBytes: 0,
  resumeToken: new Uint8Array(),
};
const logOfC: LogName = { kind: "context", contextId: "c" };
const nodeLog: LogName = { kind: "node" };
const tile = { level: 0, index: 0, width: 1 };
const watchOfC = { contextId: "c", key: "", heartbeatMs: 0, resets: false, proofs: false };

function revocable(...scopes: string[]): { caller: Caller; revoke: () => void } {
  let isRevoked = false;
  const refusal: Caller["refusal"] = () => (isRevoked ? refused("TOKEN_REVOKED", "revoked") : undefined);
  return { caller: callerWith(scopes, { refusal }), revoke: () => void (isRevoked = true) };
}

const calls: [name: string, scope: string, call: (ledger: LedgerApi) => unknown][] = [
  ["append", "append:c", (ledger) => ledger.append("c", input(), terms)],
  ["appendBatch", "append:c", (ledger) => ledger.appendBatch("c", [input()], terms)],
  ["load", "load:c", (ledger) => ledger.load(intoC, pieces(new Uint8Array(), 1))],
  ["get", "read:c", (ledger) => ledger.get(fromC)],
  [
    "watch",
    "read:c",
    (ledger) => ledger.watch({ ...watchOfC, from: sequenceCursor(0n) }, new RecordingSink()),
  ],
  ["list", "read:c", (ledger) => ledger.list({ prefix: "", startAfter: "", limit: 0 })],
  ["describe", "read:c", (ledger) => ledger.describe("c")],
  ["snapshot", "read:c", (ledger) => ledger.snapshot("c")],
  ["inclusion", "read:c", ({ integrity }) => integrity.inclusion("c", 1n, undefined, "rfc6962")],
  ["evidence", "read:c", ({ integrity }) => integrity.evidence("c", 1n)],
  ["contextEvidence", "read:c", ({ integrity }) => integrity.contextEvidence("c")],
  ["cosignedEvidence", "read:c", ({ integrity }) => integrity.cosignedEvidence("c", 1n, "context")],
  ["treeHead", "read:c", ({ integrity }) => integrity.treeHead(logOfC, undefined, "rfc6962")],
  ["consistency", "read:c", ({ integrity }) => integrity.consistency(logOfC, 1n, undefined)],
  ["checkpoint", "read:c", ({ integrity }) => integrity.checkpoint(logOfC)],
  ["verifierKeys", "read:c", ({ integrity }) => integrity.verifierKeys(logOfC)],
  ["tile", "read:c", ({ integrity }) => integrity.tile(logOfC, tile)],
  ["entryBundle", "read:c", ({ integrity }) => integrity.entryBundle(logOfC, tile)],
  ["verify", "read:c", ({ integrity }) => integrity.verify(logOfC, undefined)],
  ["entryBundle of the log of logs", "read:*", ({ integrity }) => integrity.entryBundle(nodeLog, tile)],
  ["verify of the log of logs", "read:*", ({ integrity }) => integrity.verify(nodeLog, undefined)],
];

test.each(calls)("%s needs the scope %s", async (name, scope, call) => {
  const { ledger } = ledgerWorld();
  await appendMany(ledger, "c", 1);
  const reasonWith = (scopes: string[]): Promise<string> =>
    reasonOf(() => call(passOf(ledger, callerWith(scopes)).ledger));
  const others = ["read:c", "append:c", "load:c", "erase:c", "operate", "grant"].filter(
    (one) => one !== scope,
  );
  // Any scope for reading allows a list, which then leaves out the other contexts.
  const nearMiss = name === "list" ? [] : [scope.replace(/:.*/, ":cc")];
  expect(await reasonWith([...others, ...nearMiss])).toBe("SCOPE_MISSING");
  expect(await reasonWith([scope])).not.toBe("SCOPE_MISSING");
});

test("the keys of the log of logs need a valid token and no scope", async () => {
  const { caller, revoke } = revocable();
  const { integrity } = passOf(ledgerWorld().ledger, caller).ledger;
  expect(await reasonOf(() => integrity.verifierKeys(nodeLog))).toBe("allowed");
  revoke();
  expect(await reasonOf(() => integrity.verifierKeys(nodeLog))).toBe("TOKEN_REVOKED");
});

test("a load that erases stored entries needs erase too", async () => {
  const [source, copy] = [ledgerWorld().ledger, ledgerWorld().ledger];
  await appendMany(source, "c", 2);
  await loadSnapshot(copy, "c", await snapshotOf(source, "c"));
  await erase(source, "c", 1);
  const snapshot = await snapshotOf(source, "c");
  const loadWith = (...scopes: string[]): Promise<string> =>
    reasonOf(() => passOf(copy, callerWith(scopes)).ledger.load(intoC, pieces(snapshot, 100)));
  expect([await loadWith("load:c", "erase:d"), await shape(copy, "c")]).toEqual(["SNAPSHOT_ERASES", "p1 p2"]);
  expect(await loadWith("load:c", "erase:c")).toBe("allowed");
  await copy.erasures.finishPending();
  expect(await shape(copy, "c")).toBe("- p2 R");
});

test("a waiting Get is refused after a revocation", async () => {
  const { ledger } = ledgerWorld();
  await appendMany(ledger, "c", 1);
  const { caller, revoke } = revocable("read:c");
  const waiting = reasonOf(() => passOf(ledger, caller).ledger.get({ ...fromC, minSequence: 2n }));
  expect(await outcomeOf(waiting)).toBe("still waiting");
  revoke();
  await appendMany(ledger, "c", 1);
  expect(await waiting).toBe("TOKEN_REVOKED");
});

test.each([
  ["between chunks", 1, 2],
  ["after the last chunk", 4, 4],
])("a revocation %s ends a load, and nothing is stored", async (_, revokedAfter, chunksRead) => {
  const [source, copy] = [ledgerWorld().ledger, ledgerWorld().ledger];
  await appendMany(source, "c", 2);
  const snapshot = await snapshotOf(source, "c");
  const { caller, revoke } = revocable("load:c");
  let sent = 0;
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for await (const chunk of pieces(snapshot, Math.ceil(snapshot.length / 4))) {
      sent += 1;
      yield chunk;
      if (sent === revokedAfter) revoke();
    }
  }
  expect(await reasonOf(() => passOf(copy, caller).ledger.load(intoC, chunks()))).toBe("TOKEN_REVOKED");
  expect([sent, await reasonOf(() => copy.describe("c"))]).toEqual([chunksRead, "CONTEXT_NOT_FOUND"]);
});

test("a listener hears of readable contexts only", async () => {
  const { ledger } = ledgerWorld();
  const changed: string[] = [];
  passOf(ledger, callerWith(["read:c"])).ledger.onChange((contextId) => changed.push(contextId));
  for (const contextId of ["secret", "c"]) await appendMany(ledger, contextId, 1);
  expect(changed).toEqual(["c"]);
});

test("entries have the author of their caller, whatever the terms say", async () => {
  const { ledger } = ledgerWorld();
  const guarded = passOf(ledger, callerWith(["append:c"], { author: "planner" })).ledger;
  await guarded.append("c", input(), { ...terms, author: "other" });
  await guarded.appendBatch("c", [input()], { ...terms, author: "other" });
  const authors = (await entriesOf(ledger, "c")).map(({ metadata }) =>
    new Map(metadata).get("converge-ledger/by"),
  );
  expect(authors).toEqual(["planner", "planner"]);
});

test("a list of several scopes keeps the limit of a page", async () => {
  const { ledger } = ledgerWorld();
  for (let i = 0; i < 101; i += 1) await appendMany(ledger, `${i % 2}/${i}`, 1);
  const guarded = passOf(ledger, callerWith(["read:0/*", "read:1/*"])).ledger;
  const { contexts, more } = await guarded.list({ prefix: "", startAfter: "", limit: 0 });
  expect([contexts.length, more]).toEqual([100, true]);
  const ofOne = passOf(ledger, callerWith(["read:0/0"])).ledger;
  expect(await reasonOf(() => ofOne.list({ prefix: "", startAfter: "", limit: 1001 }))).toBe(
    "LIMIT_TOO_LARGE",
  );
});

test("a list asks only about scopes for reading that lie after its cursor", async () => {
  const { ledger } = ledgerWorld();
  const list = spyOn(ledger, "list");
  const guarded = passOf(ledger, callerWith(["read:a", "read:c", "append:d"])).ledger;
  await guarded.list({ prefix: "", startAfter: "b", limit: 0 });
  expect(list.mock.calls.map(([{ prefix }]) => prefix)).toEqual(["c"]);
});

test("no caller appends to a context of the server, or begins one with a reserved id", async () => {
  const { ledger } = ledgerWorld();
  await appendMany(ledger, accessContextId, 1);
  const guarded = openPass(ledger).ledger;
  for (const contextId of [accessContextId, "converge-ledger/new"])
    expect(await reasonOf(() => guarded.append(contextId, input(), terms))).toBe("CONTEXT_ID_RESERVED");
});

test("a failed look at a reserved context refuses one append, not the next", async () => {
  const { ledger } = ledgerWorld();
  await appendMany(ledger, "converge-ledger/old", 1);
  spyOn(ledger, "describe").mockRejectedValueOnce(refused("STORAGE_FAILED", "failed"));
  const guarded = openPass(ledger).ledger;
  const append = (): Promise<string> => reasonOf(() => guarded.append("converge-ledger/old", input(), terms));
  expect([await append(), await append()]).toEqual(["STORAGE_FAILED", "allowed"]);
});
