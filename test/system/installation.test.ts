import { expect, test } from "bun:test";
import { chmodSync } from "node:fs";
import { findInstallation } from "../../src/system/installation.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

test("the client is the newest wheel or the clone near the program, unless anybody may write there", async () => {
  using folder = temporaryDirectory();
  const client = async (): Promise<string> =>
    (await findInstallation([`${folder.path}/app/venv/bin/converge-ledger`])).pythonClient;
  expect(await client()).toBe("");
  for (const name of ["ledger-0.9.0", "ledger-0.10.0", "ledger_server-0.11.0"])
    await Bun.write(`${folder.path}/converge_${name}-py3-none-any.whl`, "");
  expect(await client()).toBe(`${folder.path}/converge_ledger-0.10.0-py3-none-any.whl`);
  await Bun.write(`${folder.path}/python/src/converge_ledger/__init__.py`, "");
  expect(await client()).toBe(`${folder.path}/python`);
  chmodSync(folder.path, 0o777);
  expect(await client()).toBe("");
});
