import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { existsSync, readdirSync, statSync } from "node:fs";
import { cp } from "node:fs/promises";
import { basename } from "node:path";
import { writeClientWheel } from "../../scripts/steps/client-wheel.ts";
import { manifest } from "../../scripts/steps/manifest.ts";
import { bun, projectRoot } from "../../scripts/steps/project.ts";
import {
  findPython,
  needsPython,
  programOf,
  pythonEnvironment,
  uv,
} from "../../scripts/steps/python-environment.ts";
import { lockFile, pythonFolder } from "../../scripts/steps/python-project.ts";
import { writesBytecode } from "../../scripts/steps/pytest.ts";
import { capture, outputOf } from "../../scripts/steps/run.ts";
import { serverWheelVersion, writeServerWheel } from "../../scripts/steps/server-wheel.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { isReleaseTier, withRepeats } from "../support/release-tier.ts";
import { startServerProcess } from "../support/server-process.ts";

setDefaultTimeout(300_000);
// pip is started several times.
Object.assign(process.env, writesBytecode);

const { version } = manifest;
const hasPython = (await findPython()) !== undefined;
const directory = temporaryDirectory();
afterAll(() => directory[Symbol.dispose]());

/** Makes an environment without packages, and returns its folder. */
async function emptyEnvironment(name: string): Promise<string> {
  const folder = `${directory.path}/${name}`;
  await outputOf([await uv(), "venv", "--no-project", "--python", (await findPython()) ?? "", folder]);
  return folder;
}

/** Returns the start of a command that installs into an environment. */
async function installer(name: "pip" | "uv", environment: string): Promise<string[]> {
  const python = programOf(environment, "python");
  if (name === "uv") return [await uv(), "pip", "install", "--python", python];
  return [await pythonEnvironment("full"), "-m", "pip", "--python", python, "install", "--no-compile"];
}

async function runPython(environment: string, program: string, ...args: readonly string[]): Promise<string> {
  return await outputOf([programOf(environment, "python"), "-I", "-c", program, ...args], {
    cwd: directory.path,
  });
}

/** Unpacks a wheel with the tool of the format's maintainers, which checks every hash of RECORD. Returns the folder. */
async function unpack(wheel: string): Promise<string> {
  const folder = `${directory.path}/unpacked/${basename(wheel)}`;
  await outputOf([await pythonEnvironment("full"), "-m", "wheel", "unpack", "--dest", folder, wheel]);
  return `${folder}/${readdirSync(folder)[0]}`;
}

function filesIn(folder: string): string[] {
  return [...new Bun.Glob("**/*").scanSync({ cwd: folder, dot: true })].toSorted();
}

describe.skipIf(!hasPython)(`the built wheels (${needsPython})`, () => {
  let client = "";

  beforeAll(async () => {
    client = await writeClientWheel(`${directory.path}/client`);
  });

  const whileUnclaimed = test.skipIf(manifest.config.registryNamesClaimed);
  whileUnclaimed("never take the server from a registry's package of the same name and version", async () => {
    const registry = `${directory.path}/registry`;
    await Bun.write(`${registry}/converge_ledger_server-${version}-py3-none-any.whl`, "");
    const environment = await emptyEnvironment("stranger");
    await outputOf([
      ...(await installer("uv", environment)),
      "--constraints",
      lockFile("quick"),
      "httptools",
    ]);
    const pip = await installer("pip", environment);
    const { report } = await capture([...pip, "--no-index", "--find-links", registry, `${client}[server]`]);
    expect(report).toContain(`(from versions: ${version})`);
    expect(report).toContain("No matching distribution found for converge-ledger-server");
  });

  test("the client's has the sources, py.typed and the licence, and is below 1 MB", async () => {
    const files = filesIn(await unpack(client));
    const sources = filesIn(`${pythonFolder}/src`).filter((path) => !path.includes("__pycache__"));
    expect(sources).toContain("converge_ledger/py.typed");
    const info = ["METADATA", "RECORD", "WHEEL", "licenses/LICENSE"];
    expect(files).toEqual([
      ...info.map((name) => `converge_ledger-${version}.dist-info/${name}`),
      ...sources,
    ]);
    expect(statSync(client).size).toBeLessThan(1_000_000);
  });
});

