import { describe, expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { firstToken } from "../access/guarded-server.ts";
import { startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import { expectAccessible, lacksChromium, useChromium } from "./browser.ts";

const open = useChromium();

describe.skipIf(lacksChromium)("the console (needs Chromium)", () => {
  test("shows contexts as a live tree, as text, with a filter and pages", async () => {
    await using server = await startServerProcess();
    const client = createLedgerClient({ url: server.url });
    await using tab = await open(`${server.url}/console/contexts`);
    const { page } = tab;
    await page.getByText("There are no contexts yet").waitFor();
    const runs = Array.from({ length: 450 }, (_, index) => `runs/${1000 + index}`);
    const ids = [
      "agents/planner",
      "agents/support/42",
      "agents/support/43",
      "orders",
      ...runs,
      "z<img src=x>\u202etxt",
    ];
    await Promise.all(ids.map((id) => client.append(id, "facts", "hello")));
    await page.getByRole("link", { name: "Sort by id" }).press("Enter");
    await page.getByRole("link", { name: "z<img src=x>\\u202etxt" }).waitFor();
    await until("a context that grows is marked", async () => {
      await client.append("orders", "facts", "more");
      return await page.getByRole("row", { name: /^orders active/ }).isVisible();
    });
    await expectAccessible(page, "contexts");

    await page.getByRole("link", { name: "All in runs/" }).press("Enter");
    const seen: string[] = [];
    for (const first of ["runs/1000", "runs/1200", "runs/1400"]) {
      if (seen.length > 0) await page.getByRole("link", { name: "More contexts" }).press("Enter");
      await page.getByText("Contexts in runs/").waitFor();
      await page.getByText(first).waitFor();
      seen.push(...(await page.locator("tbody a").allTextContents()));
    }
    expect(seen).toEqual(runs);

    await client.append("runs/1300", "facts", "more");
    await page.getByRole("link", { name: "Sort by last change" }).press("Enter");
    await page.locator(".recent li:first-child").getByText("runs/1300").waitFor();
    await page.getByRole("link", { name: "Sort by id" }).press("Enter");

    await page.getByRole("link", { name: "Up to all contexts" }).press("Enter");
    await page.getByRole("row", { name: /^orders/ }).waitFor();
    await page.getByLabel("Filter").fill("PORT/43");
    await page.waitForURL(({ search }) => search === "?filter=PORT%2F43&order=id");
    await page.goto(`${server.url}/console/?filter=PORT%2F43`);
    await page.getByRole("table").waitFor();
    expect(await page.locator("tbody a").allTextContents()).toEqual([
      "agents/",
      "support/",
      "agents/support/43",
    ]);
    await server.kill();
    await page.getByRole("status").getByText("not live").waitFor();
  });

  test("reads a preview again after a gap, although its context does not change", async () => {
    await using server = await startServerProcess();
    await using tab = await open(`${server.url}/console/contexts`);
    const { page } = tab;
    const json = { text: "", gaps: ["no leader"] };
    await page.route(/overview\/preview/, (route) => route.fulfill({ json }));
    await createLedgerClient({ url: server.url }).append("quiet", "facts", "good morning");
    await page.getByText("no leader").waitFor();
    await page.unrouteAll();
    await page.getByText("good morning").waitFor();
  });

  test("asks for a token once, hides it from scripts, and shows only what it may read", async () => {
    await using server = await startServerProcess({ flags: ["--auth", "always"] });
    const admin = createLedgerClient({
      url: server.url,
      token: await firstToken(server),
    });
    for (const id of ["team/a", "other/b"]) await admin.append(id, "facts", "hello");
    const { token, info } = await admin.access.issue("reader", ["read:team/*"]);
    await using tab = await open(`${server.url}/console/contexts`);
    const { page } = tab;
    const signIn = async (text: string): Promise<void> => {
      await page.getByLabel("Token").fill(text);
      await page.keyboard.press("Enter");
    };
    await signIn("wrong");
    await page.getByRole("alert").getByText("cvl_").waitFor();
    await expectAccessible(page, "sign-in");
    await signIn(` ${token} `);
    await page.getByText("team/a").waitFor();
    expect(await page.evaluate("[document.cookie, localStorage.length, sessionStorage.length]")).toEqual([
      "",
      0,
      0,
    ]);
    await page.reload();
    await page.getByText("team/a").waitFor();
    await page.getByText("1 context · 1 entry").waitFor();
    await page.getByText("1 entry in the last").waitFor();
    expect(await page.locator(".overview a").allTextContents()).toEqual(["team/", "Sort by id", "team/a"]);
    await page.getByRole("link", { name: "More" }).press("Enter");
    await page
      .getByRole("region", { name: "Senders" })
      .getByRole("link", { name: "team/", exact: true })
      .waitFor();
    expect(await page.getByRole("link", { name: /Cluster|Health|other/ }).count()).toBe(0);
    await page.getByRole("link", { name: "Conversations" }).press("Enter");
    await page.getByText("There is no conversation that this token may read").waitFor();
    for (const id of ["other/chat", "team/chat"])
      await admin.append(id, "messages", { role: "user", content: `Hello ${id}` });
    await page.getByRole("link", { name: "All 1" }).waitFor();
    expect(await page.locator(".row-title").allTextContents()).toEqual([
      expect.stringMatching(/^Hello team\/chat/),
    ]);
    await expectAccessible(page, "tenant");
    await page.goto(`${server.url}/console/?prefix=team/`);

    for (const status of [401, 503]) {
      await page.route("**/v1/session", (route) => route.fulfill({ status, body: "" }), { times: 1 });
      await page.getByRole("button", { name: "Sign out" }).press("Enter");
      await page.getByText(new RegExp(`You are still signed in.*${status}`)).waitFor();
    }
    await Promise.all([
      page.waitForEvent("load"),
      page.getByRole("button", { name: "Sign out" }).press("Enter"),
    ]);
    await signIn(token);
    await page.getByText("team/a").waitFor();
    await admin.access.revoke(info?.id ?? "");
    await page.getByRole("alert").getByText("revoked").waitFor();
    expect(await page.getByText("team/a").count()).toBe(0);
  });

  test("shows members, replicas and health, and what fails", async () => {
    const gossip = ["--gossip", "127.0.0.1:0", "--gossip-timing", "local", "--node-name"];
    await using first = await startServerProcess({ flags: [...gossip, "north"] });
    const seed = /gossip +(\S+) /.exec(first.stdout())?.[1] ?? "";
    await using second = await startServerProcess({ flags: [...gossip, "south", "--join", seed] });
    const client = createLedgerClient({ url: first.url });
    await until("both have it", () => client.append("orders", "facts", "hello", { minCopies: 2 }));
    await using tab = await open(`${first.url}/console/e/1/orders`);
    const { page } = tab;
    await page.getByText("2 of 2").waitFor();
    await page.getByRole("link", { name: "More" }).press("Enter");
    await page.getByRole("link", { name: "Health" }).press("Enter");
    await page.getByRole("row", { name: "storage ready" }).waitFor();
    await until("both charts have a bar", async () => {
      await client.append("orders", "facts", "more");
      return (await page.locator('.rate path[d^="M"]').count()) === 2;
    });
    await expectAccessible(page, "health");

    await page.getByRole("link", { name: "More" }).press("Enter");
    await page.getByRole("link", { name: "Cluster" }).press("Enter");
    await page.getByRole("row", { name: /^orders equal.*south/ }).waitFor();
    await second.kill();
    await page.getByRole("row", { name: /^south (suspect|dead)/ }).waitFor();
    await page.getByRole("row", { name: /^orders incomplete/ }).waitFor();
    await expectAccessible(page, "cluster");

    await page.getByRole("link", { name: "More" }).press("Enter");
    await page.getByRole("link", { name: "Health" }).press("Enter");
    await page.getByRole("table", { name: "Checks" }).waitFor();
    await first.kill();
    await page.getByRole("status").getByText("unknown").waitFor();
  });
});
