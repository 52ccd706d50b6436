/**
 * The versions of Node, Python, Go and GCC that the project requires, and those that this machine has.
 *
 * @module
 */

import { oldestNode } from "./node-version.ts";
import { findPython } from "./python-environment.ts";
import { oldestPython } from "./python-project.ts";
import { capture } from "./run.ts";

export interface Tool {
  readonly name: string;
  readonly required: string;
  /** Undefined if the machine lacks the tool. */
  readonly version: string | undefined;
}

export async function toolchain(): Promise<Tool[]> {
  const python = (await findPython()) ?? "python3";
  return [
    { name: "Node", required: oldestNode, version: await versionOf("node", "--version") },
    { name: "Python", required: oldestPython, version: await versionOf(python, "--version") },
    { name: "Go", required: "1.27", version: await versionOf("go", "version") },
    { name: "GCC", required: "16", version: await versionOf("gcc", "-dumpfullversion") },
  ];
}

export function isNewEnough({ required, version }: Tool): boolean {
  return version !== undefined && Bun.semver.satisfies(version, `>=${required}`);
}

async function versionOf(program: string, argument: string): Promise<string | undefined> {
  if (Bun.which(program) === null) return undefined;
  return /\d+\.\d+\.\d+/.exec((await capture([program, argument])).out)?.[0];
}
