import type { Check } from "./checks.ts";
import { projectRoot } from "./project.ts";
import { pythonEnvironment, uv } from "./python-environment.ts";
import { packageSets, pythonFolder, requirementOptions } from "./python-project.ts";
import { complaintsOf } from "./run.ts";

/** Programs that run on a system's Python without the package, and keep their own style. */
const uncheckedFiles = new Set([
  "examples/python/agent_grpc.py",
  "examples/python/agent_http.py",
  "test/search/meaning/embedding-server.py",
  "test/store/older-sqlite.py",
  "test/support/python_grpc_client.py",
]);

export const pythonTypes: Check = {
  name: "types of Python",
  findings: async () =>
    await complaintsOf([await pythonEnvironment("full"), "-m", "mypy"], { cwd: pythonFolder }),
};

/** These need a Python: see `findPython`. */
export const pythonChecks: readonly Check[] = [
  { name: "format of Python", findings: () => ruff(["format", "--check"]) },
  { name: "lint of Python", findings: () => ruff(["check"]) },
  pythonTypes,
  { name: "lock files of Python", findings: unmetRequirements },
];

/** Returns the paths of the files that ruff checks, from the project's root. */
export function pythonFiles(): string[] {
  return ["python/src", "python/tests", "examples", "scripts", "test"]
    .flatMap((folder) => [...new Bun.Glob(`${folder}/**/*.py`).scanSync(projectRoot)])
    .concat("python/hatch_build.py")
    .map((path) => path.replaceAll("\\", "/"))
    .filter((path) => !path.includes("/node_modules/") && !uncheckedFiles.has(path));
}

/** Returns the findings of a ruff command, with the settings of python/pyproject.toml also for files outside its folder. */
export async function ruff(
  command: readonly string[],
  files: readonly string[] = pythonFiles().map((path) => `../${path}`),
): Promise<string> {
  const program = [await pythonEnvironment("quick"), "-m", "ruff"];
  return await complaintsOf([...program, ...command, "--config=pyproject.toml", ...files], {
    cwd: pythonFolder,
  });
}

/** An environment has exactly the packages of its lock file, so a requirement that it does not meet is missing there. */
async function unmetRequirements(): Promise<string> {
  for (const set of packageSets) {
    const install = [await uv(), "pip", "install", "--python", await pythonEnvironment(set)];
    const requirements = ["--requirements=pyproject.toml", ...requirementOptions(set)];
    const found = await complaintsOf(
      [...install, "--dry-run", "--no-index", "--no-build-isolation", "--no-config", ...requirements],
      {
        cwd: pythonFolder,
      },
    );
    if (found !== "")
      return `python/requirements/${set}.txt is out of date; run scripts/python-lock.ts\n${found}`;
  }
  return "";
}
