/** A ledger and its witnesses as executables: rounds, a reader's rights, erasure, and the witness's bound. */

import { expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { firstToken } from "../access/guarded-server.ts";
import { cli } from "../cli/export/folders.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { scrape } from "../support/scrape.ts";
import { runExecutable, type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import { witnessLine } from "../support/witnessed-ledger.ts";

const cosignedBy = async ({ url }: ServerProcess): Promise<number> =>
  (await scrape(url)).value("converge_ledger_cosigned_contexts_total");

test("contexts are cosigned in rounds and for a reader, over restarts and within the witness's bound", async () => {
  using folder = temporaryDirectory();
  await using held = new AsyncDisposableStack();
  const at = (name: string): string => `${folder.path}/${name}`;
  const { stdout: key } = await runExecutable(["keygen", "--data", at("ledger"), "--node-name", "n1"]);
  await Bun.write(at("logs"), `${key}contexts ${key.trim()} 3\n`);
  const asWitness = { data: at("outsider"), flags: ["--witness-logs", at("logs")] };
  const witness = held.use(await startServerProcess(asWitness));
  await Bun.write(at("policy"), `log ${key}${await witnessLine("outsider", witness.url)}quorum outsider\n`);
  const flags = ["--node-name", "n1", "--witness-policy", at("policy"), "--witness-interval-ms", "100"];
  const serve = async (...further: string[]): Promise<ServerProcess> =>
    held.use(
      await startServerProcess({
        data: at("ledger"),
        flags: [...flags, "--witness-contexts", "audit/*", ...further],
      }),
    );

  const first = await serve();
  const client = createLedgerClient({ url: first.url });
  for (const contextId of ["audit/1", "audit/2", "orders", "spare"])
    await client.append(contextId, "facts", "one");
  await until("both are cosigned", async () => (await cosignedBy(first)) === 2);
  await witness.kill();
  await client.append("audit/2", "facts", "two");
  await until("the round has failed", () =>
    first.stderr().includes("no context is cosigned: outsider does not answer"),
  );
  const away = await cli(first.url, "prove", "orders", "--cosign-context");
  expect(away.text).toContain("outsider does not answer");
  expect(away.text).not.toContain(String(witness.httpPort));
  await first.kill();

  held.use(await startServerProcess({ ...asWitness, httpPort: witness.httpPort }));
  const second = await serve("--auth", "always");
  await firstToken(second);
  const admin = ["--token-file", at("ledger/admin.token")];
  expect((await cli(second.url, "erase", "orders@1", ...admin)).code).toBe(0);
  const made = await cli(second.url, "token", "new", "auditor", "--allow", "read:orders", "--json", ...admin);
  await Bun.write(at("token"), (JSON.parse(made.text) as { token: string }).token);
  const prove = async (entry: string, token = ["--token-file", at("token")]): Promise<string> =>
    (await cli(second.url, "prove", entry, "--cosign-context", "-o", at(entry.replace("/", "-")), ...token))
      .text;
  expect(await prove("orders@2")).toContain("cosigned by outsider");
  const verified = await cli(
    second.url,
    "verify",
    at("orders@2"),
    "--policy",
    at("policy"),
    "--require-cosigned-context",
  );
  expect(verified.text).toContain(
    "no other history of the context was cosigned under this origin by outsider",
  );
  const chain = ["--with-causes", "-o", at("chain"), ...admin];
  const required = ["verify", at("chain"), "--policy", at("policy"), "--require-cosigned-context"];
  await cli(second.url, "append", "audit/1", "facts", "because", "--cause", "orders@2", ...admin);
  await cli(second.url, "prove", "audit/1@2", "--cosign-context", ...chain);
  expect(await cli(second.url, ...required)).toMatchObject({ code: 0 });
  expect(await prove("orders@1")).toContain("erased");
  expect(await prove("audit/1@1")).toContain("read:audit/1");
  expect(await prove("spare@1", admin)).toContain("whose limit of contexts is not reached");
  expect(await prove("audit/2@2", admin)).toContain("cosigned by outsider");
}, 120_000);

test("a server without witnesses refuses the flag and the setting", async () => {
  await using server = await startServerProcess();
  await createLedgerClient({ url: server.url }).append("orders", "facts", "one");
  expect((await cli(server.url, "prove", "orders", "--cosign-context")).text).toContain("--witness-policy");
  const { stderr } = await runExecutable(["serve", "--data", server.data, "--witness-contexts", "audit/*"]);
  expect(stderr).toContain("give --witness-policy too");
}, 120_000);
