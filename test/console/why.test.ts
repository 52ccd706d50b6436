import { afterAll, describe, expect, test } from "bun:test";
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import type { Locator, Page } from "playwright-core";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import {
  type LinkedEntry,
  LinkState,
  WalkCausesResponseSchema,
} from "../../src/gen/converge/ledger/v1/causes_pb.ts";
import { startWitnessedLedger } from "../support/witnessed-ledger.ts";
import { expectAccessible, lacksChromium, until, useChromium } from "./browser.ts";

const open = useChromium();
const ledger = await startWitnessedLedger();
afterAll(() => ledger[Symbol.asyncDispose]());
const { url } = ledger.server;
const client = createLedgerClient({ url });
const add = (id: string, key: string, text: string, ...causes: string[]): Promise<unknown> =>
  client.append(id, key, text, { causes });
await add("customers/7", "address", "12 Harbour Road");
await add("research/7", "facts", "Order 1182 was never delivered. <img src=x> \u202e", "customers/7@1");
await add("research/7", "facts", "The carrier confirms that the parcel was lost.");
await add("rules", "refunds", "Refund lost parcels in full.");
await add("plans/7", "plan", "Refund order 1182", "research/7@1", "research/7@2");
await add("payments", "action", "Refunded 240 EUR", "plans/7@1", "rules@1");
await add("mail/7", "sent", "We are sorry about your order.", "payments@1");
await client.erase("customers/7", 1, { reason: "asked" });
await add("task", "task", "Check every order");
await client.appendBatch(
  "checks",
  Array.from({ length: 230 }, (_, at) => ({
    key: "check",
    payload: `Order ${at} is fine`,
    causes: ["task@1"],
  })),
);
await until(
  "the effects are indexed",
  async () => (await client.why("task@1", { effects: true, limit: 300 })).entries.length === 231,
);

const says = (page: Page, hasText: RegExp): Promise<void> =>
  page.locator("[role=status]").filter({ hasText }).waitFor();
const link = (page: Page, name: string): Locator => page.getByRole("link", { name, exact: true });
const button = (page: Page, name: string): Locator => page.getByRole("button", { name, exact: true });
const card = (page: Page, name: string): Locator =>
  page.getByRole("listitem").filter({ has: link(page, name) });
const hasFocus = (page: Page, name: string): Promise<void> =>
  link(page, name).and(page.locator(":focus")).waitFor();

async function savedBy(page: Page, control: Locator): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent("download"), control.click()]);
  return await Bun.file(await download.path()).text();
}

async function changeWalks(page: Page, change: (entry: LinkedEntry) => void): Promise<void> {
  await page.route("**/WalkCauses", async (route) => {
    const answer = fromBinary(WalkCausesResponseSchema, await (await route.fetch()).body());
    for (const entry of answer.entries) change(entry);
    const body = Buffer.from(toBinary(WalkCausesResponseSchema, answer));
    await route.fulfill({ contentType: "application/proto", body });
  });
}

