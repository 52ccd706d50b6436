/**
 * A data directory that was restored from an older copy: an auditor who has kept checkpoints and evidence shows the server
 * what it has lost, and an honest operator begins a new generation, so that nobody takes the restore for a forgery.
 *
 * @module
 */

import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { memoryCheckpoints } from "../../src/client/checkpoint-follower.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { VerificationError } from "../../src/client/verification-error.ts";
import { createVerifiedClient } from "../../src/client/verified-client.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { temporaryDirectory, type TemporaryDirectory } from "../store/temporary-directory.ts";
import { runExecutable, type ServerProcess, startServerProcess } from "../support/server-process.ts";

setDefaultTimeout(60_000);
const names = ["--log-name", "ledger.example", "--node-name", "n1"];
let directory: TemporaryDirectory;
let data: string;
/** What the auditor has. */
let folder: string;
let server: ServerProcess | undefined;

/** `demo` has 3 entries in the copy, and had 5, all signed, when the original was lost. */
beforeAll(async () => {
  directory = temporaryDirectory();
  data = `${directory.path}/data`;
  folder = `${directory.path}/auditor`;
  mkdirSync(folder);
  await start();
  for (const text of ["1", "2", "3"]) await ok("append", "demo", "k", text);
  await ok("checkpoint", "demo", "-o", `${folder}/copied`);
  await stop();
  cpSync(data, `${directory.path}/copy`, { recursive: true });
  await start();
  for (const text of ["4", "5"]) await ok("append", "demo", "k", text);
  await ok("append", "later", "k", "made after the copy");
  for (const name of ["demo", "later"]) {
    await ok("checkpoint", name, "-o", `${folder}/${name}`);
    writeFileSync(`${folder}/${name}.vkey`, await ok("key", name));
  }
  await ok("checkpoint", "--node", "-o", `${folder}/node`);
  await ok("prove", "demo@5", "-o", `${folder}/fifth.tlog-proof`);
  writeFileSync(`${folder}/node.vkey`, await ok("key"));
  await stop();
}, 120_000);

afterAll(async () => {
  await server?.[Symbol.asyncDispose]();
  directory[Symbol.dispose]();
});

describe("a server on an older copy", () => {
  beforeAll(restore);
  afterAll(stop);

  test("signs what it had signed, and says that it was restored once it is shown a later checkpoint", async () => {
    for (const text of ["other 4", "other 5", "other 6"]) await ok("append", "demo", "k", text);
    await ok("checkpoint", "demo", "-o", `${folder}/other`);
    const shown = await verify("demo", "other", "demo");
    expect(shown).toMatchObject({ code: 1, stdout: "" });
    expect(shown.stderr).toContain('has signed a state of context "demo" with 5 entries');
    expect(shown.stderr).toContain("keygen --restored");
    expect(await ready()).toMatch(/signed-history degraded: .*keygen --restored/);
    expect(server?.stderr()).toContain('"what":"signed-history"');
  });

  test("signs the log no more, also after a restart", async () => {
    await stop();
    await start();
    const refused = await run("checkpoint", "demo");
    expect(refused).toMatchObject({ code: 1, stdout: "" });
    expect(refused.stderr).toContain("keygen --restored");
    expect(await ready()).toContain("signed-history degraded");
  });

  test("makes a verifying client that remembers a later checkpoint say so", async () => {
    await restore();
    await ok("append", "demo", "k", "after the restore");
    const failure = await readAgain();
    expect(failure).toMatchObject({ fault: "checkpoint-older" });
    expect(failure.message).toContain("the server says: this server has signed a state");
    expect(await ready()).toContain("signed-history degraded");
  });

  test("says so of a log that is smaller than what was signed, or not there at all", async () => {
    await restore();
    for (const name of ["demo", "later"]) {
      await ok("append", name, "k", "after the restore");
      await ok("checkpoint", name, "-o", `${folder}/smaller-${name}`, "--force");
    }
    const smaller = await verify("demo", "smaller-demo", "demo");
    expect(smaller.stderr).toContain('has signed a state of context "demo" with 5 entries');
    const other = await verify("later", "smaller-later", "later");
    expect(other.stderr).toContain('has signed a state of context "later" with 1 entries');
  });
});

