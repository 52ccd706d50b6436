import { afterEach, expect, setSystemTime, spyOn, test } from "bun:test";
import { appendRecord, serverAuthor } from "../../src/record/access/records.ts";
import { Register } from "../../src/record/access/register.ts";
import { limits } from "../../src/core/limits.ts";
import { accessContextId } from "../../src/core/own-contexts.ts";
import { refused } from "../../src/core/reasons.ts";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import { outcomeOf } from "../support/ledger-clock.ts";
import { input, ledgerWorld } from "../support/ledger-world.ts";
import { reasonOf, tokenWorld } from "./token-world.ts";

const nowMs = 1_700_000_000_000;

afterEach(() => void setSystemTime());

function issued(id: string, more: object = {}): object {
  return { id, name: id, scopes: ["read:*"], sha256: "", ticketKey: "", ...more };
}

function timeIn(ms: number): string {
  return new Date(nowMs + ms).toISOString();
}

/** Appends records of any shape to the access context. */
async function write(ledger: Ledger, key: string, records: readonly unknown[]): Promise<void> {
  const inputs = records.map((record) => input({ key, payload: JSON.stringify(record) }));
  for (let start = 0; start < inputs.length; start += 1000)
    await ledger.appendBatch(accessContextId, inputs.slice(start, start + 1000), {
      minCopies: 0,
      author: "x",
    });
}

test.each([
  { id: 1 },
  { name: 1 },
  { sha256: 1 },
  { ticketKey: 1 },
  { scopes: "" },
  { scopes: [1] },
  { scopes: ["write:a"] },
  { expires: "never" },
  { limits: "rows=1" },
  { makers: [{ id: "m", name: "m", limits: "rows=1" }] },
])("a record with %j grants nothing, and the next one is read", async (fields) => {
  const { ledger, register } = tokenWorld();
  await write(ledger, "issued", [issued("a", fields), issued("b")]);
  await register.refresh();
  expect([...register.tokens.keys()]).toEqual(["b"]);
});

test("a revocation without a readable time holds at once, whatever the clock says", async () => {
  setSystemTime(nowMs - 60_000);
  const { ledger, register } = tokenWorld();
  await write(ledger, "issued", [issued("a"), issued("b")]);
  await write(ledger, "revoked", [{ id: "a" }, { id: "b", at: "soon" }]);
  await register.refresh();
  expect([...register.tokens.values()].map(({ state }) => state)).toEqual(["revoked", "revoked"]);
});

test("the earliest of several revocations counts, for descendants too", async () => {
  setSystemTime(nowMs);
  const { ledger, register } = tokenWorld();
  await write(ledger, "issued", [issued("a"), issued("child", { makers: [{ id: "a", name: "a" }] })]);
  const revocations = [2000, 1000, 3000].map((ms) => ({ id: "a", at: timeIn(ms), descendants: true }));
  await write(ledger, "revoked", revocations);
  await register.refresh();
  const states = (): unknown[] =>
    [...register.tokens.values()].map((token) => [token.state, token.expiresAtMs]);
  expect(states()).toEqual(Array(2).fill(["valid", nowMs + 1000]));
  setSystemTime(nowMs + 1000);
  expect(states()).toEqual(Array(2).fill(["revoked", nowMs + 1000]));
});

test("a revocation that holds is not replaced by one with a time", async () => {
  setSystemTime(nowMs - 60_000);
  const { ledger, register } = tokenWorld();
  await write(ledger, "issued", [issued("a")]);
  await write(ledger, "revoked", [{ id: "a" }, { id: "a", at: timeIn(-1000) }]);
  await register.refresh();
  expect(register.tokens.get("a")?.state).toBe("revoked");
});

test("a descendant that is recorded after the revocation of its family is revoked", async () => {
  const { ledger, register } = tokenWorld();
  await write(ledger, "issued", [issued("a")]);
  await write(ledger, "revoked", [{ id: "a", descendants: true }]);
  await register.refresh();
  const makers = ["forgotten", "a"].map((id) => ({ id, name: id }));
  await write(ledger, "issued", [issued("grandchild", { makers })]);
  await register.refresh();
  expect(register.tokens.get("grandchild")?.state).toBe("revoked");
});

test("a voided token is refused where it is cached, and a lower mark does not bring it back", async () => {
  const { ledger, register, issuer } = tokenWorld();
  await issuer.issueAdmin({ id: "a", secret: "", text: "" });
  const cached = register.tokens.get("a");
  await write(ledger, "voided", [{ through: 1 }, { through: 0 }]);
  await register.refresh();
  expect([cached?.state, register.firstId, register.voidedThrough]).toEqual(["revoked", undefined, 1]);
  const restarted = tokenWorld(ledger).register;
  await restarted.refresh();
  expect(restarted.tokens.size).toBe(0);
});

test("a mark that is no number voids nothing", async () => {
  const { ledger, register } = tokenWorld();
  await write(ledger, "issued", [issued("a")]);
  await write(ledger, "voided", [{ through: "1" }, null]);
  await register.refresh();
  expect(register.tokens.has("a")).toBe(true);
});

