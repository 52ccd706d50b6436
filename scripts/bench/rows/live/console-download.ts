/**
 * The bytes that each version's own console downloads in Chromium to show a long traced chat.
 *
 * @module
 */

import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { pipeline } from "node:stream";
import { until } from "../../../../test/support/until.ts";
import { openTab } from "../../peers/chromium.ts";
import type { Bench } from "../../run/bench.ts";
import type { Round } from "./lines.ts";
import { startVersions } from "./on-month.ts";
import { RunningChat } from "./running-chat.ts";

interface CountingRelay extends Disposable {
  readonly url: string;
  /** Of all answers, except the console's own files. */
  readonly bytes: () => number;
}

/** A chat opens at its beginning, and only some of its messages are on the page. */
const goToEnd = `document.querySelector("button.to-end")?.click()`;
const loadMsMax = 300_000;
const settleMs = 2000;
/** A page that is complete still asks for changes. */
const settledBytesMax = 20_000;

export async function* measureDownload(bench: Bench): AsyncGenerator<Round, void> {
  await using stack = new AsyncDisposableStack();
  for (const { system, target } of await startVersions(bench, stack)) {
    const chat = new RunningChat(target, 0, "traced");
    await chat.sendHistory(bench.live.turns);
    await target.catchUp();
    using relay = await startRelay(target.ledger.ports.connect);
    await using tab = await openTab(bench, `${relay.url}/console/c/${chat.contextId}`);
    const untilLastAnswer = async (): Promise<void> => {
      const isShown = `${goToEnd}; document.body?.textContent.includes(${JSON.stringify(chat.sentSteps.at(-1)?.text)})`;
      await until("the console shows the last answer", () => tab.evaluate(isShown), loadMsMax);
    };
    await untilLastAnswer();
    await chat.sendTurn();
    await untilLastAnswer();
    await until("the console's download ends", () => hasSettled(relay), loadMsMax);
    yield [system, { consoleDownload: relay.bytes() / 1e6 }];
  }
}

async function hasSettled({ bytes }: CountingRelay): Promise<boolean> {
  const before = bytes();
  await Bun.sleep(settleMs);
  return bytes() - before <= settledBytesMax;
}

/** A page's own record of its requests lacks the streams that are still open, so a relay counts. */
async function startRelay(port: number): Promise<CountingRelay> {
  let bytes = 0;
  const relay = createServer((browser) => {
    const server = connect(port, "127.0.0.1");
    let isConsoleFile = false;
    browser.on(
      "data",
      (request: Buffer) => (isConsoleFile = request.toString("latin1").startsWith("GET /console/")),
    );
    server.on("data", (answer: Buffer) => (bytes += isConsoleFile ? 0 : answer.length));
    pipeline(browser, server, browser, () => server.destroy());
  });
  await once(relay.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(relay.address() as AddressInfo).port}`,
    bytes: () => bytes,
    [Symbol.dispose]: () => void relay.close(),
  };
}
