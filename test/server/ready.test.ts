import { expect, spyOn, test } from "bun:test";
import { Issuer } from "../../src/record/access/issuer.ts";
import { freePort } from "../support/free-port.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { until } from "../support/until.ts";

const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);

test("a server is not ready before its first token exists, however long that takes", async () => {
  const [asked, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const { issueFirst } = Issuer.prototype;
  using _ = spyOn(Issuer.prototype, "issueFirst").mockImplementation(async function (this: Issuer, token) {
    asked.resolve();
    await released.promise;
    return await issueFirst.call(this, token);
  });
  const http = `127.0.0.1:${await freePort()}`;
  const status = async (): Promise<number> => (await fetch(`http://${http}/readyz`)).status;
  const starting = startInProcessServer(workerUrl, { http, auth: "always" });
  await asked.promise;
  const during = await status();
  // The start does not wait for the token for ever.
  await using running = await starting;
  expect([running.url, during, await status()]).toEqual([`http://${http}`, 503, 503]);
  released.resolve();
  await until("the server is ready", async () => (await status()) === 200);
});
