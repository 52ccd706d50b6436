/**
 * Tries the wheels of `npm run wheels` as a user would, with each given Python. In an empty folder it installs them with all
 * extras at their newest versions, runs the example of python/README.md, and runs python/tests against the installed package.
 * Prints a line for each step, and ends with 1 if a step failed.
 *
 *   bun scripts/python-trial.ts PYTHON...
 *   bun scripts/python-trial.ts --only client --only saver PYTHON...    only these folders of python/tests
 *
 * @module
 */

import { existsSync } from "node:fs";
import { cp, mkdir, mkdtemp, readdir, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, dirname } from "node:path";
import { parseArgs } from "node:util";
import { installFrameworks } from "./steps/install.ts";
import { bun, projectRoot } from "./steps/project.ts";
import { type PytestCase, runPytest } from "./steps/pytest.ts";
import { programOf, uv } from "./steps/python-environment.ts";
import {
  clientWheelName,
  extraRequirements,
  pytestFolders,
  pythonFolder,
  registryExtras,
} from "./steps/python-project.ts";
import { complaintsOf, mustRun, outputOf } from "./steps/run.ts";

const dist = `${projectRoot}/dist`;
const timeoutMs = 900_000;

const { values, positionals: interpreters } = parseArgs({
  args: Bun.argv.slice(2),
  options: { only: { type: "string", multiple: true } },
  allowPositionals: true,
});
const folders = values.only ?? pytestFolders();
if (interpreters.length === 0) refuse("name at least one Python, such as python3.15");
for (const name of interpreters) if (Bun.which(name) === null) refuse(`${name} is not a program`);
for (const name of folders)
  if (!pytestFolders().includes(name)) refuse(`--only ${name}: use one of ${pytestFolders().join(", ")}`);

await mustRun([bun, "scripts/wheels.ts"]);
await installFrameworks();
for (const interpreter of interpreters) await tryInterpreter(Bun.which(interpreter) ?? interpreter);

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

async function tryInterpreter(interpreter: string): Promise<void> {
  const label = (await outputOf([interpreter, "--version"])).trim();
  const folder = await mkdtemp(`${tmpdir()}/converge-ledger-trial-`);
  const environment = `${folder}/venv`;
  const python = programOf(environment, "python");
  const report = (step: string, failure: string): void => {
    console.log(`${failure === "" ? "ok  " : "FAIL"}  ${label}  ${step}`);
    if (failure === "") return;
    console.error(failure.replaceAll(/^/gm, "      "));
    process.exitCode = 1;
  };
  try {
    await outputOf([interpreter, "-m", "venv", environment]);
    const wheels = ["--find-links", dist, `${dist}/${clientWheelName}[server]`];
    const failure = await complaintsOf([python, "-m", "pip", "install", ...wheels], { cwd: folder });
    report("pip installs the wheels", failure);
    if (failure !== "") return;
    report("the example of python/README.md", await runExample(environment, `${folder}/example`));

    for (const extra of registryExtras) {
      const failure = await install(python, [`${dist}/${clientWheelName}[${extra}]`]);
      report(
        `extra ${extra}: ${failure === "" ? await versionsOf(python, extra) : "does not install"}`,
        failure,
      );
    }
    for (const group of ["test", "conformance"])
      report(
        `packages for ${group}`,
        await install(python, [`--group=${pythonFolder}/pyproject.toml:${group}`]),
      );

    const cwd = await projectWithoutSources(`${folder}/project`, environment);
    for (const name of folders) {
      const cases = await runPytest(python, [`tests/${name}`], {
        cwd,
        env: { ...activated(environment), CONVERGE_LEDGER_TEST_RELEASE: "1" },
        timeoutMs,
      });
      const failures = cases.filter(({ outcome }) => outcome === "failed");
      report(
        `tests/${name}: ${counts(cases)}`,
        failures.map(({ name, detail }) => `${name}\n${detail}`).join("\n"),
      );
    }
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Returns the complaints of the installer. Builds no package from source, which would try this machine's compilers. */
async function install(python: string, requirements: readonly string[]): Promise<string> {
  return await complaintsOf([
    await uv(),
    "pip",
    "install",
    "--python",
    python,
    "--no-build",
    ...requirements,
  ]);
}

async function versionsOf(python: string, extra: string): Promise<string> {
  const names = (extraRequirements[extra] ?? []).map((text) => text.replace(/[^\w-].*/, ""));
  const program =
    "import importlib.metadata as m, sys; print(*(f'{n} {m.version(n)}' for n in sys.argv[1:]), sep=', ')";
  return (await outputOf([python, "-c", program, ...names])).trim();
}

function activated(environment: string): Record<string, string> {
  return { PATH: `${dirname(programOf(environment, "python"))}${delimiter}${process.env["PATH"]}` };
}

/** Runs README's Python blocks in a new home folder, with the installed server in place of the one on port 8080. Returns complaints. */
async function runExample(environment: string, home: string): Promise<string> {
  const readme = await Bun.file(`${projectRoot}/python/README.md`).text();
  const blocks = [...readme.matchAll(/^```python\b.*\n([^]*?)^```/gm)].map(([, code = ""]) => code);
  if (blocks.length === 0) return "python/README.md has no Python example";
  await mkdir(home);
  const env = { ...activated(environment), HOME: home };
  const listeners = ["--http", "127.0.0.1:0", "--grpc", "127.0.0.1:0", "--log-level", "error"];
  await using server = Bun.spawn(["converge-ledger", "serve", ...listeners], { cwd: home, env });
  const address = await httpAddress(server.stdout);
  for (const block of blocks) {
    await Bun.write(`${home}/example.py`, block.replaceAll(/(?:localhost|127\.0\.0\.1):8080/g, address));
    const failure = await complaintsOf([programOf(environment, "python"), "example.py"], {
      cwd: home,
      env: { ...env, CONVERGE_LEDGER_URL: `http://${address}` },
    });
    if (failure !== "") return failure;
  }
  return "";
}

/** Waits until a server is ready, and returns the host and port of its HTTP listener. */
async function httpAddress(output: ReadableStream<Uint8Array>): Promise<string> {
  let text = "";
  for await (const bytes of output.values({ preventCancel: true })) {
    text += Buffer.from(bytes).toString();
    const address = /http:\/\/(127\.0\.0\.1:\d+)\/readyz[^]*^ready in/m.exec(text)?.[1];
    if (address !== undefined) return address;
  }
  throw new Error(`the installed server did not start:\n${text}`);
}

/**
 * Makes a project whose tests find neither python/src nor the built executable, only the installed ones. Returns its Python folder.
 * Tests locate the project by their own paths, so they and the examples are copies; the other entries are links.
 */
async function projectWithoutSources(folder: string, environment: string): Promise<string> {
  for (const path of ["python/tests", "python/pyproject.toml", "python/README.md", "examples"])
    await cp(`${projectRoot}/${path}`, `${folder}/${path}`, {
      recursive: true,
      filter: (source) => !source.endsWith("__pycache__"),
    });
  await mkdir(`${folder}/dist`);
  await symlink(programOf(environment, "converge-ledger"), `${folder}/dist/converge-ledger`);
  for (const name of await readdir(projectRoot))
    if (!name.startsWith(".") && !existsSync(`${folder}/${name}`))
      await symlink(`${projectRoot}/${name}`, `${folder}/${name}`);
  return `${folder}/python`;
}

function counts(cases: readonly PytestCase[]): string {
  const byOutcome = Map.groupBy(cases, ({ outcome }) => outcome);
  return [...byOutcome].map(([outcome, { length }]) => `${length} ${outcome}`).join(", ");
}
