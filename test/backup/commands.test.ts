import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { existsSync, readdirSync, statSync } from "node:fs";
import { backupRounds } from "../../scripts/backup-trials/rounds.ts";
import { memoryCheckpoints } from "../../src/client/checkpoint-follower.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { createVerifiedClient } from "../../src/client/verified-client.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { filesWith } from "../support/file-contents.ts";
import { releaseTest } from "../support/release-tier.ts";
import { describePostgres } from "../postgres/with-postgres.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";
import { patienceMs, until } from "../support/until.ts";
import { backupLine, contentsOf, fails, succeeds, unpacked } from "./backup-world.ts";
import { photoNamed } from "../store/repeating-rows.ts";
import { lacksS3, startS3 } from "./s3-server.ts";

setDefaultTimeout(6 * patienceMs);

const folder = temporaryDirectory();
afterAll(() => folder[Symbol.dispose]());
const at = (name: string): string => `${folder.path}/${name}`;

async function fill(url: string, contexts: number): Promise<void> {
  const client = createLedgerClient({ url });
  await Promise.all(Array.from({ length: contexts }, (_, i) => client.append(`c/${i}`, "k", `secret-${i}.`)));
}

test("a restored ledger has the same key and a new generation, and nobody sees a fork", async () => {
  const [hasher, checkpoints, place] = [await loadHasher(), memoryCheckpoints(), at("plain")];
  const keys: string[] = [];
  const audit = async (url: string, name: string): Promise<void> => {
    const client = createLedgerClient({ url });
    await client.append("c/0", "k", name);
    for (const log of [{ contextId: "c/0" }, { nodeLog: true }] as const)
      keys.push(...(await client.integrity.verifierKeys(log)).verifierKeys);
    await Array.fromAsync(createVerifiedClient(client, { keys, hasher, checkpoints }).read("c/0"));
    await succeeds(["prove", "c/0@2", "-o", at(`${name}.tlog-proof`), "--url", url]);
  };
  await using server = await startServerProcess();
  const once = { idempotencyKey: "once" };
  await createLedgerClient({ url: server.url }).append("c/0", "k", "first", once);
  const saved = await succeeds(["backup", place, "--url", server.url]);
  expect(saved).toMatchObject({ contexts: 1, entries: 1, added: 1, hasKey: true });
  for (const name of readdirSync(place)) expect(statSync(`${place}/${name}`).mode & 0o777).toBe(0o600);
  await audit(server.url, "lost");
  const lost = await createLedgerClient({ url: server.url }).integrity.checkpoint({ nodeLog: true });

  expect(await backupLine(server.url)).toBe("");
  const verify = ["backup", "verify", place, "--url", server.url, "--key", keys[1] ?? ""];
  expect(await succeeds(verify)).toMatchObject({ verified: true, recorded: true });
  const line = await backupLine(server.url);
  expect(line).toContain(String(saved["takenAt"]));
  await server.kill();
  await using again = await startServerProcess({ data: server.data });
  await until("it is remembered", async () => (await backupLine(again.url)) === line);
  expect(await (await fetch(`${again.url}/metrics`)).text()).toContain("backup_taken_timestamp_seconds");

  const one = await succeeds(["restore", place, "--data", at("one")]);
  const two = await succeeds(["restore", place, "--data", at("two")]);
  expect(two["generation"]).toBeGreaterThan(Number(one["generation"]));
  expect(await fails(["restore", place, "--data", at("one")])).toContain("is not empty");
  await using restored = await startServerProcess({ data: at("one") });
  expect(restored.stdout()).toContain(String(one["verifierKey"]));
  const client = createLedgerClient({ url: restored.url });
  expect((await client.append("c/0", "k", "first", once)).entry.sequence).toBe(1n);
  await audit(restored.url, "new");
  await client.integrity.proveConsistency(
    { nodeLog: true },
    { firstSize: 0n, knownCheckpoint: lost.checkpoint },
  );
  expect(new Set(keys.map((key) => key.slice(-44))).size).toBe(1);
  for (const name of ["lost", "new"])
    await succeeds(["verify", at(`${name}.tlog-proof`), "--key", keys.join("\n")]);

  expect(await succeeds(["backup", place, "--url", restored.url])).toMatchObject({ added: 1 });
  const files = readdirSync(place);
  expect(await fails(["backup", place, "--url", again.url])).toContain("its history is another one");
  await using shorter = await startServerProcess({ data: at("two") });
  expect(await fails(["backup", place, "--url", shorter.url])).toContain("it has 1 of 2 entries");
  await using other = await startServerProcess();
  expect(await fails(["backup", place, "--url", other.url])).toContain("of another ledger");
  expect(await fails(["backup", at("two"), "--url", other.url])).toContain("other files");
  expect(readdirSync(place).sort()).toEqual(files.sort());
  expect(await succeeds(["backup", "verify", place, "--url", other.url])).toMatchObject({ recorded: false });
  const [foreign = ""] = (
    await createLedgerClient({ url: other.url }).integrity.verifierKeys({ nodeLog: true })
  ).verifierKeys;
  expect(await fails(["backup", "verify", place, "--offline", "--key", foreign])).toContain("not signed by");
  const wrongKey = ["--key-file", `${other.data}/node.key`];
  expect(await fails(["restore", place, "--data", at("none"), ...wrongKey])).toContain("is not the key");
  expect(existsSync(at("none"))).toBe(false);
});

