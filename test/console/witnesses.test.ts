import { afterAll, describe, expect, test } from "bun:test";
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import type { Page } from "playwright-core";
import { verdictOf } from "../../console/verify/verdict.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { ProveCosignedResponseSchema } from "../../src/gen/converge/ledger/v1/integrity_pb.ts";
import { hasOpenssl, startAuthority } from "../support/timestamp-authority.ts";
import { startWitnessedLedger } from "../support/witnessed-ledger.ts";
import { expectAccessible, lacksChromium, until, useChromium } from "./browser.ts";

const open = useChromium();
const stack = new AsyncDisposableStack();
afterAll(() => stack.disposeAsync());
const stamping = hasOpenssl
  ? ["--timestamp-url", stack.use(await startAuthority()).url, "--timestamp-interval-ms", "200"]
  : [];
const ledger = stack.use(await startWitnessedLedger(stamping));
const { url } = ledger.server;
const client = createLedgerClient({ url });
const policy = await Bun.file(`${ledger.folder}/policy`).text();
const key = await Bun.file(`${ledger.folder}/logs`).text();
await client.append("orders", "decisions", "refund");
const evidence = await until("the entry is cosigned and stamped", async () => {
  const answer = await client.integrity.proveCosigned("orders", { sequence: 1n }).catch(() => undefined);
  const verdict = answer && (await verdictOf({ evidence: answer.evidence, key }));
  return verdict?.kind === "match" && (verdict.stamp !== undefined || !hasOpenssl) && answer?.evidence;
});

const says = (page: Page, hasText: RegExp): Promise<void> =>
  page.getByRole("status").filter({ hasText }).waitFor();
const press = (page: Page, name: string): Promise<void> =>
  page.getByRole("button", { name, exact: true }).press("Enter");

async function savedBy(page: Page, act: () => Promise<unknown>): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent("download"), act()]);
  return await Bun.file(await download.path()).text();
}

/** The cosignature is the last line. */
function withChangedCosignature(text: string): string {
  return text.replace(/.(?=.{20}\n$)/, (char) => (char === "A" ? "B" : "A"));
}

test.each([
  ["has no line `quorum NAME`", policy.replace(/quorum.*/, "")],
  ["names no log", policy.replace(/log.*/, "")],
])("a policy that %s is refused", async (message, text) => {
  await expect(verdictOf({ evidence, key: text })).rejects.toThrow(message);
});

test("all that a server with witnesses prints at its start counts as a key", async () => {
  expect((await verdictOf({ evidence, key: ledger.server.stdout() }))?.kind).toBe("match");
});