test("10,000 ended tokens are kept, the head of a family with a valid token, and those of servers", async () => {
  setSystemTime(nowMs);
  const { ledger, register } = tokenWorld();
  const ended = Array.from({ length: limits.endedTokensKept + 1 }, (_, i) =>
    issued(`${i}`, { expires: timeIn(-1 - i) }),
  );
  const family = [issued("head", { expires: timeIn(-1e6) }), issued("child", { family: "head" })];
  const own = { id: "own", name: "admin", scopes: ["grant"], sha256: "", ticketKey: "" };
  await appendRecord(ledger, "issued", { ...own, expires: timeIn(-1e6) }, serverAuthor);
  await write(ledger, "issued", [...family, ...ended.toReversed()]);
  await register.refresh();
  const isKept = ["own", "head", "child", "0", "9999", "10000"].map((id) => register.tokens.has(id));
  expect(isKept).toEqual([true, true, true, true, true, false]);
});

test("calls share a read, and reads are 10 ms apart", async () => {
  const { ledger, clock } = ledgerWorld();
  const notices = { raise() {}, clear() {} };
  const draining = new AbortController().signal;
  const register = new Register({ ledger, clock, notices, inherited: async () => 0, draining });
  await register.refresh();
  const calls = Promise.all([register.refresh(), register.refresh()]).then(() => "read");
  await clock.advance(9);
  expect(await outcomeOf(calls)).toBe("still waiting");
  await clock.advance(1);
  expect(await outcomeOf(calls)).toBe("read");
});

test("a register finds a revocation by itself, until its server stops", async () => {
  const { ledger, register, clock, draining } = tokenWorld();
  await write(ledger, "issued", [issued("a")]);
  await register.refresh();
  await register.refresh();
  await write(ledger, "revoked", [{ id: "a" }]);
  expect(clock.pending).toBe(1);
  await clock.advance(400);
  expect(register.tokens.get("a")?.state).toBe("revoked");
  draining.abort();
  expect(clock.pending).toBe(0);
  await register.refresh();
  expect(clock.pending).toBe(0);
});

test.each([
  ["STORAGE_FAILED", false, 1],
  ["STORAGE_FAILED", true, 0],
  ["NOT_JOINED", false, 0],
] as const)(
  "a read that fails with %s (stopping: %p) raises %i notices",
  async (reason, isStopping, count) => {
    const { ledger, register, notices, draining } = tokenWorld();
    spyOn(ledger, "get").mockRejectedValue(refused(reason, "failed"));
    if (isStopping) draining.abort();
    expect([await reasonOf(() => register.refresh()), notices.length]).toEqual(["ACCESS_UNKNOWN", count]);
  },
);

test("any copy is asked when the leader has not answered for a second", async () => {
  const { ledger, register, clock } = tokenWorld();
  await write(ledger, "issued", [issued("a")]);
  const get = ledger.get.bind(ledger);
  const signals: (AbortSignal | undefined)[] = [];
  spyOn(ledger, "get").mockImplementation((request, signal) => {
    if (request.anyCopy === true) return get(request);
    signals.push(signal);
    return new Promise(() => {});
  });
  const reading = reasonOf(() => register.refresh());
  await clock.advance(999);
  expect(await outcomeOf(reading)).toBe("still waiting");
  await clock.advance(1);
  expect([await outcomeOf(reading), register.tokens.has("a"), signals[0]?.aborted]).toEqual([
    "allowed",
    true,
    true,
  ]);
});

test("a read fails if a later page is from a copy that is behind, and loses no revocation", async () => {
  const { ledger, register } = tokenWorld();
  await write(ledger, "issued", [issued("a")]);
  await write(ledger, "revoked", [{ id: "a" }]);
  const behind = ledgerWorld().ledger;
  const get = ledger.get.bind(ledger);
  const spy = spyOn(ledger, "get").mockImplementation((request) =>
    request.key === "revoked" ? get(request) : behind.get(request),
  );
  expect(await reasonOf(() => register.refresh())).toBe("ACCESS_UNKNOWN");
  spy.mockRestore();
  await register.refresh();
  expect(register.tokens.get("a")?.state).toBe("revoked");
});

test.each(["HISTORY_REPLACED", "SEQUENCE_ABOVE_HEAD", "STORAGE_FAILED"] as const)(
  "only another history is read from its start: %s",
  async (reason) => {
    const { ledger, register } = tokenWorld();
    await write(ledger, "issued", [issued("a")]);
    await register.refresh();
    const other = ledgerWorld().ledger;
    await write(other, "issued", [issued("b")]);
    spyOn(ledger, "get").mockImplementation((request) =>
      request.resumeToken.length > 0 ? Promise.reject(refused(reason, "failed")) : other.get(request),
    );
    const expected = reason === "STORAGE_FAILED" ? ["ACCESS_UNKNOWN", false] : ["allowed", true];
    expect([await reasonOf(() => register.refresh()), register.tokens.has("b")]).toEqual(expected);
  },
);
