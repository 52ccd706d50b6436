import { afterAll, expect, spyOn, test } from "bun:test";
import * as fs from "node:fs";
import { checkKeyFileMode, type KeyFileLog } from "../../src/system/key-file-mode.ts";
import { withFile } from "../../src/system/replace-file.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";

const folder = temporaryDirectory();
afterAll(() => folder[Symbol.dispose]());

function modeOf(path: string): number {
  return fs.statSync(path).mode & 0o777;
}

function refuse(mode: string): never {
  throw new Error(`exposed ${mode}`);
}

/** Checks a new file of this mode. Returns its mode afterwards, and what was logged. */
function check(mode: number, by: "server" | "command" = "server"): { mode: number; logged: string[] } {
  const path = `${folder.path}/${crypto.randomUUID()}`;
  fs.writeFileSync(path, "");
  fs.chmodSync(path, mode);
  const logged: string[] = [];
  const log: KeyFileLog = {
    info: () => void logged.push("info"),
    warn: (_, fields) => void logged.push(`warn: ${String(fields?.["why"])}`),
  };
  const serverLog = by === "server" ? log : undefined;
  withFile(path, fs.constants.O_RDONLY, (descriptor) =>
    checkKeyFileMode({ path, descriptor, serverLog, exposed: refuse }),
  );
  return { mode: modeOf(path), logged };
}

test.each([
  [0o600, 0o600, []],
  [0o660, 0o600, ["info"]],
  [0o620, 0o600, ["info"]],
  [0o440, 0o400, ["info"]],
])("a server turns mode %o into %o", (before, mode, logged) => {
  expect(check(before)).toEqual({ mode, logged });
});

test("a command leaves the group its rights", () => {
  expect(check(0o640, "command")).toEqual({ mode: 0o640, logged: [] });
});

test.each(["server", "command"] as const)("a %s refuses a file that everybody may read", (by) => {
  expect(() => check(0o664, by)).toThrow("exposed 0664");
});

test("a server warns of a mode that it cannot change", () => {
  using change = spyOn(fs, "fchmodSync").mockImplementation(() => {});
  expect(check(0o660)).toEqual({ mode: 0o660, logged: ["warn: its file system ignores modes"] });
  change.mockImplementation(() => {
    throw new Error("read-only file system");
  });
  expect(check(0o440)).toEqual({ mode: 0o440, logged: ["warn: read-only file system"] });
});

test("a node starts with the same keys after each mount of its volume with fsGroup", async () => {
  using volume = temporaryDirectory();
  const [data, gossipKey] = [`${volume.path}/data`, `${volume.path}/gossip.key`];
  await runExecutable(["keygen", "--gossip", "-o", gossipKey]);
  const [logs, witnessKey] = [`${volume.path}/logs`, `${data}/witness/witness.key`];
  await Bun.write(
    logs,
    (await runExecutable(["keygen", "--data", `${volume.path}/other`, "--node-name", "other"])).stdout,
  );
  const flags = ["--witness-logs", logs, "--gossip", "127.0.0.1:0", "--gossip-key-file", gossipKey];
  const keyFiles = [`${data}/node.key`, gossipKey, witnessKey];
  await (await startServerProcess({ data, flags })).kill();
  const keys = keyFiles.map((path) => fs.readFileSync(path));
  for (let mount = 0; mount < 2; mount += 1) {
    for (const name of fs.readdirSync(volume.path, { recursive: true, encoding: "utf8" })) {
      const stat = fs.statSync(`${volume.path}/${name}`);
      fs.chmodSync(`${volume.path}/${name}`, stat.mode | (stat.isDirectory() ? 0o2770 : 0o660));
    }
    expect(await runExecutable(["key", "--data", data])).toMatchObject({ code: 0 });
    await using server = await startServerProcess({ data, flags });
    expect(keyFiles.map(modeOf)).toEqual([0o600, 0o600, 0o600]);
    expect(keyFiles.map((path) => fs.readFileSync(path))).toEqual(keys);
    await until("all files are logged", () => server.stderr().match(/was open to its group/g)?.length === 3);
  }
  fs.chmodSync(witnessKey, 0o644);
  await using server = await startServerProcess({ data, flags });
  await until("it warns", () => server.stderr().includes("open to every user"));
});
