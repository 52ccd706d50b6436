/** A ledger and its witness, as processes of the executable. */

import { expect, test } from "bun:test";
import type { KeyObject } from "node:crypto";
import { cp, rm } from "node:fs/promises";
import { runCli } from "../../src/cli/cli.ts";
import { createLedgerClient, readFailure } from "../../src/client/index.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { parseKeyText, signEd25519 } from "../../src/record/proofs/keys/ed25519.ts";
import { sizeType } from "../../src/core/tlog/add-checkpoint.ts";
import { cosignedMessage } from "../../src/core/tlog/cosignature.ts";
import { formatVerifierKey, keyTypes } from "../../src/core/tlog/verifier-key.ts";
import { clientTools } from "../cli/client-tools.ts";
import { memoryIo } from "../support/memory-io.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { callTool } from "../support/mcp-call.ts";
import { scrape } from "../support/scrape.ts";
import { runExecutable, type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import { startWitnessedLedger, type WitnessedLedger, witnessLine } from "../support/witnessed-ledger.ts";

const readyz = async ({ url }: ServerProcess): Promise<string> => await (await fetch(`${url}/readyz`)).text();
const metric = async ({ url }: ServerProcess, name: string): Promise<number> =>
  (await scrape(url)).value(`converge_ledger_${name}`);

function restart({ server, flags }: WitnessedLedger, given = flags): Promise<ServerProcess> {
  return startServerProcess({ data: server.data, httpPort: server.httpPort, flags: given });
}

async function appendAndProve({ run }: WitnessedLedger, contextId: string): Promise<void> {
  await run("append", contextId, "facts", "hello");
  expect((await run("prove", contextId, "-o", "evidence", "--force")).stdout).toEndWith(
    "cosigned by outsider\n",
  );
}

test("evidence carries the cosignature, and is checked offline", async () => {
  await using ledger = await startWitnessedLedger();
  const { run, folder, server, witness } = ledger;
  await createLedgerClient({ url: server.url }).appendBatch(
    "demo",
    Array.from({ length: 300 }, () => ({ key: "k", payload: "earlier" })),
  );
  await appendAndProve(ledger, "demo");
  await run("prove", "demo@301", "--unwitnessed", "-o", "alone");
  expect(await callTool({ url: server.url }, "prove", { context: "demo" })).toContain(
    '"cosigned_by":["outsider"]',
  );
  expect(await (await fetch(`${server.url}/tlog/node/cosigned`)).text()).toMatch(
    /^converge.local\/ledger\n[^]*:witness /,
  );
  const contextKey = (await run("key", "demo")).stdout;
  const otherKey = (await run("key", "other")).stdout;
  await Promise.all([server.kill(), witness.kill()]);

  await Bun.write(`${folder}/payload`, "hello");
  const { stdout } = await run("verify", "evidence", "--policy", "policy", "--payload", "payload");
  expect(stdout).toMatch(
    /^sequence\t301$[^]*^cosigned by\toutsider [^]*^not proven\tthat what was sent is true/m,
  );
  expect((await run("verify", "evidence", "--key", contextKey)).stdout).toContain("no witness was checked");
  const terminal = memoryIo({ isTerminal: true });
  await runCli(["verify", `${folder}/alone`, "--key", contextKey], terminal, clientTools);
  expect(terminal.written.out()).toContain("no witness was checked");

  const evidence = await Bun.file(`${folder}/evidence`).text();
  await Bun.write(`${folder}/cut`, evidence.replace(/— \S+:witness .*\n/, ""));
  const refusals: [words: string[], said: string][] = [
    [["cut", "--policy", "policy"], "no witness of the policy has cosigned"],
    [["alone", "--policy", "policy"], "no witness of the policy has cosigned"],
    [["evidence", "--key", otherKey], "the key is of converge.local/ledger/other"],
    [["evidence", "--policy", "policy", "--payload", "policy"], "the payload has"],
    [["evidence", "--policy", "logs"], "Policy line 1"],
    [["evidence", "--policy", "policy", "--timestamp-ca", "policy"], "has no trusted time"],
  ];
  for (const [words, said] of refusals)
    expect(await run("verify", ...words)).toMatchObject({ code: 1, stderr: expect.stringContaining(said) });
});

test.each(["is behind", "has grown otherwise"])(
  "a ledger that was put back, and %s, stops signing until it is a new generation",
  async (how) => {
    await using ledger = await startWitnessedLedger();
    const { run, folder, server } = ledger;
    await appendAndProve(ledger, "demo");
    await server.kill();
    await cp(server.data, `${folder}/last-week`, { recursive: true });
    {
      await using _ = await restart(ledger);
      await appendAndProve(ledger, "lost");
    }
    await rm(server.data, { recursive: true });
    await cp(`${folder}/last-week`, server.data, { recursive: true });
    if (how !== "is behind") {
      await using _ = await restart(ledger, ["--node-name", "ledger"]);
      for (const contextId of ["one", "two"]) await run("append", contextId, "facts", "other");
    }
    {
      await using putBack = await restart(ledger, [...ledger.flags, "--witness-logs", `${folder}/logs`]);
      await until("it is noticed", async () => (await readyz(putBack)).includes("[!]rolled-back"));
      const said =
        how === "is behind" ? "has cosigned 2 leaves, and the log has only 1" : "not those of this log";
      await until("it is logged", () => putBack.stderr().includes(said));
      expect(await metric(putBack, "signing_stopped")).toBe(1);
      expect((await fetch(`${putBack.url}/add-checkpoint`, { method: "POST" })).status).toBe(503);
      await until("it is noted", () => Bun.file(`${server.data}/witness/signing-stopped`).exists());
    }
    {
      // It remembers without its witness.
      ledger.witness.signal("SIGSTOP");
      await using again = await restart(ledger);
      const client = createLedgerClient({ url: again.url });
      await client.append("demo", "facts", "still taken");
      for (const log of [{ contextId: "demo" }, { nodeLog: true } as const])
        expect(await client.integrity.checkpoint(log).catch(readFailure)).toMatchObject({
          reason: "SIGNED_HISTORY_CHANGED",
        });
      expect(await run("backup", "backup")).toMatchObject({ code: 0 });
      expect(await run("backup", "verify", "backup")).toMatchObject({ code: 0 });
      ledger.witness.signal("SIGCONT");
    }
    const { stdout: newKey } = await runExecutable([
      "keygen",
      "--restored",
      "--data",
      server.data,
      "--node-name",
      "ledger",
    ]);
    expect(await Bun.file(`${server.data}/witness/witness.key`).exists()).toBe(false);
    await Bun.write(`${folder}/logs`, newKey);
    await using restored = await restart(ledger);
    await until(
      "the witness knows the new generation",
      async () => (await run("prove", "demo@1", "-o", "new")).code === 0,
    );
    expect((await run("verify", "new", "--policy", "policy", "--key", newKey)).stdout).toMatch(
      /cosigned by[^]*as after a restore/,
    );
    expect(await readyz(restored)).not.toContain("rolled-back");
  },
);

test("a witness that refuses is told everywhere, and the last quorum is kept over a restart", async () => {
  await using ledger = await startWitnessedLedger();
  const { run, folder, server } = ledger;
  await appendAndProve(ledger, "demo");
  await Bun.write(`${folder}/logs`, "# nobody\n");
  await until("it is told", async () =>
    /\[!\]witnesses .*outsider: it answers 404/.test(await readyz(server)),
  );
  await until("it is logged", () => server.stderr().includes("give its operator the key"));
  expect(await metric(server, 'witness_refused{witness="outsider"}')).toBe(1);
  await server.kill();
  await using again = await restart(ledger);
  await run("append", "demo", "facts", "later");
  expect((await run("prove", "demo@1")).code).toBe(0);
  expect((await run("prove", "demo@2")).stderr).toContain("the quorum outsider is not met; see /readyz");
  expect(await metric(again, "signing_stopped")).toBe(0);
});

test("a witness that is away at the start is asked again long before the next round, and prove waits for it", async () => {
  await using ledger = await startWitnessedLedger();
  const { run, folder, server, witness } = ledger;
  await run("append", "demo", "facts", "hello");
  await Promise.all([server.kill(), witness.kill()]);
  await using again = await restart(ledger, [...ledger.flags, "--witness-interval-ms", "3600000"]);
  await until("it is missed", async () => (await readyz(again)).includes("it does not answer"));
  await run("append", "demo", "facts", "later");
  const proving = run("prove", "demo@2", "-o", "evidence");
  const flags = ["--witness-logs", `${folder}/logs`];
  await using _ = await startServerProcess({ data: witness.data, httpPort: witness.httpPort, flags });
  expect((await proving).stdout).toEndWith("cosigned by outsider\n");
});

test("witnesses that answer nonsense or nothing neither count nor stop anything", async () => {
  await using ledger = await startWitnessedLedger();
  const { folder, server } = ledger;
  await using other = await startServerProcess({ flags: ["--witness-logs", `${folder}/logs`] });
  const line = await witnessLine("odd", other.url);
  let answer: (request: Request) => Response | Promise<Response> = () => new Response();
  await using odd = Bun.serve({ hostname: "127.0.0.1", port: 0, fetch: (request) => answer(request) });
  const policy = `${await witnessLine("outsider", ledger.witness.url)}${line.replace(other.url, odd.url.origin)}group one any outsider odd\nquorum one\n`;
  await Bun.write(`${folder}/policy`, policy);
  const changed = async (request: Request): Promise<Response> => {
    const said = await (
      await fetch(`${other.url}/add-checkpoint`, { method: "POST", body: await request.text() })
    ).text();
    return new Response(said.replace(/.(?=.{20}\n$)/, (letter) => (letter === "A" ? "B" : "A")));
  };
  const ofLongerText = async (request: Request): Promise<Response> => {
    const note = (await request.text()).replace(/^[^]*?\n\n/, "");
    const [key] = parseKeyText(await Bun.file(`${other.data}/witness/witness.key`).text()).active;
    const [name = "", keyId] = line.split(" ")[2]?.split("+") ?? [];
    const signature = Buffer.concat([
      Buffer.alloc(8),
      signEd25519(key?.privateKey as KeyObject, cosignedMessage(note, 0n)),
    ]);
    return new Response(
      `\n— ${name} ${Buffer.concat([Buffer.from(keyId ?? "", "hex"), signature]).toBase64()}\n`,
    );
  };
  const answers: [typeof answer, string][] = [
    [() => new Response("no such field", { status: 422 }), "it answers 422"],
    [changed, "no valid cosignature"],
    [() => Response.redirect(other.url, 307), "it answers 307"],
    [ofLongerText, "no valid cosignature"],
  ];
  for (const [given, said] of answers) {
    answer = given;
    await until(said, async () => (await readyz(server)).includes(said));
    await appendAndProve(ledger, "demo");
  }
  const [asked, released] = [Promise.withResolvers<void>(), Promise.withResolvers<Response>()];
  answer = () => (asked.resolve(), released.promise);
  await asked.promise;
  await createLedgerClient({ url: server.url }).append("demo", "facts", "while it is silent");
  server.signal("SIGTERM");
  expect(await server.exited).toBe(0);
  released.resolve(new Response());
});

test("a witness that claims another history without proof counts as refusing, and stops nothing", async () => {
  await using ledger = await startWitnessedLedger();
  const { run, folder, server, witness } = ledger;
  await appendAndProve(ledger, "demo");
  const own = await (await fetch(`${server.url}/tlog/node/cosigned`)).text();
  const ofContext = (await run("checkpoint", "demo")).stdout;
  const size = (text: string): Response =>
    new Response(text, { status: 409, headers: { "content-type": sizeType } });
  const claims: [said: string, answer: (request: string) => Response, served: string][] = [
    ["999999 leaves", () => size("999999\n"), ""],
    ["777 leaves", () => size("777\n"), own.replace("\n1\n", "\n777\n")],
    ["888 leaves", () => size("888\n"), ofContext],
    [
      "1 leaves that are not",
      (request) => (request.startsWith("old 0") ? size("1\n") : new Response("", { status: 422 })),
      own,
    ],
  ];
  let claim = claims[0];
  await using spare = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    fetch: async (request) =>
      (request.method === "POST" ? claim?.[1](await request.text()) : undefined) ?? new Response(claim?.[2]),
  });
  const key = formatVerifierKey("spare", new Uint8Array(32), await loadHasher(), keyTypes.witness);
  await Bun.write(
    `${folder}/policy`,
    `${await witnessLine("outsider", witness.url)}witness spare ${key} ${spare.url.origin}\nquorum outsider\n`,
  );
  for (claim of claims) {
    const said = `spare: it says that it has cosigned ${claim[0]}`;
    await until(said, async () => (await readyz(server)).includes(said));
    await appendAndProve(ledger, "demo");
  }
  expect(await metric(server, 'witness_refused{witness="spare"}')).toBe(1);
  expect(await run("backup", "backup")).toMatchObject({ code: 0 });
});