describe.skipIf(lacksChromium)("witnesses in the console (needs Chromium)", () => {
  test("the verify page says who has cosigned and what is not proven, and fails without the quorum", async () => {
    await using tab = await open(`${url}/console/verify`);
    const { page } = tab;
    const give = (text: string): Promise<void> => page.getByLabel("Evidence", { exact: true }).fill(text);
    const trust = (text: string): Promise<void> => page.getByLabel("Verifier key or policy").fill(text);
    const list = (name: string): Promise<string> => page.getByRole("list", { name }).innerText();
    await give(evidence);
    const dataTransfer = await page.evaluateHandle(
      `{ const all = new DataTransfer(); all.items.add(new File([${JSON.stringify(policy)}], "policy")); all }`,
    );
    await page.dispatchEvent("h1", "drop", { dataTransfer });
    await says(page, /^cosigned .*Cosigned byoutsider \(\S+\) at 20\d\d-/s);
    expect(await list("This shows")).toContain("only grown since it was first shown to outsider");
    expect(await list("This shows")).not.toContain("existed before");
    expect(await list("Not proven")).toContain("that the witnesses are independent");
    if (hasOpenssl) {
      await says(page, /Stamp20\d\d-\S+Z Its authority is not checked in the browser/);
      expect(await list("Not proven")).toContain("the time of the stamp");
    }
    await expectAccessible(page, "verify-cosigned");

    await trust(policy.replaceAll(" outsider", " <i>out\u202esider</i>"));
    await says(page, /first shown to <i>out\\u202esider<\/i>/);
    await trust(key);
    await says(page, /^signed .*no witness was checked.*Not checked/s);
    await trust(policy);
    await give(withChangedCosignature(evidence));
    await says(page, /^does not match .*the signature of \S+ is not over this checkpoint/);
    await give(evidence.replace(/.*\n$/, ""));
    await says(page, /^does not match .*no witness of the policy has cosigned/);

    await give((await ledger.run("prove", "--unwitnessed", "orders@1")).stdout);
    await trust(policy.replace("quorum outsider", "quorum none"));
    await says(page, /^signed .*no witness was checked.*Checkpoint/s);
    await trust(policy);
    await says(page, /^does not match .*the quorum is outsider/);
  });

  test("Evidence waits for the witnesses and names them, or does without", async () => {
    await using tab = await open(`${url}/console/e/1/orders`);
    const { page } = tab;
    const cosigned = { kind: "match", cosigners: [{ name: "outsider" }] };
    const call = "**/ProveCosigned";
    // The answer that the server gives between two rounds.
    const early = await until("an entry is not cosigned yet", async () => {
      const { entry } = await client.append("other", "decisions", "wait");
      const answer = await fetch(`${url}/converge.ledger.v1.IntegrityService/ProveCosigned`, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ contextId: "other", sequence: String(entry.sequence) }),
      });
      const body = await answer.text();
      return !answer.ok && { status: answer.status, contentType: "application/json", body };
    });
    await page.route(call, (route) => route.fulfill(early));
    await press(page, "Evidence");
    await says(page, /^Waiting for the next round/);
    await expectAccessible(page, "entry-waiting");
    const alone = await savedBy(page, () => press(page, "Save without witnesses"));
    await says(page, /^Saved without witnesses/);
    await page.locator("button:focus", { hasText: "Evidence" }).waitFor();
    expect(alone).toBe((await ledger.run("prove", "--unwitnessed", "orders@1")).stdout);

    await press(page, "Evidence");
    await says(page, /^Waiting/);
    const waited = await savedBy(page, () => page.unroute(call));
    await says(page, /^Saved, cosigned by outsider, according to the server's own policy\.$/);
    expect(await verdictOf({ evidence: waited, key: policy })).toMatchObject(cosigned);

    await page.route(call, async (route) => {
      const response = await route.fetch();
      const answer = fromBinary(ProveCosignedResponseSchema, await response.body());
      answer.evidence = withChangedCosignature(answer.evidence);
      const body = Buffer.from(toBinary(ProveCosignedResponseSchema, answer));
      await route.fulfill({ contentType: "application/proto", body });
    });
    await press(page, "Evidence");
    await page.getByRole("alert").getByText("is not over this checkpoint").waitFor();
    await page.unroute(call);

    // As a browser has it for plain HTTP from another machine.
    await page.addInitScript(
      "delete Crypto.prototype.subtle; Object.defineProperty(window, 'isSecureContext', { value: false })",
    );
    await page.reload();
    const unchecked = await savedBy(page, () => press(page, "Evidence"));
    await says(page, /cosigned by outsider.* No signature was checked/);
    expect(await verdictOf({ evidence: unchecked, key: policy })).toMatchObject(cosigned);

    await ledger.witness.kill();
    await client.append("orders", "decisions", "ship");
    await page.goto(`${url}/console/e/2/orders`);
    await press(page, "Evidence");
    await page.getByRole("alert").getByText("no cosigned checkpoint covers entry 2").waitFor();
    const unwitnessed = await savedBy(page, () => press(page, "Save without witnesses"));
    expect(await verdictOf({ evidence: unwitnessed, key })).toMatchObject({ kind: "match", index: 1 });
  });
});
