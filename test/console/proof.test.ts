import { afterAll, describe, expect, test } from "bun:test";
import { cpSync } from "node:fs";
import { dirname } from "node:path";
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import type { Locator, Page } from "playwright-core";
import { pageHasher } from "../../console/proof/hasher.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { contentHash, sortMetadata } from "../../src/core/entry.ts";
import { GetResponseSchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { GetCheckpointResponseSchema } from "../../src/gen/converge/ledger/v1/integrity_pb.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { runExecutable, type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import { expectAccessible, lacksChromium, useChromium } from "./browser.ts";

const open = useChromium();
const hasher = await pageHasher();
const folder = temporaryDirectory();
const server = await startServerProcess();
afterAll(async () => {
  await server[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});
const client = createLedgerClient({ url: server.url });
const contextId = "agents/support/42";
const payload = JSON.stringify({
  decision: "refund",
  order: 1187,
  amount: 49.9,
  because: "The parcel arrived damaged.",
});
const decision = { key: "decisions", payload, metadata: { agent: "support", step: "approve" } };
await client.appendBatch(
  contextId,
  Array.from({ length: 600 }, () => decision),
);

const entryAt = (url: string, sequence: number, id = contextId): string =>
  `${url}/console/e/${sequence}/${encodeURIComponent(id)}`;
const bannerOf = (node: ServerProcess): string => /.*key for verifiers.*/.exec(node.stdout())?.[0] ?? "";
const says = (page: Page, hasText: RegExp): Promise<void> =>
  page.getByRole("status").filter({ hasText }).waitFor();
const press = (page: Page, name: string): Promise<void> =>
  page.getByRole("button", { name, exact: true }).press("Enter");

async function openKeys(page: Page): Promise<void> {
  if (!(await page.getByLabel("Verifier key").isVisible()))
    await page.locator(".trust summary").press("Enter");
}

async function paste(page: Page, key: string): Promise<void> {
  await openKeys(page);
  await page.getByLabel("Verifier key").fill(key);
  await press(page, "Trust");
}

async function acceptAfter(page: Page, warning: string): Promise<void> {
  await says(page, /^signature not checked .*do not trust/);
  await openKeys(page);
  await page.getByText(warning).waitFor();
  await press(page, "Accept this key");
  await says(page, /^signed /);
}

async function downloaded(control: Locator): Promise<string> {
  const [download] = await Promise.all([control.page().waitForEvent("download"), control.press("Enter")]);
  const path = `${folder.path}/${download.suggestedFilename()}`;
  await download.saveAs(path);
  return path;
}

type Lie = "none" | "payload" | "payload and hash" | "signature";

function changed(lie: Lie, path: string, body: Uint8Array): Uint8Array {
  if (lie === "signature" && path.endsWith("/GetCheckpoint")) {
    const answer = fromBinary(GetCheckpointResponseSchema, body);
    answer.checkpoint = answer.checkpoint.replace(/.(?=.{20}\n$)/, (char) => (char === "A" ? "B" : "A"));
    return toBinary(GetCheckpointResponseSchema, answer);
  }
  if (!lie.startsWith("payload") || !path.endsWith("/Get")) return body;
  const answer = fromBinary(GetResponseSchema, body);
  for (const entry of answer.entries) {
    entry.payload = Buffer.from(payload.replace("49.9", "99.9"));
    const fields = {
      ...entry,
      sequence: Number(entry.sequence),
      metadata: sortMetadata(Object.entries(entry.metadata)),
    };
    if (lie === "payload and hash") entry.contentHash = contentHash(contextId, fields, hasher);
  }
  return toBinary(GetResponseSchema, answer);
}

/** Stands at one address in front of whichever server `plan` names. */
function startProxy(plan: { readonly url: string; readonly lie: Lie }): Bun.Server<undefined> {
  return Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    idleTimeout: 0,
    async fetch(request) {
      const { pathname, search } = new URL(request.url);
      const { method, headers } = request;
      const answer = await fetch(plan.url + pathname + search, {
        method,
        headers,
        body: method === "GET" ? null : await request.bytes(),
      });
      const type = answer.headers.get("content-type") ?? "";
      return new Response(changed(plan.lie, pathname, await answer.bytes()).slice(), {
        status: answer.status,
        headers: { "content-type": type },
      });
    },
    error: () => new Response(null, { status: 502 }),
  });
}