describe("after keygen --restored", () => {
  let generation: string;

  beforeAll(async () => {
    await restore(async () => {
      const printed = await ok("keygen", "--data", data, ...names, "--restored");
      generation = /^ledger\.example\/n1@(\d{13})\+/.exec(printed)?.[1] ?? "none";
      expect(await ok("key", "demo", "--data", data, ...names)).toStartWith(
        `ledger.example/n1/demo@${generation}+`,
      );
    });
  });
  afterAll(stop);

  test("every log is signed under a new name, and an auditor verifies both histories", async () => {
    for (const text of ["other 4", "other 5"]) await ok("append", "demo", "k", text);
    await ok("append", "later", "k", "another one");
    for (const name of ["demo", "later"]) {
      const key = await ok("key", name);
      expect(key).toStartWith(`ledger.example/n1/${name}@${generation}+`);
      await ok("checkpoint", name, "-o", `${folder}/${name}-restored`);
      await ok("prove", `${name}@1`, "-o", `${folder}/${name}-restored.tlog-proof`);
      await ok("verify", `${folder}/${name}-restored.tlog-proof`, "--key", key);
      await ok("prove", name, "--node", "-o", `${folder}/${name}-head.tlog-proof`);
      const head = await ok("verify", `${folder}/${name}-head.tlog-proof`, "--key", await ok("key"));
      expect(head).toContain(`generation\t${generation}\n`);
      expect(head).toContain(`origin\tledger.example/n1@${generation}\n`);
    }
    await ok("verify", `${folder}/fifth.tlog-proof`, "--key", `${folder}/demo.vkey`);
    expect(await ready()).not.toContain("signed-history");
  });

  test("static files of the old generation are gone, so that no cache mixes the two", async () => {
    expect(server?.stdout()).toContain(`ledger.example/n1@${generation}+`);
    for (const log of ["node", "contexts/demo"]) {
      const statusOf = async (name: string): Promise<number> =>
        (await fetch(`${server?.url}/tlog/${name}/checkpoint`)).status;
      expect([await statusOf(log), await statusOf(`${log}@${generation}`)]).toEqual([410, 200]);
    }
  });

  test("an auditor with the old key or an old checkpoint is told that it may be a restore or a forgery", async () => {
    const why = /may be a restore from a copy, or a forgery/;
    const evidence = await run(
      "verify",
      `${folder}/demo-restored.tlog-proof`,
      "--key",
      `${folder}/demo.vkey`,
    );
    expect(evidence).toMatchObject({ code: 1, stderr: expect.stringMatching(why) });
    const checkpoints = await verify("demo", "demo-restored", "demo");
    expect(checkpoints).toMatchObject({ code: 1, stderr: expect.stringMatching(why) });
    writeFileSync(
      `${folder}/both.vkey`,
      [await ok("key", "demo"), readFileSync(`${folder}/demo.vkey`)].join(""),
    );
    const changed = await verify("demo", "demo-restored", "both");
    expect(changed.code).toBe(1);
    expect(changed.stderr).toMatch(why);
    expect(changed.stderr).not.toContain("FORK");
    expect(await ready()).not.toContain("signed-history");
  });

  test("an auditor with both keys can show that all of the copy is in the new generation", async () => {
    const grown = await verify("copied", "demo-restored", "both");
    expect(grown.stdout).toStartWith("proven\tgrew from 3 to 5, and nothing before was changed\n");
    expect(grown.stdout).toContain(
      `origin\tledger.example/n1/demo\nnew origin\tledger.example/n1/demo@${generation}\n`,
    );
  });

  test("a verifying client with the old key is told, too", async () => {
    expect(await readAgain()).toMatchObject({
      fault: "new-generation",
      message: expect.stringMatching(/may be a restore from a copy, or a forgery/),
    });
  });

  test("nothing is damaged, with the server and without", async () => {
    for (const log of ["demo", "later", "--node"]) expect(await ok("verify", log)).toContain("verified");
    await stop();
    expect(await ok("verify", "--data", data)).not.toContain("damaged\t");
  });

  test("a second restore of the same copy gets names of its own", async () => {
    await restore(async () => void (await ok("keygen", "--data", data, ...names, "--restored")));
    const again = /@(\d{13})\+/.exec(await ok("key", "demo"))?.[1];
    expect(Number(again)).toBeGreaterThan(Number(generation));
  });

  test("the command also helps a server that was started without it, and has noticed", async () => {
    await restore();
    await ok("append", "demo", "k", "after the restore");
    await ok("checkpoint", "demo", "-o", `${folder}/noticed`);
    expect((await verify("demo", "noticed", "demo")).stderr).toContain("keygen --restored");
    const early = await runExecutable(["keygen", "--data", data, ...names, "--restored"]);
    expect([early.code, early.stderr]).toEqual([1, expect.stringContaining("stop it, and try again")]);
    await stop();
    await ok("keygen", "--data", data, ...names, "--restored");
    await start();
    expect(await ok("checkpoint", "demo")).toMatch(/^ledger\.example\/n1\/demo@\d{13}\n4\n/);
    expect(await ok("verify", "demo")).toContain("verified");
  });
});

/** Puts the copy in the place of the data and starts a server on it, after `before`. */
async function restore(before: () => Promise<void> = async () => {}): Promise<void> {
  await stop();
  rmSync(data, { recursive: true });
  cpSync(`${directory.path}/copy`, data, { recursive: true });
  await before();
  await start();
}

/** Reads `demo` with what a client has remembered of the lost history, and returns what it makes of it. */
async function readAgain(): Promise<VerificationError> {
  const checkpoints = memoryCheckpoints();
  await checkpoints.put("ledger.example/n1/demo", readFileSync(`${folder}/demo`, "utf8"));
  const keys = [readFileSync(`${folder}/demo.vkey`, "utf8").trim()];
  const client = createLedgerClient({ url: server?.url ?? "" });
  const verified = createVerifiedClient(client, { keys, hasher: await loadHasher(), checkpoints });
  try {
    for await (const _ of verified.read("demo"));
  } catch (error) {
    if (error instanceof VerificationError) return error;
    throw error;
  }
  throw new Error("it found nothing");
}

async function start(): Promise<void> {
  server = await startServerProcess({ data, flags: names });
}

async function stop(): Promise<void> {
  server?.signal("SIGTERM");
  await server?.exited;
  server = undefined;
}

async function ready(): Promise<string> {
  return await (await fetch(`${server?.url}/readyz`)).text();
}

function verify(old: string, newer: string, key: string): ReturnType<typeof runExecutable> {
  const files = ["--old", `${folder}/${old}`, "--new", `${folder}/${newer}`];
  return run("verify", ...files, "--key", `${folder}/${key}.vkey`);
}

async function ok(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(...args);
  if (code !== 0) throw new Error(`${args.join(" ")} ended with ${code}: ${stderr}`);
  return stdout;
}

function run(...args: readonly string[]): ReturnType<typeof runExecutable> {
  return runExecutable(args, { env: server === undefined ? {} : { CONVERGE_LEDGER_URL: server.url } });
}
