import { describe, expect, test } from "bun:test";
import { until, within } from "../support/until.ts";
import { installed, startWorkerd } from "./hosts.ts";
import { json } from "./scenarios.ts";
import { startWorld } from "./world.ts";

const compatibilityDate = "2026-12-01";

describe.skipIf(installed.workerd === null)("workerd (needs workerd)", () => {
  test("a stock Connect client works with the manual's fetch", async () => {
    await using world = await startWorld();
    const source = `import { createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-web";
import { ContextService } from "converge-ledger/services";
const contexts = createClient(ContextService, createConnectTransport({
  baseUrl: "${world.ledgerUrl}",
  fetch: (url, init) => fetch(url, { ...init, redirect: "manual" }),
}));
export default { fetch: async () => Response.json((await contexts.append({ contextId: "demo", key: "facts" })).entry.key) };`;
    await using host = await startWorkerd(world, { source, compatibilityDate });
    expect(await json<string>(host.url)).toBe("facts");
  });

  test("a client that requests share leaves a frozen node, also if the request that began the health check is gone", async () => {
    await using world = await startWorld();
    const paths: string[] = [];
    await using frozen = Bun.serve({
      hostname: "127.0.0.1",
      port: 0,
      idleTimeout: 0,
      fetch: (request) => new Promise<Response>(() => paths.push(new URL(request.url).pathname)),
    });
    const source = `import { createLedgerClient } from "converge-ledger";
const ledger = createLedgerClient({ url: ["${frozen.url.origin}", "${world.ledgerUrl}"] });
export default { fetch: async () => Response.json(await ledger.last("demo")) };`;
    await using host = await startWorkerd(world, { source, compatibilityDate });
    const left = new AbortController();
    const first = fetch(host.url, { signal: left.signal }).catch(() => {});
    await until("the first call has arrived", () => paths.length > 0);
    const second = json(host.url);
    await until("the health check has arrived", () => paths.some((path) => path.endsWith("/Check")));
    // The second request begins to wait for the check a moment later, and nothing shows that.
    await Bun.sleep(500);
    left.abort();
    await first;
    expect(await within("the second request is answered", second)).toEqual([]);
    expect(host.complaints).toEqual([]);
  });
});
