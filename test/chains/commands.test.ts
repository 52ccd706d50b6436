/** `prove --with-causes` and `verify` of the executable, on a ledger with a witness. */

import { afterAll, beforeAll, expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { patienceMs, until } from "../support/until.ts";
import { startWitnessedLedger, type WitnessedLedger } from "../support/witnessed-ledger.ts";

setDefaultTimeout(4 * patienceMs);

let ledger: WitnessedLedger;

beforeAll(async () => {
  ledger = await startWitnessedLedger();
  const key = await Bun.file(`${ledger.folder}/logs`).text();
  await Bun.write(`${ledger.folder}/vkey`, key);
  await Bun.write(`${ledger.folder}/logs`, `${key}contexts ${key}`);
  const client = createLedgerClient({ url: ledger.server.url });
  const secret = await client.append("research", "facts", "lives at 1 Example Street");
  const fact = await client.append("research", "facts\u{200B}", "never delivered\u{1B}[2J\nproven\tchain");
  // With it the file is larger than evidence of one entry may be.
  const plan = await client.append("plans\u{202E}", "plan", "x".repeat(400_000), { causes: [secret, fact] });
  await client.append("payments", "action", "refunded", { causes: [plan, fact] });
  await client.erase("research", 1, { reason: "request\u{202E}4711" });
});
afterAll(() => ledger[Symbol.asyncDispose]());

test("a chain is cosigned, printed as inert text, and explained", async () => {
  const made = await ledger.run("prove", "payments@1", "--with-causes", "-o", "whole");
  expect(made.stdout).toBe("chain of 3 entries in 3 contexts, 1 erased, cosigned\n");
  const { stdout, code } = await ledger.run("verify", "whole", "--policy", "policy");
  expect(code).toBe(0);
  expect(stdout).toStartWith(
    "proven\tchain\tpayments@1\t3 entries in 3 contexts, 1 erased\nentry\tpayments@1\t",
  );
  expect(stdout).toContain("\trefunded\n  caused by\tplans\\u{202e}@1\n  caused by\tresearch@2\n");
  expect(stdout).toContain("\tfacts\\u{200b}\tnever delivered\\u{1b}[2J\\nproven\\tchain\n");
  expect(stdout).toMatch(
    /^erased\tresearch@1\t.*\trecord research@3\tby anonymous\trequest\\u\{202e\}4711$/m,
  );
  expect(stdout.match(/^context\t.*\tgeneration 1\t.*\tcosigned by outsider$/gm)).toHaveLength(3);
  expect(stdout).toMatch(/^this shows\tthe author of each entry named these causes, .* existed before/m);
  expect(stdout).toContain("not proven\tthat the named causes were the true reasons, or the only ones\n");
  expect(stdout).not.toContain("\u{202E}");
  expect((await ledger.run("verify", "whole")).stderr).toContain("missing --key");
  const stamped = await ledger.run("verify", "whole", "--key", "vkey", "--timestamp-ca", "vkey");
  expect(stamped).toMatchObject({
    code: 1,
    stdout: "",
    stderr: expect.stringContaining("no trusted time"),
  });
});

test("both commands name what a bound has cut off, and verify fails unless that is accepted", async () => {
  const made = await ledger.run(
    "prove",
    "payments",
    "--with-causes",
    "--depth",
    "1",
    "--unwitnessed",
    "-o",
    "cut",
  );
  expect(made.stdout).toBe("incomplete chain of 3 entries in 3 contexts, 1 unproven\n");
  expect(made.stderr).toStartWith("unproven: research@1: it lies beyond the bound");
  const refused = await ledger.run("verify", "cut", "--key", "vkey");
  expect(refused.code).toBe(1);
  expect(refused.stdout).toMatch(/^incomplete\tchain\t[^]*^unproven\tresearch@1\tthe prover says: /m);
  expect(refused.stdout).not.toContain("is left out");
  expect(refused.stderr).toContain('it does not prove "research@1"');
  const accepted = await ledger.run("verify", "cut", "--key", "vkey", "--accept-incomplete", "--json");
  expect(accepted.code).toBe(0);
  expect(JSON.parse(accepted.stdout)).toMatchObject({
    complete: false,
    entries: [{ contextId: "payments", payload: btoa("refunded") }, {}, {}],
    unproven: [{ contextId: "research", sequence: "1", claim: "beyond-bound" }],
  });
  const unwitnessed = await ledger.run("verify", "cut", "--policy", "policy", "--accept-incomplete");
  expect(unwitnessed.stderr).toContain('context "payments": no witness of the policy has cosigned');
  expect(unwitnessed.stderr.match(/ask for evidence/g)).toHaveLength(1);
});

test("witnesses cosign each context of a chain, and an auditor can require that", async () => {
  const prove = ["prove", "payments@1", "--with-causes", "--cosign-context", "-o", "own"];
  await until("the witness has read its new file", async () => (await ledger.run(...prove)).code === 0);
  const required = ["--policy", "policy", "--require-cosigned-context"];
  expect((await ledger.run("verify", "own", ...required)).stdout).toContain(
    "this shows\tfor every context: no other history of the context was cosigned",
  );
  await ledger.run("prove", "payments@1", "--with-causes", "-o", "usual");
  expect((await ledger.run("verify", "usual", ...required)).stderr).toContain(
    "is not one that witnesses keep",
  );
});

test.each([
  [["payments@1", "--depth", "1"], "belong to --with-causes"],
  [["payments@1", "--with-causes", "--limit", "10001"], "from 1 to 10000"],
  [["payments", "--with-causes", "--node"], "cannot be used with"],
  [["research@1", "--with-causes"], "prove its erasure record, entry 3"],
])("prove %j is refused", async (words, message) => {
  expect(await ledger.run("prove", ...words)).toMatchObject({
    stdout: "",
    stderr: expect.stringContaining(message),
  });
});
