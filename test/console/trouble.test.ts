import { describe, expect, test } from "bun:test";
import type { Locator, Page } from "playwright-core";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { untilBalanced } from "../cluster/catalog/node-processes.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { expectAccessible, lacksChromium, until, useChromium } from "./browser.ts";

const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);
const button = (page: Page, name: string): Locator => page.getByRole("button", { name, exact: true });
const link = (page: Page, name: string): Locator => page.getByRole("link", { name, exact: true });
const alert = (page: Page, text: string | RegExp): Promise<void> =>
  page.getByRole("alert").filter({ hasText: text }).first().waitFor();
const status = (page: Page, text: string): Promise<void> =>
  page.getByRole("status").getByText(text).waitFor();

async function savedBy(page: Page, control: Locator): Promise<[name: string, text: string]> {
  const [download] = await Promise.all([page.waitForEvent("download"), control.click()]);
  return [download.suggestedFilename(), await Bun.file(await download.path()).text()];
}

async function startNodes(
  stack: AsyncDisposableStack,
  flags: readonly string[] = [],
): Promise<[ServerProcess, ServerProcess, ServerProcess]> {
  const start = async (name: string, ...more: string[]): Promise<ServerProcess> => {
    const gossip = ["--gossip", "127.0.0.1:0", "--gossip-timing", "local", "--node-name", name];
    return stack.use(await startServerProcess({ flags: [...gossip, ...flags, ...more] }));
  };
  const first = await start("north");
  const seed = /gossip +(\S+) /.exec(first.stdout())?.[1] ?? "";
  return [first, await start("south", "--join", seed), await start("west", "--join", seed)];
}

