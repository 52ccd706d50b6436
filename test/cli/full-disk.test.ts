/** What commands that write files say of a full disk, and what they leave there. */

import { expect, setDefaultTimeout, test } from "bun:test";
import { readdirSync, rmSync } from "node:fs";
import { canMount, fillWith, mountTmpfs } from "../store/tmpfs.ts";
import { builtExecutable } from "../support/built-executable.ts";

setDefaultTimeout(60_000);

test.skipIf(!canMount)(
  "commands that make keys name the file that does not fit, and leave nothing behind (needs the right to mount)",
  async () => {
    const executable = await builtExecutable();
    using tmpfs = mountTmpfs(1024);
    const folder = tmpfs?.path ?? "";
    const run = (...args: readonly string[]): { code: number | null; err: string } => {
      const { exitCode, stderr } = Bun.spawnSync([executable, ...args], { env: {} });
      return { code: exitCode, err: stderr.toString() };
    };
    const rotate = ["keygen", "--data", `${folder}/data`, "--rotate"];
    expect(run("keygen", "--data", `${folder}/data`).code).toBe(0);
    const before = readdirSync(`${folder}/data`);
    fillWith(`${folder}/ballast`);

    const full = expect.stringMatching(/(?:gossip|node)\.key.* ENOSPC: no space left on device/);
    expect(run("keygen", "--gossip", "-o", `${folder}/gossip.key`)).toEqual({ code: 1, err: full });
    expect(run(...rotate)).toEqual({ code: 1, err: full });
    expect([readdirSync(folder).sort(), readdirSync(`${folder}/data`)]).toEqual([
      ["ballast", "data"],
      before,
    ]);

    rmSync(`${folder}/ballast`);
    expect(run(...rotate).code).toBe(0);
  },
);