test("a stop that a released version has noted without a proof ends at the start", async () => {
  await using ledger = await startWitnessedLedger();
  const { server } = ledger;
  await appendAndProve(ledger, "demo");
  await server.kill();
  const stop = `${server.data}/witness/signing-stopped`;
  const publicKey = await Bun.file(`${ledger.witness.data}/witness/witness.key`).text().then(parseKeyText);
  await Bun.write(
    stop,
    `converge.local/ledger\n${publicKey.active[0]?.publicKey.toHex()}\nwitness outsider has cosigned 9 leaves\n`,
  );
  await using _ = await restart(ledger);
  await appendAndProve(ledger, "demo");
  expect(await Bun.file(stop).exists()).toBe(false);
});

test.each([
  ["witness w nothing\nquorum w\n", "line 1: verifier key"],
  ["WITNESS\nquorum w\n", "too few witnesses with an address"],
  ["WITNESS ftp://w\nquorum w\n", "no usable address for witness w"],
  ["", "has no line `quorum NAME`; correct it; https://c2sp.org/tlog-policy has the format\n"],
])("a server with the policy %j does not start", async (text, said) => {
  using folder = temporaryDirectory();
  const key = formatVerifierKey("w", new Uint8Array(32), await loadHasher(), keyTypes.witness);
  await Bun.write(`${folder.path}/policy`, text.replace("WITNESS", `witness w ${key}`));
  const ended = await runExecutable(["serve", "--witness-policy", "policy"], { cwd: folder.path });
  expect(ended).toMatchObject({ code: 2, stderr: expect.stringContaining(said) });
});