describe.skipIf(lacksChromium)("why in the console (needs Chromium)", () => {
  test("the picture is walked with clicks, keys and Back", async () => {
    await using tab = await open(`${url}/console/e/1/payments`);
    const { page } = tab;
    expect(await link(page, "plans/7@1").getAttribute("href")).toBe("/console/e/1/plans%2F7");
    await link(page, "Why").click();
    await says(page, /^5 causes, 1 effect$/);
    await hasFocus(page, "payments@1");
    expect(await card(page, "research/7@1").textContent()).toMatch(
      /facts .*<img src=x> \\u202e.*Caused by customers\/7@1\.20\d\d-/,
    );
    expect(await card(page, "customers/7@1").innerText()).toContain("erased");
    expect(await link(page, "In context: research/7@2").getAttribute("href")).toBe(
      "/console/c/research%2F7#2",
    );
    expect(await page.locator(".badge.good").count()).toBe(0);
    await expectAccessible(page, "why");

    await page.keyboard.press("ArrowDown");
    await hasFocus(page, "mail/7@1");
    await page.keyboard.press("Enter");
    await says(page, /^6 causes, no effects$/);
    await page.keyboard.press("ArrowUp");
    await hasFocus(page, "payments@1");
    await card(page, "customers/7@1").click();
    await says(page, /^causes unknown, 4 effects$/);
    expect(await button(page, "Evidence of the chain").count()).toBe(0);
    await page.goBack();
    await hasFocus(page, "mail/7@1");
    await page.goto(`${url}/console/why/9/payments`);
    await page.getByRole("alert").getByText("9").waitFor();
  });

  test("a bound is named, with ways to continue", async () => {
    await using tab = await open(`${url}/console/why/1/task`);
    const { page } = tab;
    await says(page, /^no causes, 199 effects \(incomplete\)$/);
    expect(await page.locator(".why-gaps").innerText()).toContain("limit of 200 entries");
    expect(await page.locator(".why-card.chosen").innerText()).toContain("more effects");
    expect(await page.locator(".why-gaps a").last().getAttribute("href")).toBe(
      "/console/search?cause=task%401",
    );
    await page.getByText("Show up to 1,000").click();
    await says(page, /^no causes, 230 effects$/);
  });

  test("causes that cannot be shown say why, and evidence names them as unproven", async () => {
    await using tab = await open(`${url}/console/e/1/payments`);
    const { page } = tab;
    const states: Record<string, LinkState> = {
      "customers/7@1": LinkState.FORBIDDEN,
      "research/7@2": LinkState.MISSING,
      "rules@1": LinkState.DIFFERS,
      "mail/7@1": LinkState.UNAVAILABLE,
    };
    await changeWalks(page, (entry) => {
      const state = states[`${entry.contextId}@${entry.sequence}`];
      if (state) Object.assign(entry, { state, appendedAtNs: 0n, key: "", excerpt: "", erased: undefined });
    });
    await link(page, "Why").click();
    for (const [name, state] of Object.entries(states))
      expect(await card(page, name).locator(".badge").innerText()).toBe(LinkState[state].toLowerCase());
    expect(await card(page, "customers/7@1").locator("[href]").count()).toBe(0);
    expect(await link(page, "rules@1").getAttribute("href")).toBeNull();
    const text = await savedBy(page, button(page, "Evidence of the chain"));
    await says(page, /3 unproven\. The chain is incomplete.*customers\/7@1 \(the prover may not read/);

    await link(page, "verify").click();
    await page.getByLabel("Evidence", { exact: true }).fill(text);
    await page.getByLabel("Verifier key or policy").fill((await ledger.run("key")).stdout);
    await says(page, /^incomplete, not accepted The chain of payments@1/);
    expect(await page.getByRole("list", { name: "Unproven causes" }).innerText()).toContain(
      "rules@1 The prover says",
    );
    await page.getByText("Special cases").click();
    await page.getByLabel("Accept an incomplete chain").check();
    await says(page, /^incomplete The chain.*the unproven causes, their own causes/s);
  });

  test("evidence of the chain verifies with the command, and in a saved page", async () => {
    await using tab = await open(`${url}/console/why/1/payments`);
    const { page } = tab;
    const text = await savedBy(page, button(page, "Evidence of the chain"));
    await says(
      page,
      /^Saved, cosigned by outsider.* It has 5 entries in 5 contexts, 1 erased\. To verify it, you need the “key/,
    );
    const [file, copy] = [`${ledger.folder}/refund.chain`, `${ledger.folder}/verify.html`];
    await Bun.write(file, text);
    const { stdout, code } = await ledger.run("verify", file, "--policy", "policy");
    expect(code).toBe(0);

    await changeWalks(page, (entry) => void (entry.contextId === "payments" && (entry.contextId = "rules")));
    await button(page, "Evidence of the chain").click();
    await page.getByRole("alert").getByText("Not saved: the evidence is not of the entry").waitFor();

    await link(page, "verify").click();
    await Bun.write(copy, await savedBy(page, link(page, "Save this page")));
    await page.context().setOffline(true);
    await page.goto(Bun.pathToFileURL(copy).href);
    await page.getByLabel("File of the evidence").setInputFiles(file);
    await page.getByLabel("File of the key").setInputFiles(`${ledger.folder}/policy`);
    await says(page, /^cosigned The chain of payments@1: 5 entries/);
    const list = (name: string): Promise<string[]> =>
      page.getByRole("list", { name }).getByRole("listitem").allInnerTexts();
    const printed = (label: string): string[] =>
      stdout.match(new RegExp(`(?<=^${label}\\s+)\\S.*`, "gm")) ?? [];
    expect(await list("This shows")).toEqual(printed("this shows"));
    expect((await list("Not proven")).slice(0, -1)).toEqual(printed("not proven"));
    expect((await list("Entries"))[0]).toMatch(
      /^payments@1.*Refunded 240 EUR\s+Caused by plans\/7@1, rules@1/s,
    );
    expect((await list("Erased causes"))[0]).toMatch(/^customers\/7@1 .*asked$/);
    await page.getByRole("status").scrollIntoViewIfNeeded();
    await expectAccessible(page, "verify-chain");

    await page.getByText("Special cases").click();
    await page.getByLabel("Require a cosigned context").check();
    await says(page, /^not accepted .*--cosign-context/);
    await page.getByLabel("Require a cosigned context").uncheck();
    await page.getByLabel("Accept a generation").fill("plans/7@2");
    await says(page, /^not accepted .*"plans\/7".*generation 2 is accepted/);
    await page.getByLabel("Accept a generation").fill("");
    await page
      .getByLabel("Evidence", { exact: true })
      .fill(text.replace(btoa("Refunded 240 EUR"), btoa("Refunded 940 EUR")));
    await says(page, /^does not match .*"payments@1"/);
    expect(await list("Entries")).toEqual([]);
  });

  test("evidence of the chain can do without witnesses that do not answer", async () => {
    await ledger.witness.kill();
    await add("late", "action", "Shipped again", "plans/7@1");
    await using tab = await open(`${url}/console/why/1/late`);
    const { page } = tab;
    await button(page, "Evidence of the chain").click();
    expect(await savedBy(page, button(page, "Save without witnesses"))).toContain("subject late@1\n");
    await says(page, /^Saved without witnesses.* 4 entries/);
  });
});
