import { describe, expect, test } from "bun:test";
import { lacksChromium, until, useChromium } from "../../console/browser.ts";
import { startCliServer } from "../../support/cli-server.ts";
import { freePort } from "../../support/free-port.ts";
import { releaseTest } from "../../support/release-tier.ts";
import { copyExample, lacksNode, startApplication } from "./application.ts";
import { ask, press, requestsOf, secondTab, shows } from "./tabs.ts";

const open = useChromium();

describe.skipIf(lacksChromium || lacksNode)("the chat example (needs Chromium and node)", () => {
  releaseTest("an answer continues through kill -9 of the ledger, and a question waits for it", async () => {
    await using ledger = await startCliServer();
    await copyExample(ledger.folder);
    await using application = await startApplication(ledger.folder, { LEDGER_URL: ledger.url });
    await using tab = await open(application.url);
    await ask(tab.page, "count to 5");
    const both = [tab.page, await secondTab(tab.page)];
    await shows(both, "streaming", "count to 5", "1 2");

    await ledger.kill();
    await application.release();
    await shows(tab.page, "streaming", "count to 5", "1 2 3 4 5");
    await ledger.start();
    await shows(both, "ready", "count to 5", "1 2 3 4 5");

    await ledger.kill();
    const requests = requestsOf(tab.page);
    await ask(tab.page, "still there?");
    await shows(tab.page, "submitted", /count/, /5/, "still there?");
    await tab.page.reload();
    await until("the question is sent again", () => requests.length === 2);
    await ledger.start();
    await shows(both, "ready", /count/, /5/, "still there?", /: still there\?$/);
    expect(application.count("called")).toBe(2);
  });

  test("after kill -9 of the producer the partial answer stays, and a question waits for the server", async () => {
    await using ledger = await startCliServer();
    await copyExample(ledger.folder);
    const env = { LEDGER_URL: ledger.url, PORT: `${await freePort()}` };
    await using producer = await startApplication(ledger.folder, env);
    await using tab = await open(producer.url);
    await ask(tab.page, "count to 5");
    const other = await secondTab(tab.page);
    const both = [tab.page, other];
    await shows(both, "streaming", "count to 5", "1 2");

    await producer.kill();
    for (const page of both) await page.getByText("No connection.").waitFor();
    await using restarted = await startApplication(ledger.folder, env);
    await shows(both, "error", "count to 5", "1 2");
    for (const page of both) await page.getByText("The answer was interrupted.").waitFor();
    await press(other, "Try again");
    await restarted.release();
    await shows(both, "ready", "count to 5", "1 2 3 4 5");

    await restarted.kill();
    await ask(tab.page, "still there?");
    await shows(tab.page, "submitted", /count/, /5/, "still there?");
    await using last = await startApplication(ledger.folder, env);
    await shows(both, "ready", /count/, /5/, "still there?", /: still there\?$/);
    expect([restarted.count("called"), last.count("called")]).toEqual([1, 1]);
  });
});
