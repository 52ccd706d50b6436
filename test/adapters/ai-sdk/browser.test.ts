import { expect, test } from "bun:test";
import type { Page } from "playwright-core";
import { createResumableStreamContext } from "../../../src/adapters/ai-sdk/index.ts";
import { lacksChromium, until, useChromium } from "../../console/browser.ts";
import { type CliServer, startCliServer } from "../../support/cli-server.ts";
import { freePort } from "../../support/free-port.ts";
import { lines } from "../../support/lines.ts";
import { releaseTest } from "../../support/release-tier.ts";
import { pageScript } from "./page.ts";
import { shortSilenceMs } from "./short-silence.ts";

const open = useChromium();

interface ApplicationOptions {
  readonly port?: string;
  readonly silenceMs?: number;
  readonly continues?: boolean;
}

async function startApplication(
  { url, folder }: CliServer,
  { port, silenceMs = 60_000, continues = true }: ApplicationOptions = {},
) {
  const script = `${folder}/page.js`;
  await Bun.write(script, await pageScript());
  const child = Bun.spawn(
    [
      process.execPath,
      `${import.meta.dir}/application.ts`,
      url,
      script,
      port ?? `${await freePort()}`,
      `${silenceMs}`,
      `${continues}`,
    ],
    { stdin: "pipe" },
  );
  const firstLine = await lines(child.stdout).next();
  if (firstLine.done) throw new Error(`The application ended with ${await child.exited} before it listened`);
  const bound = firstLine.value;
  const kill = async (): Promise<void> => {
    child.kill("SIGKILL");
    await child.exited;
  };
  const say = async (word: string): Promise<void> => {
    await child.stdin.write(`${word}\n`);
    await child.stdin.flush();
  };
  return { port: bound, url: `http://127.0.0.1:${bound}`, say, kill, [Symbol.asyncDispose]: kill };
}

async function shows(page: Page, text: string): Promise<void> {
  await until(text, async () => {
    expect(await page.locator("#answer").textContent()).toBe(text);
    return true;
  });
}

async function ask(page: Page, ledger: CliServer, text = "count"): Promise<void> {
  await page.waitForFunction("globalThis.resumes?.answered > 0");
  await page.evaluate(`void chat.sendMessage({ text: "${text}" })`);
  await until("the stream has started", async () =>
    (await (await fetch(`${ledger.url}/v1/contexts`)).text()).includes("streams/chat"),
  );
}

async function untilFinished({ url }: CliServer): Promise<void> {
  const streams = createResumableStreamContext({ url });
  await until("the answer has ended", async () => (await streams.hasExistingStream("chat")) === "DONE");
}

test.skipIf(lacksChromium)(
  "an answer continues through a reload, and kill -9 of the ledger and of the reader's server (needs Chromium)",
  async () => {
    await using ledger = await startCliServer();
    await using producer = await startApplication(ledger);
    await using reader = await startApplication(ledger);
    await using first = await open(producer.url);
    await ask(first.page, ledger);
    await producer.say("1");
    await using second = await open(reader.url);
    await shows(second.page, "streaming: 1");

    await ledger.kill();
    await producer.say("2");
    await shows(first.page, "streaming: 12");
    await ledger.start();
    await shows(second.page, "streaming: 12");

    await first.page.reload();
    await reader.kill();
    await producer.say("3");
    await shows(first.page, "streaming: 123");
    await using held = new AsyncDisposableStack();
    held.use(await startApplication(ledger, { port: reader.port }));
    await shows(second.page, "streaming: 123");

    await producer.say(".");
    for (const { page } of [first, second]) await shows(page, "ready: 123.");
    // A page whose messages are from just before the end.
    await first.page.reload();
    await shows(first.page, "ready: 123.");
  },
);

releaseTest.skipIf(lacksChromium)(
  "the application continues an answer after kill -9 of its producer (needs Chromium)",
  async () => {
    await using ledger = await startCliServer();
    await using producer = await startApplication(ledger, { silenceMs: shortSilenceMs });
    await using tab = await open(producer.url);
    await ask(tab.page, ledger);
    await producer.say("1");
    await tab.page.reload();
    await shows(tab.page, "streaming: 1");
    await producer.kill();
    await using restarted = await startApplication(ledger, { port: producer.port });
    await fetch(`${restarted.url}/notice-silence`);
    await restarted.say("2\n.");
    await shows(tab.page, "ready: 12.");
    expect(await tab.page.evaluate<string[]>("errors")).toContain("The answer was interrupted.");
    expect(await tab.page.locator("#error").textContent()).toBe("");
  },
);

