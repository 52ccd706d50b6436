import { expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";

test("the built executable appends, watches, reads after kill -9, and proves to an offline verifier", async () => {
  using directory = temporaryDirectory();
  const [data, evidence, key] = ["data", "evidence", "key"].map((name) => `${directory.path}/${name}`) as [
    string,
    string,
    string,
  ];
  await using first = await startServerProcess({ data });
  const writer = createLedgerClient({ url: first.url });
  await writer.append("demo", "facts", "stored");
  const watched: string[] = [];
  for await (const entry of writer.entries("demo")) {
    if (watched.push(entry.text()) === 2) break;
    await writer.append("demo", "facts", "live");
  }
  expect(watched).toEqual(["stored", "live"]);
  await first.kill();

  await using second = await startServerProcess({ data });
  const read = await createLedgerClient({ url: second.url }).last("demo");
  expect(read.map((entry) => entry.text())).toEqual(watched);
  const env = { CONVERGE_LEDGER_URL: second.url };
  expect(await runExecutable(["prove", "demo@2", "-o", evidence], { env })).toMatchObject({ code: 0 });
  await Bun.write(key, (await runExecutable(["key", "demo"], { env })).stdout);
  await second.kill();

  const verified = await runExecutable(["verify", evidence, "--key", key], { env });
  expect(verified).toMatchObject({ code: 0, stdout: expect.stringMatching(/^proven\t/) });
});