test("restore says what to do about admin.token and the settings", async () => {
  await using server = await startServerProcess({ data: at("guarded"), flags: ["--auth", "always"] });
  await until("the token is written", () => existsSync(at("guarded/admin.token")));
  await succeeds(["backup", at("tokens"), "--url", server.url, "--token-file", at("guarded/admin.token")]);
  const { stderr } = await runExecutable(["restore", at("tokens"), "--data", at("with-tokens")]);
  expect(stderr).toContain("auditors need that key in their policies, and witnesses in --witness-logs");
  expect(stderr).toContain("admin.token is not restored");
  expect(stderr).toContain("keep your --admin-token-file");
  expect(stderr).toMatch(
    /on both ports goes on requiring them\nstart it with: converge-ledger serve --data \S+\n/,
  );
});

test("a restore repeats the erasures and revocations of a newer source, or says that it cannot", async () => {
  await using server = await startServerProcess({ data: at("newer"), flags: ["--auth", "always"] });
  await until("the token is written", () => existsSync(at("newer/admin.token")));
  const admin = (url: string): string[] => ["--url", url, "--token-file", at("newer/admin.token")];
  const { token } = await succeeds(["token", "new", "leaked", "--allow", "read:*", ...admin(server.url)]);
  await succeeds(["append", "c", "k", "to-erase", ...admin(server.url)]);
  await succeeds(["backup", at("older"), ...admin(server.url)]);
  await succeeds(["erase", "c@1", ...admin(server.url)]);
  await succeeds(["token", "revoke", String(token).slice(4, 14), ...admin(server.url)]);
  const list = (await runExecutable(["removals", ...admin(server.url)])).stdout;
  await Bun.write(at("list"), list);
  await Bun.write(at("foreign"), list.replace(/[0-9a-f]{32}/, "0".repeat(32)));
  await server.kill();
  const restore = (name: string): string[] => [
    "restore",
    at("older"),
    "--data",
    at(`from-${name}`),
    "--no-removal-search",
  ];
  expect((await runExecutable(restore("none"))).stderr).toContain("are unknown: such entries can be read");
  expect(filesWith(at("from-none"), "to-erase")).not.toEqual([]);
  expect(await fails([...restore("foreign"), "--removals-from", at("foreign")])).toContain("another ledger");
  for (const name of ["list", "newer"]) {
    const { removals } = await succeeds([...restore(name), "--removals-from", at(name)]);
    expect(removals).toMatchObject([{ erasedEntries: 1, revocations: 1, unreadable: [] }]);
    expect(filesWith(at(`from-${name}`), "to-erase")).toEqual([]);
  }
  await using restored = await startServerProcess({ data: at("from-list"), flags: ["--auth", "always"] });
  const get = ["get", "c", "--url", restored.url];
  expect(await fails(get, { CONVERGE_LEDGER_TOKEN: String(token) })).toContain("is revoked");
  expect(await succeeds(["backup", at("older"), ...admin(restored.url)])).toMatchObject({ contexts: 2 });
  expect(unpacked(at("older"))).not.toContain("to-erase");
});

test("a cluster with more nodes than replicas is saved whole from any node, or not at all", async () => {
  const start = (name: string, ...more: string[]) =>
    startServerProcess({
      data: at(name),
      flags: ["--gossip", "127.0.0.1:0", "--gossip-timing", "local", "--replicas", "2", ...more],
    });
  const joining = (stdout: string): string[] => ["--join", /gossip +(\S+) /.exec(stdout)?.[1] ?? ""];
  await using a = await start("a");
  await using b = await start("b", ...joining(a.stdout()));
  await using c = await start("c", ...joining(a.stdout()));
  for (const { url } of [a, b, c])
    await until("all are there", async () =>
      (await (await fetch(`${url}/readyz`)).text()).includes("3 alive"),
    );
  await fill(a.url, 30);
  const place = at("cluster");
  expect(await succeeds(["backup", place, "--url", a.url])).toMatchObject({ contexts: 30, entries: 30 });
  await fill(b.url, 5);
  await createLedgerClient({ url: c.url }).erase("c/7", "all");
  expect(await succeeds(["backup", place, "--url", b.url])).toMatchObject({ contexts: 30, added: 6 });
  expect(unpacked(place)).not.toContain("secret-7.");
  await succeeds(["backup", "verify", place, "--url", c.url]);
  const line = await backupLine(c.url);
  expect(line).toContain("verified");
  for (const { url } of [a, b]) await until("all know", async () => (await backupLine(url)) === line);
  const contents = await contentsOf(a.url);
  await Promise.all([b.kill(), c.kill()]);
  expect(await fails(["backup", place, "--url", a.url])).toContain("could miss entries");
  await a.kill();
  await using alone = await startServerProcess({ data: at("a") });
  expect(await fails(["backup", at("part"), "--url", alone.url])).toContain("could miss entries");

  await succeeds(["restore", place, "--data", at("d")]);
  await using d = await start("d");
  await using e = await start("e", ...joining(d.stdout()));
  await until("the new cluster has it", async () => Bun.deepEquals(await contentsOf(e.url), contents));
});