describe.skipIf(lacksChromium)("proofs in the console (needs Chromium)", () => {
  test("an entry is signed only with a trusted key, and not if it was changed on its way", async () => {
    const plan = { url: server.url, lie: "none" as Lie };
    using proxy = startProxy(plan);
    await using tab = await open(entryAt(proxy.url.origin, 17));
    const { page } = tab;
    await says(page, /^signature not checked .*do not trust a key yet/);
    await paste(page, "hello");
    await page.getByRole("alert").getByText("This is not a key").waitFor();
    await expectAccessible(page, "entry-key");
    await paste(page, bannerOf(server));
    await says(page, /^signed /);
    await page.getByRole("link", { name: "Next" }).press("Enter");
    await page.getByRole("heading", { name: "Entry 18" }).waitFor();
    await says(page, /^signed /);
    await page.locator("a:focus", { hasText: "Next" }).waitFor();
    await expectAccessible(page, "entry");

    for (const [lie, words] of [
      ["signature", /^does not match The signature/],
      ["payload", /^does not match .*the hash that it came with/],
      ["payload and hash", /^does not match .*another entry in this place/],
    ] as const) {
      plan.lie = lie;
      await page.reload();
      await says(page, words);
    }
    await press(page, "Evidence");
    await page.getByRole("alert").getByText("Not saved").waitFor();
    await openKeys(page);
    await press(page, "Forget");
    await says(page, /^signature not checked /);
    expect(await page.evaluate<string>("Object.values(localStorage).join('')")).toBe("");
  });

  test("a page of entries takes a few calls, and the key counts for other contexts", async () => {
    await using tab = await open(`${server.url}/console/c/${contextId}`);
    const { page } = tab;
    const calls: string[] = [];
    page.on("request", (request) => /tlog|Checkpoint|Prove/.test(request.url()) && calls.push(request.url()));
    const allAre = (kind: string): Promise<true> =>
      until(`all entries are ${kind}`, async () => {
        const kinds = await page.locator(".badge.proof").allTextContents();
        return kinds.length >= 20 && kinds.every((shown) => shown === kind);
      });
    await allAre("signature not checked");
    expect(calls).toEqual([]);
    await openKeys(page);
    const began = performance.now();
    await press(page, "Accept this key");
    await allAre("signed");
    for (let turn = 0; turn < 40; turn += 1) await client.append(contextId, decision);
    await page.locator('.badge.proof[title*="up to entry 640"]').first().waitFor();
    await allAre("signed");
    const checkpoints = calls.filter((url) => url.endsWith("Checkpoint")).length;
    expect(checkpoints).toBeLessThanOrEqual(2 + (performance.now() - began) / 1000);
    expect(calls.length).toBeLessThanOrEqual(4 * checkpoints);

    await client.append("private", decision);
    await client.erase("private", 1, { reason: "asked by the customer" });
    await page.goto(entryAt(server.url, 1, "private"));
    await says(page, /^erased The contents are gone.*Entry 2 records/);
    expect(await page.getByRole("button", { name: "Evidence", exact: true }).count()).toBe(0);
    await page.goto(entryAt(server.url, 9, "private"));
    await page.getByRole("alert").getByText("no such entry").waitFor();

    // As a browser has it for plain HTTP from another machine.
    await page.addInitScript(
      "delete Crypto.prototype.subtle; Object.defineProperty(window, 'isSecureContext', { value: false })",
    );
    await page.goto(entryAt(server.url, 1));
    await says(page, /^signature not checked .*no WebCrypto/);
    await downloaded(page.getByRole("button", { name: "Evidence", exact: true }));
  });

  test("another node, a rotation and a generation each need trust, and an older copy shows", async () => {
    const [data, copy] = [`${folder.path}/data`, `${folder.path}/copy`];
    const plan = { url: "", lie: "none" as Lie };
    await using nodes = new AsyncDisposableStack();
    const start = async (directory: string): Promise<ServerProcess> => {
      const node = nodes.use(await startServerProcess({ data: directory }));
      await createLedgerClient({ url: node.url }).append(contextId, decision);
      plan.url = node.url;
      return node;
    };
    const keygen = async (flag: string): Promise<void> =>
      expect((await runExecutable(["keygen", "--data", copy, flag])).code).toBe(0);
    await (await start(data)).kill();
    cpSync(data, copy, { recursive: true });
    await start(data);
    using proxy = startProxy(plan);
    await using tab = await open(entryAt(proxy.url.origin, 1));
    const { page } = tab;
    await paste(page, bannerOf(server));
    await acceptAfter(page, "Another node signs");

    const restored = await start(copy);
    await page.reload();
    await says(page, /^does not match This history contradicts/);
    await restored.kill();
    await keygen("--restored");
    const renamed = await start(copy);
    await page.reload();
    await acceptAfter(page, "another generation");

    await renamed.kill();
    await keygen("--rotate");
    await keygen("--retire");
    await start(copy);
    await page.reload();
    await acceptAfter(page, "as after a rotation");
  });

  test("evidence verifies with the executable, and in a saved page with the server gone", async () => {
    await using own = await startServerProcess();
    const id = "-it's <b>$HOME</b>@7";
    await createLedgerClient({ url: own.url }).append(id, decision);
    await using tab = await open(entryAt(own.url, 1, id));
    const { page } = tab;
    await acceptAfter(page, "the key that the server sent");
    const file = await downloaded(page.getByRole("button", { name: "Evidence", exact: true }));
    const env = { PATH: `${dirname(await builtExecutable())}:${process.env["PATH"]}` };
    const run = async (start: string): Promise<string> =>
      await Bun.$`sh -c ${await page.getByText(`${start} --url`).innerText()}`
        .cwd(folder.path)
        .env(env)
        .text();
    const key = (await run("converge-ledger key")).trim();
    expect((await runExecutable(["verify", file, "--key", key])).code).toBe(0);
    const evidence = await Bun.file(file).text();
    await Bun.file(file).delete();
    await run("converge-ledger prove");
    expect(await Bun.file(file).text()).toBe(evidence);

    await page.getByRole("link", { name: "More", exact: true }).press("Enter");
    await page.getByRole("link", { name: "Verify", exact: true }).press("Enter");
    await page.getByLabel("Evidence", { exact: true }).fill(evidence.trim());
    await says(page, /Now add the key/);
    await page.getByLabel("Verifier key").fill(bannerOf(own));
    await says(page, /^signed .*No payload was compared/);
    await expectAccessible(page, "verify");
    const saved = await downloaded(page.getByRole("link", { name: "Save this page" }));
    await own.kill();

    await page.goto(Bun.pathToFileURL(saved).href);
    const calls: string[] = [];
    page.on("request", (request) => calls.push(request.url()));
    await page.getByLabel("File of the evidence").setInputFiles(saved);
    await page.getByRole("alert").getByText("Give the whole .tlog-proof file").waitFor();
    await page.getByLabel("File of the evidence").setInputFiles(file);
    const files = JSON.stringify([
      [key, "support.vkey"],
      [payload, "decision.json"],
    ]);
    const dataTransfer = await page.evaluateHandle(
      `${files}.reduce((all, [text, name]) => (all.items.add(new File([text], name)), all), new DataTransfer())`,
    );
    await page.dispatchEvent("h1", "drop", { dataTransfer });
    await says(page, /^signed .*The payload that you gave is the entry's/);
    await page.getByText("Compare a payload").click();
    await page.getByLabel("Payload (optional)").fill(payload.replace("49.9", "99.9"));
    await says(page, /^does not match .*the payload has SHA-256/);
    expect(calls).toEqual([]);
  });
});
