import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { bun } from "../../scripts/steps/project.ts";
import { capture } from "../../scripts/steps/run.ts";
import { copyWithoutCluster } from "../../scripts/without-cluster.ts";

setDefaultTimeout(120_000);

// `bun scripts/without-cluster.ts` runs all tests that need no cluster.
describe("without src/cluster and the lines that plug it in, the ledger", () => {
  let cwd: string;
  beforeAll(async () => {
    cwd = await mkdtemp(`${tmpdir()}/converge-ledger-alone-`);
    copyWithoutCluster(cwd);
    // Otherwise the first test that needs the executable would build it within its own time.
    expect(await capture([bun, "scripts/build.ts"], { cwd })).toMatchObject({ exitCode: 0 });
  });
  afterAll(() => rm(cwd, { recursive: true }));

  test("is whole", async () => {
    expect(await Bun.file(`${cwd}/src/cluster/join-cluster.ts`).exists()).toBe(false);
    expect(await capture([bun, "check", "--no-script"], { cwd })).toMatchObject({ exitCode: 0 });
  });

  test("serves", async () => {
    const tests = ["test/server", "test/rpc/listeners.test.ts"];
    expect(await capture([bun, "test", "--timeout=60000", ...tests], { cwd })).toMatchObject({ exitCode: 0 });
  });
});
