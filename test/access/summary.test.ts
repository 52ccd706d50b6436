import { afterEach, beforeEach, expect, setSystemTime, test } from "bun:test";
import type { Register } from "../../src/record/access/register.ts";
import { Summarizer } from "../../src/record/access/summarizer.ts";
import { accessContextId } from "../../src/core/own-contexts.ts";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import { entriesOf, input, ledgerWorld, payloadText } from "../support/ledger-world.ts";
import { tokenWorld } from "./token-world.ts";

const nowMs = 1_700_000_000_000;
const maker = "makermaker";
const byMaker = { makers: [{ id: maker, name: "m" }] };

beforeEach(() => void setSystemTime(nowMs));
afterEach(() => void setSystemTime());

function timeIn(ms: number): string {
  return new Date(nowMs + ms).toISOString();
}

async function write(ledger: Ledger, key: string, record: unknown, author = "x"): Promise<void> {
  const payload = JSON.stringify(record);
  await ledger.append(accessContextId, input({ key, payload }), { minCopies: 0, author });
}

function issue(ledger: Ledger, id: string, more: object = {}, author = "x"): Promise<void> {
  const record = { id, name: id, scopes: ["read:*"], sha256: "", ticketKey: "", ...more };
  return write(ledger, "issued", record, author);
}

async function started(ledger: Ledger): Promise<Register> {
  const { register } = tokenWorld(ledger);
  await register.refresh();
  return register;
}

/** Adds 1.8 MB of tokens that end after all earlier ones, and lets a server write its summary. */
async function summarize(ledger: Ledger, atMs = 10_000): Promise<void> {
  const padding = " ".repeat(600_000);
  for (let i = 0; i < 3; i += 1) await issue(ledger, `${atMs}/${i}`, { expires: timeIn(atMs), padding });
  setSystemTime(nowMs + atMs);
  const { register, clock } = tokenWorld(ledger);
  await register.refresh();
  await new Summarizer({ ledger, clock, register, inherited: async () => 0 }).writeIfDue();
}

async function statesAtStart(ledger: Ledger): Promise<Record<string, string>> {
  return Object.fromEntries([...(await started(ledger)).tokens].map(([id, { state }]) => [id, state]));
}

test("a start takes the valid tokens, their makers and revocations, and no ended token", async () => {
  const { ledger } = ledgerWorld();
  await issue(ledger, "first", {}, "server");
  for (const id of [maker, "revoked", "later", "in a day"]) await issue(ledger, id);
  await issue(ledger, "child", byMaker);
  for (const id of ["first", maker, "revoked"]) await write(ledger, "revoked", { id });
  await write(ledger, "revoked", { id: "in a day", at: timeIn(86_400_000) });
  await summarize(ledger);
  await write(ledger, "revoked", { id: "later" });
  await issue(ledger, "new", byMaker);
  await summarize(ledger, 20_000);
  await write(ledger, "revoked", { id: "new" });
  expect(await statesAtStart(ledger)).toEqual({
    first: "revoked",
    [maker]: "revoked",
    "in a day": "valid",
    child: "valid",
    new: "revoked",
  });
  expect((await started(ledger)).bytesRead).toBeLessThan(10_000);
  setSystemTime(nowMs + 86_400_000);
  const { tokens, firstId } = await started(ledger);
  expect([tokens.get("in a day")?.state, firstId]).toEqual(["revoked", "first"]);
});

test("a late child of a maker that was revoked with its descendants is revoked", async () => {
  const { ledger } = ledgerWorld();
  await issue(ledger, maker);
  await write(ledger, "revoked", { id: maker, descendants: true });
  await summarize(ledger);
  const running = await started(ledger);
  expect(running.tokens.size).toBe(0);
  await issue(ledger, "child", byMaker);
  await running.refresh();
  expect([running.tokens.get("child")?.state, (await statesAtStart(ledger))["child"]]).toEqual([
    "revoked",
    "revoked",
  ]);
});

test("a revocation holds for a token whose record comes after the summary", async () => {
  const { ledger } = ledgerWorld();
  await write(ledger, "revoked", { id: "moved" });
  await summarize(ledger);
  await issue(ledger, "moved");
  expect(await statesAtStart(ledger)).toEqual({ moved: "revoked" });
});

test("a summary from a clock that was ahead loses no token", async () => {
  const { ledger } = ledgerWorld();
  await issue(ledger, "a", { expires: timeIn(5000) });
  await summarize(ledger);
  setSystemTime(nowMs);
  expect((await statesAtStart(ledger))["a"]).toBe("valid");
});

test("a summary of another history hides no revocation", async () => {
  const [lost, kept] = [ledgerWorld(), ledgerWorld()];
  await issue(lost.ledger, "a");
  await summarize(lost.ledger);
  kept.clock.wallNs += 1000n;
  await issue(kept.ledger, "a");
  for (const id of ["a", "b", "c"]) await write(kept.ledger, "revoked", { id });
  const [summary] = (await entriesOf(lost.ledger, accessContextId)).slice(-1).map(payloadText);
  expect(JSON.parse(summary ?? "")).toMatchObject({ through: 4, kept: [1] });
  await write(kept.ledger, "summary", JSON.parse(summary ?? ""), "server");
  expect(await statesAtStart(kept.ledger)).toEqual({ a: "revoked" });
});

test.each([
  ["a client wrote", "x", 0],
  ["is voided", "server", 6],
])("a summary that %s is ignored", async (_, author, voided) => {
  const { ledger } = ledgerWorld();
  await issue(ledger, "a");
  await summarize(ledger);
  const [summary = ""] = (await entriesOf(ledger, accessContextId)).slice(-1).map(payloadText);
  await write(ledger, "summary", JSON.parse(summary), author);
  await write(ledger, "voided", { through: voided });
  expect((await started(ledger)).bytesRead).toBeGreaterThan(1_800_000);
});