describe.skipIf(lacksChromium)("trouble in the console (needs Chromium)", () => {
  const open = useChromium();

  test("Health and Cluster show a paused node, a dead one, and that their own is silent", async () => {
    await using stack = new AsyncDisposableStack();
    const [north, south, west] = await startNodes(stack);
    stack.defer(() => north.signal("SIGCONT"));
    await using health = await open(`${north.url}/console/health`);
    await using cluster = await open(`${north.url}/console/cluster`);
    const pages = [health.page, cluster.page];
    const areWell = async (): Promise<void> => {
      await cluster.page.getByText("3 of 3").waitFor();
      await status(cluster.page, "healthy");
      await health.page.getByRole("row", { name: "members ready" }).waitFor();
    };
    const areDegraded = async (): Promise<void> => {
      for (const page of pages) await alert(page, "1 of 3 nodes does not answer");
      for (const page of pages) await status(page, "degraded");
    };
    await areWell();
    south.signal("SIGSTOP");
    await areDegraded().finally(() => south.signal("SIGCONT"));
    await areWell();
    await west.kill();
    await areDegraded();
    await expectAccessible(cluster.page, "degraded");

    north.signal("SIGSTOP");
    for (const page of pages) await alert(page, "The server does not answer");
    expect(await cluster.page.getByText("alive").count()).toBe(0);
    await alert(cluster.page, "Waiting for the server: it does not answer");
  });

  test("a download that lacks a node says so, and offers what can be read", async () => {
    await using stack = new AsyncDisposableStack();
    const [north, south, west] = await startNodes(stack, ["--replicas", "1"]);
    await untilBalanced([north, south, west]);
    const client = createLedgerClient({ url: north.url });
    for (let at = 0; at < 30; at += 1) await client.append(`orders/${at}`, "facts", "parcel");
    await using tab = await open(`${north.url}/console/search?q=parcel`);
    const { page } = tab;
    await link(page, "CSV").waitFor();
    await west.kill();
    await link(page, "CSV").click();
    await alert(page, "Nothing was saved");
    const [name, text] = await savedBy(page, button(page, "Save what can be read"));
    expect(name).toBe("entries-incomplete.jsonl");
    expect(text).toMatch(/"gap"/);
    expect(text).toMatch(/parcel/);
  });

  const cut = { body: '{"sequence":1}\n{"error":"the answer is incomplete"' };
  const refused = { status: 403, json: { code: "permission_denied", message: "no", detail: "no" } };
  test.each([
    ["entries.jsonl", "search?q=parcel", /\/v1\/entries/, cut, link, "JSON Lines"],
    ["entries.csv", "search?q=parcel", /\/v1\/entries/, { status: 502 }, link, "CSV"],
    ["converge-ledger-verify.html", "verify", /\/console\/verify/, { status: 502 }, link, "Save this page"],
    ["personal-data-ann.zip", "person?user=ann", /\/v1\/export/, refused, button, "Download"],
    ["flagged-answers.jsonl", "", /ReadInputs/, refused, button, "Download"],
    ["orders.jsonl", "c/orders", /\/v1\/contexts\//, cut, button, "Download JSON lines"],
  ])(
    "the download of %s tells its failure, and can be tried again",
    async (name, path, route, failure, control, label) => {
      await using server = await startInProcessServer(workerUrl);
      const client = createLedgerClient({ url: server.url });
      await client.append("orders", "facts", "one");
      await client.append("support/1", "message", { role: "user", content: "parcel", user_id: "ann" });
      await client.append("support/1", "message", { role: "assistant", content: "It is late." });
      await client.addFeedback("support/1", { note: "curt" });
      await using tab = await open(`${server.url}/console/${path}`);
      const { page } = tab;
      if (path === "c/orders") await page.getByText("Export", { exact: true }).click();
      await control(page, label).waitFor();
      await page.route(route, (request) => request.fulfill(failure), { times: 1 });
      await control(page, label).click();
      await alert(page, /Nothing was saved|may be missing/);
      expect((await savedBy(page, button(page, "Try again")))[0]).toBe(name);
    },
  );

  test("the plan after an incomplete erasure tells what is left", async () => {
    await using server = await startInProcessServer(workerUrl);
    const client = createLedgerClient({ url: server.url });
    await client.append("shop/1", "message", { role: "user", content: "Hello", user_id: "ann" });
    await using tab = await open(`${server.url}/console/person?user=ann`);
    const { page } = tab;
    await button(page, "Forget this person").click();
    await page.route(/\/v1\/conversations\?/, async (route) => {
      const done = (await (await route.fetch()).json()) as object;
      const report = { ...done, complete: false, pending: [{ node: "west", why: "no answer" }] };
      await route.fulfill({ status: 503, json: { report } });
    });
    await page.getByLabel("Reason").fill("asked");
    await page.getByLabel("to confirm").fill("ann");
    await button(page, "Erase for ever").click();
    await button(page, "Plan the rest").click();
    await status(page, "The erasure is recorded for west");
    expect(await button(page, "Erase for ever").count()).toBe(0);
    await link(page, "Check Health").waitFor();
  });

  test("the list marks a chat while its answer is due or is being streamed", async () => {
    await using server = await startInProcessServer(workerUrl);
    const client = createLedgerClient({ url: server.url });
    const ask = (id: string, metadata = {}): Promise<unknown> =>
      client.append(id, "message", { role: "user", content: id }, { metadata });
    const stream = (batch: number, chunks: object[]): Promise<unknown> =>
      client.append("streamed", "chunks", chunks, { metadata: { producer: "1", batch: String(batch) } });
    await ask("due");
    await ask("abandoned", { time: new Date(Date.now() - 600_000).toISOString() });
    await ask("streamed");
    await stream(0, [
      { type: "start" },
      { type: "text-start", id: "t" },
      { type: "text-delta", id: "t", delta: "One" },
    ]);
    await using tab = await open(`${server.url}/console/`);
    const marked = tab.page.locator(".row-title").filter({ hasText: "running" }).getByRole("link");
    await link(tab.page, "abandoned").waitFor();
    expect((await marked.allInnerTexts()).toSorted()).toEqual(["due", "streamed"]);
    await client.append("due", "message", { role: "assistant", content: "Here it is." });
    await stream(1, [{ type: "text-end", id: "t" }, { type: "finish" }]);
    await until("none is marked", async () => (await marked.count()) === 0);
  });
});
