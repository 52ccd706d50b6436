import { expect, test } from "bun:test";
import type { Page } from "playwright-core";
import { lacksChromium, until, useChromium } from "../../console/browser.ts";
import { type CliServer, startCliServer } from "../../support/cli-server.ts";
import { lines } from "../../support/lines.ts";

const open = useChromium();

async function startApplication({ url, folder }: CliServer, { port = "0", silenceMs = 60_000 } = {}) {
  const script = `${folder}/page.js`;
  if (!(await Bun.file(script).exists()))
    await Bun.$`${process.execPath} build ${import.meta.dir}/page.ts --outfile ${script}`.quiet();
  const child = Bun.spawn(
    [process.execPath, `${import.meta.dir}/application.ts`, url, script, port, `${silenceMs}`],
    { stdin: "pipe" },
  );
  const bound = String((await lines(child.stdout).next()).value);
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
    expect(await page.evaluate<string>("shown()")).toBe(text);
    return true;
  });
}

async function ask(page: Page, ledger: CliServer): Promise<void> {
  await page.evaluate("resumed.then(() => { chat.sendMessage({ text: 'count' }) })");
  await until("the stream has started", async () =>
    (await (await fetch(`${ledger.url}/v1/contexts`)).text()).includes("streams/chat"),
  );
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

test.skipIf(lacksChromium)(
  "the application continues an answer after kill -9 of its producer (needs Chromium)",
  async () => {
    await using ledger = await startCliServer();
    await using producer = await startApplication(ledger, { silenceMs: 2500 });
    await using tab = await open(producer.url);
    await ask(tab.page, ledger);
    await producer.say("1");
    await tab.page.reload();
    await shows(tab.page, "streaming: 1");
    await producer.kill();
    await using restarted = await startApplication(ledger, { port: producer.port });
    await restarted.say("2\n.");
    await shows(tab.page, "ready: 12.");
    expect(await tab.page.evaluate<string[]>("errors")).toContain("The answer was interrupted.");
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
    await until("the answer has ended", async () =>
      (await (await fetch(`${ledger.url}/v1/contexts/streams/chat/entries`)).text()).includes('"finished"'),
    );
    await using _ = await startApplication(ledger, { port: reader.port });
    await shows(second.page, "ready: 12.");
    // Now the page has it whole.
    const answered = second.page.waitForResponse(/stream\?last=/);
    await second.page.evaluate("chat.resumeStream()");
    expect((await answered).status()).toBe(204);
  },
);
