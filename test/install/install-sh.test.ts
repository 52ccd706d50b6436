import { afterAll, describe, expect, test } from "bun:test";
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { condaProgram } from "../../scripts/steps/conda-peers.ts";
import { projectRoot } from "../../scripts/steps/project.ts";
import { capture, complaintsOf, outputOf } from "../../scripts/steps/run.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { releasedScript, releaseMirror } from "./release-mirror.ts";

const source = `${projectRoot}/scripts/install/install.sh`;
const [busybox, shellcheck] = [Bun.which("busybox"), condaProgram("shellcheck")];
const [curl, wget] = [Bun.which("curl"), Bun.which("wget")];
const hasher = ["sha256sum", "shasum", "openssl"].find((name) => Bun.which(name) !== null);
const basics = "sh awk cat chmod dirname env gzip head mkdir mktemp mv rm sed tail tar".split(" ");

const mirror = releaseMirror();
const homes = temporaryDirectory();
const release = await mirror.publish("1.2.3");
await mirror.publish("1.3.0");
afterAll(async () => {
  await mirror[Symbol.asyncDispose]();
  homes[Symbol.dispose]();
});

interface Machine {
  /** What `uname -s` and `uname -m` print. */
  readonly uname?: string;
  /** Shell code by program name. */
  readonly fakes?: Readonly<Record<string, string>>;
  /** Programs besides the basic ones. */
  readonly programs?: readonly string[];
  readonly allBusybox?: boolean;
}

/** A home folder, and a PATH with only the programs of the machine. */
function machine({ uname = "Linux x86_64", fakes, programs = [hasher ?? ""], allBusybox }: Machine = {}) {
  const home = `${homes.path}/${readdirSync(homes.path).length}`;
  for (const folder of ["path", "tmp"]) mkdirSync(`${home}/${folder}`, { recursive: true });
  for (const name of [...basics, ...programs])
    symlinkSync((allBusybox === true ? busybox : Bun.which(name)) ?? "", `${home}/path/${name}`);
  const [system, cpu] = uname.split(" ");
  const scripts = {
    uname: `if [ "$1" = -s ]; then echo ${system}; else echo ${cpu}; fi`,
    ldd: "echo 'ldd (GNU libc) 2.36'",
    sysctl: "exit 1",
    ...fakes,
  };
  for (const [name, code] of Object.entries(scripts))
    writeFileSync(`${home}/path/${name}`, `#!/bin/sh\n${code}\n`, { mode: 0o755 });
  const env = { HOME: home, TMPDIR: `${home}/tmp`, PATH: `${home}/path`, no_proxy: "*", http_proxy: "" };
  const sh = async (...args: string[]) => await capture([`${home}/path/sh`, ...args], { env, cwd: home });
  return {
    home,
    bin: `${home}/.local/bin`,
    sh,
    install: async (...args: string[]) => await sh(source, ...args),
    /** Runs a script as `curl … | sh -s -- ARGS` does. */
    async pipe(script: string, ...args: string[]) {
      writeFileSync(`${home}/piped`, script);
      return await sh("-c", 'cat piped | sh -s -- "$@"', "sh", ...args);
    },
    installed: async () => (await outputOf([`${home}/.local/bin/converge-ledger`])).trim(),
  };
}

const refusal = (text: string, exitCode = 1) => ({ exitCode, report: expect.stringContaining(text) });

test.skipIf(shellcheck === null)("install.sh passes shellcheck (needs shellcheck)", async () => {
  expect(await complaintsOf([shellcheck ?? "", source])).toBe("");
});