if (isReleaseTier)
  describe.skipIf(!hasPython)(`both wheels of a release (${needsPython})`, () => {
    const dist = `${directory.path}/dist`;
    let client = "";

    beforeAll(async () => {
      await builtExecutable();
      [client = ""] = (await outputOf([bun, "scripts/wheels.ts", "--out", dist])).split("\n");
    });

    test("install with pip, and the installed server stores an entry and stops on SIGTERM", async () => {
      const environment = await emptyEnvironment("wheels");
      await outputOf([
        ...(await installer("uv", environment)),
        "--constraints",
        lockFile("quick"),
        "httptools",
      ]);
      await outputOf([
        ...(await installer("pip", environment)),
        "--no-index",
        "--find-links",
        dist,
        `${client}[server]`,
      ]);

      const executable = programOf(environment, "converge-ledger");
      expect(statSync(executable).size).toBe(statSync(await builtExecutable()).size);
      expect(existsSync(`${environment}/share/doc/converge-ledger/docs/guide/python.md`)).toBeTrue();
      await using server = await startServerProcess({ executable });
      const program = `
import sys
from converge_ledger import Ledger
with Ledger(sys.argv[1]) as ledger:
    ledger.append("demo", "facts", {"from": "a wheel"})
    print([(entry.sequence, entry.json()) for entry in ledger.get("demo")])`;
      expect(await runPython(environment, program, server.url)).toBe("[(1, {'from': 'a wheel'})]\n");
      server.signal("SIGTERM");
      expect(await server.exited).toBe(0);
    });

    test("fit the limit of 100 MiB that registries set for a file", () => {
      const sizes = readdirSync(dist).map((name) => statSync(`${dist}/${name}`).size);
      expect(sizes).toHaveLength(2);
      expect(Math.max(...sizes)).toBeLessThan(100 * 2 ** 20);
    });
  });

describe.skipIf(!hasPython)(`writeServerWheel() (${needsPython})`, () => {
  test.each(
    withRepeats(
      [["windows-x64", "x86_64-pc-windows-msvc", "converge-ledger.exe"]],
      [
        ["darwin-arm64", "aarch64-apple-darwin", "converge-ledger"],
        ["linux-arm64-musl", "aarch64-unknown-linux-musl", "converge-ledger"],
      ],
    ),
  )("writes a wheel for %s that an installer takes on %s", async (target, platform, name) => {
    const [file, folder] = [`${directory.path}/${target}.bin`, `${directory.path}/${target}`];
    await Bun.write(file, `the executable for ${target}`);
    const wheel = await writeServerWheel({ version, target, file, manual: [], folder });
    const program = `${await unpack(wheel)}/converge_ledger_server-${serverWheelVersion(version)}.data/scripts/${name}`;
    expect(await Bun.file(program).text()).toBe(`the executable for ${target}`);
    expect(statSync(program).mode & 0o777).toBe(0o755);

    const dryRun = [...(await installer("uv", await emptyEnvironment(`for-${target}`))), "--dry-run", wheel];
    expect(await outputOf([...dryRun, "--python-platform", platform])).toBe("");
    const elsewhere = await capture([...dryRun, "--python-platform", "x86_64-unknown-linux-gnu"]);
    expect(elsewhere.report).toContain("incompatible");
  });
});

if (isReleaseTier)
  describe.skipIf(!hasPython)(`the client installs from a git URL (${needsPython})`, () => {
    const clone = `${directory.path}/clone`;

    beforeAll(async () => {
      const listed = await outputOf([
        "git",
        "ls-files",
        "-co",
        "--exclude-standard",
        "python",
        "package.json",
        ".gitignore",
      ]);
      const paths = listed
        .trim()
        .split("\n")
        .filter((path) => existsSync(`${projectRoot}/${path}`));
      await Promise.all(paths.map((path) => cp(`${projectRoot}/${path}`, `${clone}/${path}`)));
      const author = [
        "-c",
        "user.name=test",
        "-c",
        "user.email=test@example.org",
        "-c",
        "commit.gpgsign=false",
      ];
      for (const args of [["init"], ["add", "--all"], [...author, "commit", "--message=Add the package"]])
        await outputOf(["git", ...args], { cwd: clone });
    });

    test.each(["pip", "uv"])("with %s", async (name) => {
      const environment = await emptyEnvironment(`git-${name}`);
      // uv would keep every temporary clone in its cache.
      const env = { UV_NO_CACHE: "1" };
      await outputOf([...(await installer(name, environment)), `git+file://${clone}#subdirectory=python`], {
        env,
      });
      const program = `
import importlib.metadata, importlib.resources
from converge_ledger import Ledger
print(importlib.metadata.version("converge-ledger"), (importlib.resources.files("converge_ledger") / "py.typed").is_file())`;
      expect(await runPython(environment, program)).toBe(`${version} True\n`);
      expect(existsSync(programOf(environment, "converge-ledger"))).toBeFalse();
    });
  });

test.skipIf(Bun.which("npm") === null)("the npm package leaves Python's caches out (needs npm)", async () => {
  const folder = `${directory.path}/npm`;
  for (const path of ["package.json", "examples"])
    await cp(`${projectRoot}/${path}`, `${folder}/${path}`, { recursive: true });
  for (const cache of ["__pycache__", ".ruff_cache", ".mypy_cache"])
    await Bun.write(`${folder}/examples/python/${cache}/a`, "");
  const listing = await outputOf(["npm", "pack", "--dry-run", "--json", "--ignore-scripts"], { cwd: folder });
  expect(listing).toContain("examples/python/agent_http.py");
  expect(listing).not.toMatch(/__pycache__|_cache\//);
});
