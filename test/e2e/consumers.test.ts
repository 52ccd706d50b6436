/** The worker of docs/consumers.md while processes are killed. */

import { expect, setDefaultTimeout, test } from "bun:test";
import { projectRoot } from "../../scripts/steps/project.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { codeBlocks } from "../docs/code-blocks.ts";
import { startCliServer } from "../support/cli-server.ts";
import { lines } from "../support/lines.ts";
import { patienceMs, until } from "../support/until.ts";

setDefaultTimeout(4 * patienceMs);

test("each order gets one invoice although worker and server are killed", async () => {
  await using server = await startCliServer();
  const ledger = createLedgerClient({ url: server.url, onRetry: () => {} });
  const orders = Array.from({ length: 300 }, (_, index) => `orders/${index}`);
  await Promise.all(orders.map((order) => ledger.append(order, "placed", { cents: 1200 })));
  const page = await Bun.file(`${projectRoot}/docs/consumers.md`).text();
  const program = (codeBlocks(page).find(({ language }) => language === "ts")?.text ?? "")
    .replace('"converge-ledger"', JSON.stringify(`${projectRoot}/src/client/index.ts`))
    .replace("http://127.0.0.1:8080", server.url);
  await Bun.write(`${server.folder}/worker.ts`, program);

  /** Kills the worker when `work` has ended, and returns the lines that it has printed. */
  const withWorker = async (work: (printed: readonly string[]) => Promise<unknown>): Promise<string[]> => {
    const worker = Bun.spawn([process.execPath, `${server.folder}/worker.ts`], { stderr: "ignore" });
    const printed: string[] = [];
    const reading = (async () => {
      for await (const line of lines(worker.stdout)) printed.push(line);
    })();
    await work(printed).finally(() => worker.kill("SIGKILL"));
    await reading;
    return printed;
  };
  const hasCaughtUp = async (): Promise<boolean> =>
    (await ledger.consumers.get("billing/worker")).lag?.entries === 0n;

  for (const count of [20, 60, 100])
    await withWorker(async (printed) => {
      await until("the worker is at work", async () => printed.length >= count || (await hasCaughtUp()));
      if (count === 20) return;
      await server.kill();
      await server.start();
    });
  await withWorker(async () => {
    for (const round of [1, 2]) {
      await server.kill();
      await server.start();
      orders.push(`orders/late-${round}`);
      await ledger.append(`orders/late-${round}`, "placed", { cents: 1 });
      await until("the worker has caught up", hasCaughtUp);
    }
  });
  await server.kill();
  await server.start();
  orders.push("orders/last");
  await ledger.append("orders/last", "placed", { cents: 1 });
  const last = await withWorker((printed) => until("the worker has printed", () => printed.length > 0));
  expect(last).toEqual(["orders/last gets an invoice"]);

  const invoices = await Array.fromAsync(ledger.get("billing/invoices"));
  expect(invoices.map((invoice) => invoice.json<{ order: string }>().order).sort()).toEqual(orders.sort());
});