describePostgres("backups and PostgreSQL", (postgres) => {
  test("a database is saved, and restored into an empty one", async () => {
    const [from, to] = [await postgres().newDatabase(), await postgres().newDatabase()];
    await using a = await startServerProcess({ flags: ["--store", from] });
    await using b = await startServerProcess({ data: a.data, flags: ["--store", from] });
    await fill(a.url, 10);
    await succeeds(["backup", at("pg"), "--url", b.url]);
    await succeeds(["backup", "verify", at("pg"), "--url", b.url]);
    await until("both know", async () => (await backupLine(a.url)) !== "");
    const restore = ["restore", at("pg"), "--store", to, "--data", at("pg-key")];
    const { verifierKey, isNewKey } = await succeeds(restore);
    expect(isNewKey).toBe(false);
    expect(await fails(restore)).toContain("holds a ledger");
    await using restored = await startServerProcess({ data: at("pg-key"), flags: ["--store", to] });
    expect(restored.stdout()).toContain(String(verifierKey));
    expect(await contentsOf(restored.url)).toEqual(await contentsOf(a.url));
  });

  test("the command that restore prints has the file with the database's password", async () => {
    await using server = await startServerProcess();
    await succeeds(["backup", at("for-password"), "--url", server.url]);
    await Bun.write(at("password"), "unused");
    const target = ["--store", await postgres().newDatabase(), "--store-password-file", at("password")];
    const { stderr } = await runExecutable([
      "restore",
      at("for-password"),
      ...target,
      "--data",
      at("its-key"),
    ]);
    expect(stderr.split("start it with: ")[1]).toContain(`--store-password-file ${at("password")}`);
  });
});

test.skipIf(lacksS3)("S3 gets no key unasked, and loses erased entries (needs rclone)", async () => {
  await using s3 = await startS3(at("s3"));
  await using server = await startServerProcess();
  await fill(server.url, 3);
  const place = "s3://backups/a b/ledger";
  const backup = ["backup", place, "--url", server.url];
  expect(await fails(backup, { ...s3.env, AWS_SECRET_ACCESS_KEY: "wrong" })).toContain("credentials");
  expect(await succeeds(backup, s3.env)).toMatchObject({ entries: 3, hasKey: false });
  await createLedgerClient({ url: server.url }).erase("c/1", "all");
  expect(await succeeds(backup, s3.env)).toMatchObject({ added: 1 });
  expect(unpacked(at("s3/backups/a b/ledger")).match(/secret-\d|PRIVATE/g)).toEqual(["secret-0", "secret-2"]);
  const { stderr } = await runExecutable(["restore", place, "--data", at("from-s3")], s3);
  expect(stderr).toContain("so a new one is in");
  await using restored = await startServerProcess({ data: at("from-s3") });
  const contents = await contentsOf(server.url);
  await until("it is the same", async () => Bun.deepEquals(await contentsOf(restored.url), contents));
});

test.skipIf(lacksS3)("S3 has a photo once, until its last reference is erased (needs rclone)", async () => {
  await using s3 = await startS3(at("shared-s3"));
  await using server = await startServerProcess();
  const client = createLedgerClient({ url: server.url });
  const [place, photo] = ["s3://backups/ledger", photoNamed("photo")];
  const copiesAfterBackup = async (): Promise<number> => {
    await succeeds(["backup", place, "--url", server.url], s3.env);
    return unpacked(at("shared-s3/backups/ledger")).split(photo.slice(30_000, 30_020)).length - 1;
  };
  for (const trace of ["first", "second"]) {
    await client.append(trace, "span", `${trace} ${photo}`);
    expect(await copiesAfterBackup()).toBe(1);
  }
  await client.erase("first", "all");
  expect(await copiesAfterBackup()).toBe(1);
  await succeeds(["backup", "verify", place, "--offline"], s3.env);
  await client.erase("second", "all");
  expect(await copiesAfterBackup()).toBe(0);
});

releaseTest("backups under load, some of them killed, have all that was acknowledged", async () => {
  expect((await backupRounds({ rounds: 2, writers: 2, nodes: 1, say() {} })).compared).toBeGreaterThan(0);
});