describe.skipIf(hasher === undefined)("install.sh (needs sha256sum, shasum or openssl)", () => {
  const downloaders: [string, string | null, Machine][] = [
    ["curl", curl, { programs: [hasher ?? "", "curl"] }],
    ["wget", wget, { programs: [hasher ?? "", "wget"] }],
    ["busybox", busybox, { programs: ["sha256sum", "wget"], allBusybox: true }],
  ];
  for (const [name, program, options] of downloaders)
    test.skipIf(program === null)(`downloads when piped, and reports a 404 (needs ${name})`, async () => {
      const { home, bin, pipe, installed } = machine(options);
      const script = releasedScript("install.sh", "1.2.3", mirror.url);
      expect(await pipe(script)).toMatchObject({ exitCode: 0 });
      expect(await installed()).toBe("converge-ledger 1.2.3 (linux-x64)");
      expect(await pipe(script, "--version", "v1.3.0")).toMatchObject({ exitCode: 0 });

      const missing = await pipe(script, "--version=9.9.9");
      expect(missing.report).toMatch(/ 404\b/);
      expect(missing).toMatchObject(refusal(`cannot download ${mirror.url}/v9.9.9/SHA256SUMS`));
      expect(await installed()).toBe("converge-ledger 1.3.0 (linux-x64)");
      expect([readdirSync(bin), readdirSync(`${home}/tmp`)]).toEqual([["converge-ledger"], []]);
    });

  const musl = { ldd: "echo 'musl libc' >&2; exit 1" };
  test.each<[string, string, Record<string, string>]>([
    ["linux-arm64", "Linux aarch64", {}],
    ["linux-x64-musl", "Linux x86_64", musl],
    ["linux-arm64-musl", "Linux aarch64", musl],
    ["darwin-x64", "Darwin x86_64", {}],
    ["darwin-arm64", "Darwin arm64", {}],
    ["darwin-arm64", "Darwin x86_64", { sysctl: "echo 1" }],
  ])("picks %s on %s with %j", async (target, uname, fakes) => {
    const { install, installed } = machine({ uname, fakes });
    await install("--from", release);
    expect(await installed()).toBe(`converge-ledger 1.2.3 (${target})`);
  });

  for (const name of ["shasum", "openssl"])
    test.skipIf(Bun.which(name) === null)(`checks the sum without sha256sum (needs ${name})`, async () => {
      expect(await machine({ programs: [name] }).install("--from", release)).toMatchObject({ exitCode: 0 });
    });

  test("prefers an archive in its own folder to a download", async () => {
    const folder = await mirror.publish("2.0.0");
    writeFileSync(`${folder}/install.sh`, releasedScript("install.sh", "2.0.0", `${mirror.url}/missing`));
    const { sh, installed } = machine();
    await sh(`${folder}/install.sh`, "--target", "darwin-x64");
    expect(await installed()).toBe("converge-ledger 2.0.0 (darwin-x64)");
  });

  test("replaces the executable by a rename, which leaves a running one its file", async () => {
    const { bin, install, installed } = machine();
    await install("--from", release);
    const before = statSync(`${bin}/converge-ledger`).ino;
    await install("--from", `${mirror.folder}/v1.3.0/`);
    expect(await installed()).toBe("converge-ledger 1.3.0 (linux-x64)");
    expect(statSync(`${bin}/converge-ledger`).ino).not.toBe(before);
  });

  test("prints a PATH line that works whatever the folder is called", async () => {
    const { sh, install, home } = machine();
    const { out } = await install("--from", release, "--to", "it's $(a) `b` \\ *");
    const line = /^ {2}export PATH=.*/m.exec(out)?.[0];
    expect((await sh("-c", `${line}; converge-ledger`)).report).toBe("converge-ledger 1.2.3 (linux-x64)");
    expect((await install("--from", release, "--to=~/path")).out).not.toContain("PATH");
    expect(existsSync(`${home}/path/converge-ledger`)).toBe(true);
  });

  test("names another converge-ledger that comes first on the PATH", async () => {
    const { sh, home, bin } = machine({ fakes: { "converge-ledger": "true" } });
    const { out } = await sh("-c", 'PATH=$PATH:$1 sh "$2" --from "$3"', "sh", bin, source, release);
    expect(out).toContain(`comes first on your PATH: ${home}/path/converge-ledger`);
  });

  test("does nothing if it is cut off", async () => {
    const { pipe, home } = machine();
    const script = releasedScript("install.sh", "1.2.3", "").trimEnd();
    const call = script.lastIndexOf('main "$@"');
    for (const length of [script.length >> 1, call, call + "main".length, script.length - 1]) {
      const cut = await pipe(script.slice(0, length), "--from", release);
      expect(cut.report).toMatch(/syntax error|unexpected/i);
    }
    expect(existsSync(`${home}/.local`)).toBe(false);
  });

  test("refuses a wrong or missing sum, and keeps the installed executable", async () => {
    const { install, installed, bin } = machine();
    await install("--from", release);
    const folder = await mirror.publish("3.0.0");
    const archive = "converge-ledger-3.0.0-linux-x64.tar.gz";
    appendFileSync(`${folder}/${archive}`, "\0");
    expect(await install("--from", folder)).toMatchObject(refusal(`sum of ${archive} is wrong`));

    const sums = readFileSync(`${folder}/SHA256SUMS`, "utf8");
    appendFileSync(`${folder}/SHA256SUMS`, readFileSync(`${release}/SHA256SUMS`));
    expect(await install("--from", folder)).toMatchObject(refusal("several versions (3.0.0 1.2.3)"));
    writeFileSync(`${folder}/SHA256SUMS`, sums.replace(archive, `${archive}.old`));
    expect(await install("--from", folder)).toMatchObject(refusal("lists no archive for linux-x64"));
    expect(await install("--from", folder, "--version", "3.0.0")).toMatchObject(refusal("has no sum for"));
    rmSync(`${folder}/SHA256SUMS`);
    expect(await install("--from", folder)).toMatchObject(refusal("SHA256SUMS does not exist"));

    expect(await installed()).toBe("converge-ledger 1.2.3 (linux-x64)");
    expect(readdirSync(bin)).toEqual(["converge-ledger"]);
  });

  test.each([
    [
      "4.0.0",
      "linux-x64-musl",
      "Error loading shared library libstdc++.so.6: No such file\nError loading shared library libgcc_s.so.1: No such file",
      "it needs libstdc++.so.6, libgcc_s.so.1\n  on Alpine: apk add libstdc++",
    ],
    [
      "4.0.1",
      "linux-x64",
      "x: error while loading shared libraries: libm.so.6: cannot open",
      "it needs libm.so.6",
    ],
    [
      "4.0.2",
      "darwin-x64",
      "dyld[1]: Library not loaded: /usr/lib/libc++.1.dylib",
      "it needs /usr/lib/libc++.1.dylib",
    ],
    ["4.0.3", "linux-x64", "x: not found", "another C library (glibc or musl); see --target\n  x: not found"],
  ])("refuses %s for %s, which does not start", async (version, target, complaint, expected) => {
    const folder = await mirror.publish(version, `echo '${complaint}' >&2; exit 127`);
    const { install, bin } = machine();
    expect(await install("--from", folder, "--target", target)).toMatchObject(refusal(expected));
    expect(readdirSync(bin)).toEqual([]);
  });

  test.each<[string, Machine, string[]]>([
    ["knows no download address", {}, []],
    ["no executable for FreeBSD on amd64", { uname: "FreeBSD amd64" }, ["--from", release]],
    ["no executable for Linux on armv7l", { uname: "Linux armv7l" }, ["--from", release]],
    ["run install.ps1", { uname: "MINGW64_NT-10.0 x86_64" }, ["--from", release]],
    ["needs sha256sum, shasum or openssl", { programs: [] }, ["--from", release]],
    ["neither curl nor wget", {}, ["--from", `${mirror.url}/v1.2.3`]],
    ["must be an http or https URL", {}, ["--from", `file://${release}`]],
    // Below a file not even root can write.
    [`cannot write to ${source}/bin`, {}, ["--from", release, "--to", `${source}/bin`]],
  ])("refuses: %s", async (expected, options, args) => {
    expect(await machine(options).install(...args)).toMatchObject(refusal(expected));
  });

  test("refuses to move the executable into a folder of its name", async () => {
    const { install, bin } = machine();
    mkdirSync(`${bin}/converge-ledger`, { recursive: true });
    expect(await install("--from", release)).toMatchObject(refusal("converge-ledger is a folder"));
  });

  test.each([
    ["unknown option --force", ["--force"]],
    ["--to needs a value", ["--to"]],
    ["--to needs a value", ["--to", "--from", "x"]],
    ["must look like 1.2.3, not latest", ["--version", "latest"]],
    ["must look like 1.2.3, not 1.2.3/..", ["--version", "1.2.3/.."]],
    ["--target must be one of linux-x64", ["--target", "linux"]],
  ])("refuses wrong options: %s", async (expected, args) => {
    expect(await machine().install(...args)).toMatchObject(refusal(expected, 2));
  });
});
