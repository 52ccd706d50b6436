import { afterAll, expect, test } from "bun:test";
import { servePage } from "../../src/api/console/serve-page.ts";
import { startServerProcess } from "../support/server-process.ts";

const server = await startServerProcess({ flags: ["--auth", "always"] });
afterAll(() => server[Symbol.asyncDispose]());

test("/ leads browsers to the console, and stays text for programs", async () => {
  const headers = { accept: "text/html,application/xhtml+xml,*/*" };
  for (const path of ["/", "/console"])
    expect((await fetch(server.url + path, { headers })).url).toBe(`${server.url}/console/`);
  expect(await (await fetch(server.url)).text()).toContain(`Console:   ${server.url}/console/`);
});

test("the page allows only its own script and style, by a nonce that no other answer has", async () => {
  const answers = await Promise.all([1, 2].map(() => fetch(`${server.url}/console/c/agents%2F42`)));
  const nonces = new Set<string>();
  for (const answer of answers) {
    const [, nonce = "none"] =
      /^default-src 'none'; script-src 'nonce-(\S{24})' 'wasm-unsafe-eval'; style-src 'sha256-\S+'; connect-src 'self'; .*frame-ancestors 'none'$/.exec(
        answer.headers.get("content-security-policy") ?? "",
      ) ?? [];
    expect(await answer.text()).toContain(`<script type="module" nonce="${nonce}">`);
    nonces.add(nonce);
  }
  expect(nonces.size).toBe(2);
});

test("a module needs no token and is cached for good, and an unknown one is not the page", async () => {
  const [name] = /main-\w+\.js/.exec(await (await fetch(`${server.url}/console/`)).text()) ?? [];
  const { headers } = await fetch(`${server.url}/console/modules/${name}`);
  expect([headers.get("content-type"), headers.get("cache-control")]).toEqual([
    "text/javascript; charset=utf-8",
    "private, max-age=31536000, immutable",
  ]);
  for (const unknown of ["main-0.js", "constructor"])
    expect((await fetch(`${server.url}/console/modules/${unknown}`)).status).toBe(404);
});

test("the verify page has all of its code, allows only that, and is sent once", async () => {
  const answer = await fetch(`${server.url}/console/verify`);
  expect(answer.headers.get("content-encoding")).toBe("gzip");
  expect(answer.headers.get("content-security-policy")).toMatch(
    /; script-src 'sha256-\S+' 'wasm-unsafe-eval'; /,
  );
  expect(await answer.text()).not.toMatch(/\bimport\("/);
  const again = await fetch(answer.url, { headers: { "if-none-match": answer.headers.get("etag") ?? "" } });
  expect(again.status).toBe(304);
});

test.each(["identity", "gzip;q=0, br"])(
  "a server that runs from its source builds the page (%s)",
  async (accepted) => {
    const answer = servePage(
      new Request("http://localhost/console/verify", { headers: { "accept-encoding": accepted } }),
    );
    expect(await answer.text()).toMatch(/^<!doctype html>[^]*Sign in/);
  },
);
