/** A server with ample memory starts again with settings for its runtime, and nothing else about the process changes. */

import { describe, expect, test } from "bun:test";
import { readFileSync, readlinkSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ampleMemoryBytes } from "../../src/core/memory-shares.ts";
import {
  lackingRuntimeSettings,
  markingThreads,
  runtimeSettings,
} from "../../src/system/runtime-settings.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { compilerSettings, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";

const ample = ["--memory-mib", "4096"];
/** The servers of tests inherit other thresholds for the compiler. */
const settingWords = Object.entries(runtimeSettings).map(
  ([name, value]) => `${name}=${compilerSettings[name] ?? value}`,
);
const usual = { env: {}, memoryBytes: ampleMemoryBytes, settingsPath: undefined };

function wordsOf(pid: number, file: "environ" | "cmdline"): string[] {
  return readFileSync(`/proc/${pid}/${file}`, "utf8").split("\0").slice(0, -1);
}

test.each([
  ["ample memory", {}, true],
  ["a settings file", { settingsPath: import.meta.path }, true],
  ["other settings of the runtime", { env: { BUN_JSC_logGC: "1" } }, true],
  ["less memory", { memoryBytes: ampleMemoryBytes - 1 }, false],
  ["settings from a stream", { settingsPath: "/dev/null" }, false],
  ["one of the settings", { env: { BUN_GC_TIMER_DISABLE: "1" } }, true],
  ["another value for one", { env: { BUN_GC_TIMER_DISABLE: "0" } }, false],
  ["all of them, as after the restart", { env: runtimeSettings }, false],
])("lackingRuntimeSettings() with %s", (_, start, wants) => {
  expect(lackingRuntimeSettings({ ...usual, ...start }) !== undefined).toBe(wants);
});

test("a collection leaves a core to appends", () => {
  expect([1, 2, 4, 64].map(markingThreads)).toEqual([1, 1, 3, 8]);
});

test("another threshold of the compiler stays, and the other settings are added", () => {
  const env = { BUN_JSC_thresholdForJITAfterWarmUp: "500" };
  const { BUN_JSC_thresholdForJITAfterWarmUp: _own, ...others } = runtimeSettings;
  expect(lackingRuntimeSettings({ ...usual, env })).toEqual(others);
});

test.skipIf(process.platform !== "linux")(
  "a restart keeps inherited copies of the standard streams",
  async () => {
    const program = `
    import { readFileSync, writeSync } from "node:fs";
    import { restartWith } from ${JSON.stringify(join(import.meta.dir, "../../src/system/restart.ts"))};
    if (process.env.START === undefined) restartWith({ START: "second" }, 2);
    writeSync(21, process.env.START + " start reads " + readFileSync(20, "utf8"));`;
    const script = 'echo key | "$0" -e "$1" 20<&0 21>&1';
    await using child = Bun.spawn(["/bin/bash", "-c", script, process.execPath, program]);
    expect(await child.stdout.text()).toBe("second start reads key\n");
  },
);

describe.skipIf(process.platform !== "linux")("the executable", () => {
  test("keeps its process id, name, arguments, environment, descriptors and signals", async () => {
    using folder = temporaryDirectory();
    const [link, inherited] = [join(folder.path, "lëdger"), join(folder.path, "inherited")];
    symlinkSync(await builtExecutable(), link);
    writeFileSync(inherited, "");
    const data = join(folder.path, "a b ü");
    await using server = await startServerProcess({
      executable: "/bin/sh",
      runtimeArgs: ["-c", 'exec "$0" "$@" 9<"$INHERITED"', link],
      data,
      flags: ample,
      env: { INHERITED: inherited, EMPTY: "" },
    });
    const { pid } = server;
    expect(wordsOf(pid, "environ")).toEqual(expect.arrayContaining([...settingWords, "EMPTY="]));
    expect(wordsOf(pid, "cmdline").slice(0, 4)).toEqual([link, "serve", "--data", data]);
    expect(readFileSync(`/proc/${pid}/comm`, "utf8")).toBe("lëdger\n");
    expect(readlinkSync(`/proc/${pid}/fd/9`)).toBe(inherited);
    server.signal("SIGTERM");
    expect(await server.exited).toBe(0);
  });

  test("has an engine that takes the settings", async () => {
    await using server = await startServerProcess({ flags: ample, env: { BUN_JSC_dumpOptions: "2" } });
    const options = settingWords.flatMap((word) => /^BUN_JSC_(.+)/.exec(word)?.[1] ?? []);
    await until("the options are printed", () => options.every((option) => server.stderr().includes(option)));
    expect(server.stderr()).not.toContain("invalid");
  });

  test("still ends with its launcher", async () => {
    await using launcher = Bun.spawn(["sleep", "600"]);
    const env = { CONVERGE_LAUNCHER_PID: `${launcher.pid}` };
    await using server = await startServerProcess({ flags: ample, env });
    expect(wordsOf(server.pid, "environ")).toEqual(expect.arrayContaining(settingWords));
    launcher.kill();
    expect(await server.exited).toBe(0);
  });

  test("leaves the user's own setting alone", async () => {
    await using server = await startServerProcess({ flags: ample, env: { BUN_GC_TIMER_DISABLE: "0" } });
    const environment = wordsOf(server.pid, "environ");
    const inherited = Object.entries(process.env).map(([name, value]) => `${name}=${value}`);
    expect(settingWords.filter((word) => environment.includes(word) && !inherited.includes(word))).toEqual(
      [],
    );
  });

  test("reads settings from a pipe", async () => {
    await using server = await startServerProcess({
      executable: "/bin/bash",
      runtimeArgs: ["-c", 'exec "$0" "$@" --config <(echo "memory-mib = 5000")', await builtExecutable()],
    });
    expect(server.stdout()).toContain("5000 MiB");
  });
});
