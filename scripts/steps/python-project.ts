/**
 * The facts of python/pyproject.toml and its lock files.
 *
 * @module
 */

import { readFileSync } from "node:fs";
import { manifest } from "./manifest.ts";
import { projectRoot } from "./project.ts";

export const pythonFolder = `${projectRoot}/python`;

/** `quick` has the client's dependencies, pytest and ruff. `full` adds the frameworks, mypy and the peers of benchmarks. */
export const packageSets = ["quick", "full"] as const;
export type PackageSet = (typeof packageSets)[number];

interface Pyproject {
  readonly project: { readonly "requires-python": string };
  readonly tool: { hatch: { metadata: { hooks: { custom: { extras: Record<string, string[]> } } } } };
}

const { project, tool } = Bun.TOML.parse(readFileSync(`${pythonFolder}/pyproject.toml`, "utf8")) as Pyproject;

/** Such as 3.15. */
export const oldestPython: string = project["requires-python"].replace(">=", "");

/** The requirements of each extra whose packages are on PyPI. */
export const extraRequirements: Readonly<Record<string, readonly string[]>> =
  tool.hatch.metadata.hooks.custom.extras;

export const registryExtras: readonly string[] = Object.keys(extraRequirements);

/** Returns the path of the file that pins every package of a set. */
export function lockFile(set: PackageSet): string {
  return `${pythonFolder}/requirements/${set}.txt`;
}

/** Returns the options of `uv pip` that select the requirements of a set from pyproject.toml. */
export function requirementOptions(set: PackageSet): string[] {
  const extras = set === "full" ? registryExtras : ["verify"];
  return [`--group=${set}`, ...extras.map((extra) => `--extra=${extra}`)];
}

export const clientWheelName = `converge_ledger-${manifest.version}-py3-none-any.whl`;

/** Returns the names of the folders of python/tests that have tests. */
export function pytestFolders(): string[] {
  const files = new Bun.Glob("*/**/test_*.py").scanSync(`${pythonFolder}/tests`);
  return [...new Set([...files].map((path) => path.split(/[/\\]/)[0] ?? ""))].toSorted();
}
