/** `agents/*` where a command or a route takes one context or a prefix. */

import { afterAll, expect, test } from "bun:test";
import { runCli } from "../../src/cli/cli.ts";
import { startListeners } from "../support/ledger-listeners.ts";
import { append } from "../support/ledger-world.ts";
import { memoryIo } from "../support/memory-io.ts";
import { clientTools } from "./client-tools.ts";

const server = await startListeners();
afterAll(() => server[Symbol.asyncDispose]());
const url = `http://127.0.0.1:${server.httpPort}`;
for (const id of ["agents/a", "agents/b", "star/*", "star/a"])
  await append(server.ledger, id, { payload: id });

async function cli(...args: string[]): Promise<{ code: number; out: string; err: string }> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url } });
  const code = await runCli(args, io, clientTools);
  return { code, out: io.written.out(), err: io.written.err() };
}

test.each([
  [["get", "agents/*"]],
  [["get", "agents/**"]],
  [["snapshot", "agents/*", "-o", "-"]],
  [["forks", "agents/*"]],
])("%j fails, and says what to use", async (args) => {
  expect(await cli(...args)).toEqual({ code: 1, out: "", err: expect.stringContaining("tail 'agents/*'") });
});

test("ls and tail read the prefix", async () => {
  expect(await cli("ls", "agents/*")).toEqual(await cli("ls", "agents/"));
  expect((await cli("ls", "agents/*", "--start-after", "agents/a")).out).toStartWith("agents/b\t");
  expect((await cli("tail", "agents/**")).out).toContain("agents/b\t");
});

test("key says that it takes the pattern as an id", async () => {
  expect((await cli("key", "agents/*")).err).toContain("ls 'agents/'");
});

test("an id with a star is that context", async () => {
  expect((await cli("get", "star/*", "--format", "raw")).out).toBe("star/*");
  expect((await cli("ls", "star/*")).out).toMatch(/^star\/\*\t.*\n$/);
  for (const args of [["later*"], ["agents/*", "--exact"], ["agents/*/log"]])
    expect(await cli("get", ...args)).toEqual({
      code: 0,
      out: "",
      err: expect.stringContaining("not a wildcard"),
    });
  for (const path of ["star/*/entries", "star/*/entries/1", "later*/entries"])
    expect((await fetch(`${url}/v1/contexts/${path}`)).status).toBe(200);
});

test("plain HTTP lists a pattern, and refuses to read one", async () => {
  const listed = await fetch(`${url}/v1/contexts?prefix=agents/*&limit=1`);
  expect(await listed.json()).toMatchObject({ contexts: [{ context: "agents/a" }] });
  for (const path of ["entries", "entries/1"]) {
    const answer = await fetch(`${url}/v1/contexts/agents/*/${path}`);
    expect([answer.status, await answer.text()]).toEqual([404, expect.stringContaining("?prefix=agents%2F")]);
  }
});

test.each(["checkpoint", "prove", "verify"])("%s says that a star is no wildcard", async (command) => {
  expect(await cli(command, "agents/*")).toMatchObject({
    code: 1,
    err: expect.stringContaining('the prefix "agents/"'),
  });
});

test("a watch of a pattern begins with advice", async () => {
  const leaving = new AbortController();
  const { body } = await fetch(`${url}/v1/contexts/agents/*/watch`, { signal: leaving.signal });
  const first = await body?.getReader().read();
  leaving.abort();
  expect(Buffer.from(first?.value ?? []).toString()).toContain(
    ": * is not a wildcard here; list the contexts",
  );
});
