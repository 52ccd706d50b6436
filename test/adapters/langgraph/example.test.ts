import { expect, test } from "bun:test";
import { copyFile } from "node:fs/promises";
import { projectRoot } from "../../../scripts/steps/project.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { lines } from "../../support/lines.ts";
import { linkPackages } from "../../support/linked-packages.ts";
import { startServerProcess } from "../../support/server-process.ts";

test.skipIf(Bun.which("node") === null)(
  "the example goes on in another process after kill -9 of itself and the server (needs node)",
  async () => {
    using folder = temporaryDirectory();
    await linkPackages(folder.path);
    await copyFile(`${projectRoot}/examples/langgraph.mjs`, `${folder.path}/langgraph.mjs`);
    const data = `${folder.path}/data`;
    const run = (LEDGER_URL: string, STEP_MS: string) =>
      Bun.spawn(["node", "langgraph.mjs"], {
        cwd: folder.path,
        env: { PATH: process.env["PATH"], LEDGER_URL, STEP_MS },
      });

    await using first = await startServerProcess({ data });
    await using killed = run(first.url, "5000");
    for await (const line of lines(killed.stdout)) if (line === "pack...") break;
    killed.kill("SIGKILL");
    await Promise.all([killed.exited, first.kill()]);

    await using second = await startServerProcess({ data });
    await using resumed = run(second.url, "0");
    expect(await resumed.stdout.text()).toBe("pack...\nship...\ndone: pick, pack, ship\n");
  },
);
