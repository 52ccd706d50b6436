import { expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { Ledger } from "../../src/record/ledger/ledger.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs, within } from "../support/until.ts";

setDefaultTimeout(2 * patienceMs);

test("a server that stops waits for no part for ever", async () => {
  const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);
  await using server = await startInProcessServer(workerUrl, { drainMs: "0" });
  const drained = spyOn(Ledger.prototype, "drained").mockReturnValue(new Promise(() => {}));
  try {
    await within("the stop", server.server.stop());
    expect(server.logged).toContain("the stop was cut short: a part did not end in time");
  } finally {
    drained.mockRestore();
  }
});
