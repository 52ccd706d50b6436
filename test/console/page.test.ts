import { afterAll, expect, test } from "bun:test";
import { servePage } from "../../src/console/serve-page.ts";
import { startServerProcess } from "../support/server-process.ts";

const server = await startServerProcess({ flags: ["--auth", "always"] });
afterAll(() => server[Symbol.asyncDispose]());

test("/ leads browsers to the console, and stays text for programs", async () => {
  const headers = { accept: "text/html,application/xhtml+xml,*/*" };
  for (const path of ["/", "/console"])
    expect((await fetch(server.url + path, { headers })).url).toBe(`${server.url}/console/`);
  expect(await (await fetch(server.url)).text()).toContain(`Console:   ${server.url}/console/`);
});

test("the page has at most 120 kB, allows only its own script and style, and is sent once", async () => {
  const answer = await fetch(`${server.url}/console/c/agents%2F42`, {
    decompress: false,
    headers: { "accept-encoding": "gzip" },
  });
  expect(answer.headers.get("content-encoding")).toBe("gzip");
  expect((await answer.bytes()).length).toBeLessThanOrEqual(120_000);
  expect(answer.headers.get("content-security-policy")).toMatch(
    /^default-src 'none'; script-src 'sha256-\S+' 'wasm-unsafe-eval'; style-src 'sha256-\S+'; connect-src 'self'; .*frame-ancestors 'none'$/,
  );
  const again = await fetch(answer.url, { headers: { "if-none-match": answer.headers.get("etag") ?? "" } });
  expect(again.status).toBe(304);
});

test.each(["identity", "gzip;q=0, br"])(
  "a server that runs from its source builds the page (%s)",
  async (accepted) => {
    const answer = servePage(
      new Request("http://localhost/console/", { headers: { "accept-encoding": accepted } }),
    );
    expect(await answer.text()).toMatch(/^<!doctype html>[^]*Sign in/);
  },
);