test.skipIf(lacksChromium)(
  "a page whose server is away until the answer has ended gets the rest (needs Chromium)",
  async () => {
    await using ledger = await startCliServer();
    await using producer = await startApplication(ledger);
    await using reader = await startApplication(ledger);
    await using first = await open(producer.url);
    await ask(first.page, ledger);
    await producer.say("1");
    await using second = await open(reader.url);
    await shows(second.page, "streaming: 1");
    await reader.kill();
    await producer.say("2\n.");
    await untilFinished(ledger);
    await using _ = await startApplication(ledger, { port: reader.port });
    await shows(second.page, "ready: 12.");
    // Now the page has it whole.
    const answered = second.page.waitForResponse(/stream\?last=/);
    await second.page.evaluate("chat.resumeStream()");
    expect((await answered).status()).toBe(204);
  },
);

test.skipIf(lacksChromium).each([
  ["locate", '"Oslo"'],
  ["pay", '"paid" approved'],
])(
  "an answer that continues after the tool %s is whole after a reload and a cut (needs Chromium)",
  async (tool, result) => {
    await using ledger = await startCliServer();
    await using producer = await startApplication(ledger);
    await using reader = await startApplication(ledger);
    await using first = await open(producer.url);
    await ask(first.page, ledger, tool);
    if (tool === "pay") await first.page.getByRole("button", { name: "Approve" }).click();
    await producer.say("1");
    const half = `streaming: Wait.|${result}|1`;
    await shows(first.page, half);
    // The application has saved the message as the first request left it.
    const saved = await first.page.evaluate<string>(
      "JSON.stringify(chat.messages.map((message) => ({ ...message, parts: message.parts.slice(0, 3) })))",
    );
    await first.page.evaluate(`localStorage.saved = ${JSON.stringify(saved)}`);
    await first.page.reload();
    // From now on the continuation is stored, so another server finds it too.
    await shows(first.page, half);
    await using second = await open(reader.url);
    await shows(second.page, half);

    await reader.kill();
    await producer.say("2\n.");
    await untilFinished(ledger);
    await using _ = await startApplication(ledger, { port: reader.port });
    await first.page.reload();
    for (const { page } of [first, second]) {
      await shows(page, `ready: Wait.|${result}|12.`);
      expect(await page.evaluate<string[]>("toolCalls")).not.toContain("locate");
      await page.evaluate("chat.resumeStream()");
      expect(await page.evaluate<number>("resumes.status")).toBe(204);
    }
  },
);

test.skipIf(lacksChromium)(
  "an error stays in the page, and a deleted answer stays away (needs Chromium)",
  async () => {
    await using ledger = await startCliServer();
    await using producer = await startApplication(ledger);
    await using tab = await open(producer.url);
    const { page } = tab;
    await ask(page, ledger);
    await producer.say("1\n.");
    await shows(page, "ready: 1.");
    await untilFinished(ledger);
    await page.route("**/api/chat", (route) => route.fulfill({ status: 500, body: "No credit." }));
    await page.evaluate("chat.regenerate()");
    await shows(page, "error: ");
    expect(await page.evaluate<number>("retries")).toBe(0);
    // The SDK also resumes whenever the page becomes visible.
    await page.evaluate("chat.resumeStream()");
    await shows(page, "ready: ");
    expect(await page.locator("#error").textContent()).toBe("No credit.");

    await page.evaluate("fetch('/api/chat/chat/delete', { method: 'POST' }).then(() => {})");
    await page.reload();
    await page.waitForFunction("globalThis.resumes?.status === 204");
  },
);

test.skipIf(lacksChromium)("the page stops asking for an interrupted answer (needs Chromium)", async () => {
  await using ledger = await startCliServer();
  await using producer = await startApplication(ledger, { silenceMs: shortSilenceMs });
  await using reader = await startApplication(ledger, { continues: false });
  await using first = await open(producer.url);
  await ask(first.page, ledger);
  await producer.say("1");
  await using second = await open(reader.url);
  await shows(second.page, "streaming: 1");
  await producer.kill();
  await fetch(`${reader.url}/notice-silence`);
  await second.page.waitForFunction("resumes.answered === 2 && errors.length === 2");
  await shows(second.page, "error: 1");
  expect(await second.page.locator("#error").textContent()).toBe("The answer was interrupted.");
  expect(await second.page.evaluate<number>("retries")).toBe(1);
});
