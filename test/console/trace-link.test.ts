import { afterAll, expect, test } from "bun:test";
import { newId, post, span, spansOf } from "../adapters/otel/requests.ts";
import { lacksChromium, useChromium } from "./browser.ts";
import { startWithTokens } from "./signed-in.ts";

const open = useChromium();
const server = await startWithTokens();
const basePath = "/tools/ledger";
const proxy = Bun.serve({
  hostname: "127.0.0.1",
  port: 0,
  idleTimeout: 0,
  async fetch(request) {
    const { pathname, search } = new URL(request.url);
    if (!pathname.startsWith(`${basePath}/`)) return new Response(null, { status: 404 });
    const { method, headers, signal } = request;
    const body = method === "POST" ? await request.bytes() : null;
    const init = { method, headers, signal, body, redirect: "manual", decompress: false } as const;
    return await fetch(server.url + pathname.slice(basePath.length) + search, init);
  },
  // The page has left a stream.
  error: () => new Response(null, { status: 502 }),
});
afterAll(async () => {
  await proxy.stop(true);
  await server[Symbol.asyncDispose]();
});

test.skipIf(lacksChromium).each([
  ["otel/", server.url],
  ["acme/shop/", proxy.url.origin + basePath],
])("Langfuse's link shows a trace below %s when it arrives (needs Chromium)", async (prefix, base) => {
  const { token } = await server.admin.access.issue("sender", [`append:${prefix}*`]);
  const headers = { authorization: `Basic ${btoa(`ledger:${token}`)}`, "ledger-prefix": prefix };
  const projects = await fetch(`${base}/api/public/projects`, { headers });
  const { data } = (await projects.json()) as { data: [{ id: string }] };
  const traceId = newId();

  await using tab = await open(`${base}/project/${data[0].id}/traces/${traceId}`);
  const { page } = tab;
  await server.signIn(page, `read:${prefix}*`);
  await page.getByText("This context has no spans. They appear here as they arrive.").waitFor();
  expect(page.url()).toStartWith(`${base}/console/c/${encodeURIComponent(`${prefix}traces/${traceId}`)}`);
  await post(`${base}/api/public/otel/v1/traces`, spansOf("shop", [span(traceId, "refund")]), headers);
  await page.locator(".span-row", { hasText: "refund" }).waitFor();
});
