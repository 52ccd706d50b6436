import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { run } from "./run.ts";

/** Where programs from conda-forge are installed. */
const condaPrefix = join(homedir(), ".cache", "converge-ledger", "peers");

/** It serves S3, which Debian's version is too old for. */
export const rclone: string = join(condaPrefix, "bin", "rclone");

/** The package of each program. */
const packages = {
  rclone: "rclone>=1.68",
  actionlint: "actionlint>=1.7.12",
  shellcheck: "shellcheck",
  pwsh: "powershell",
};

/** Returns the path of a program from conda-forge, or null if it is not installed. */
export function condaProgram(name: keyof typeof packages): string | null {
  const path = join(condaPrefix, "bin", name);
  return existsSync(path) ? path : null;
}

/** Installs the missing programs if micromamba is there. Returns the packages that are still missing. */
export async function installCondaPeers(): Promise<string[]> {
  if (Bun.which("micromamba") === null) return missingPackages();
  const missing = missingPackages();
  // One package that is not offered must not cost the others.
  if (missing.length > 0 && !(await install(missing)))
    for (const name of missingPackages()) await install([name]);
  return missingPackages();
}

function missingPackages(): string[] {
  return Object.entries(packages)
    .filter(([program]) => !existsSync(join(condaPrefix, "bin", program)))
    .map(([, name]) => name);
}

async function install(names: readonly string[]): Promise<boolean> {
  const action = existsSync(join(condaPrefix, "conda-meta")) ? "install" : "create";
  const options = ["--yes", "--quiet", "--prefix", condaPrefix, "--channel", "conda-forge"];
  return (await run(["micromamba", action, ...options, ...names])) === 0;
}
