import { existsSync } from "node:fs";
import { requireNode } from "./node-version.ts";
import { bun, projectRoot } from "./project.ts";
import { capture, run } from "./run.ts";

/**
 * Installs exactly what bun.lock says; ends this process if that fails. Says so only where nothing was installed before. There a
 * new process runs this script from its beginning, and this one ends as that does: Bun looks for packages once in a process.
 */
export async function installDependencies(): Promise<void> {
  requireNode();
  const isFirst = !existsSync(`${projectRoot}/node_modules`);
  if (isFirst) console.error("installing packages");
  await install(projectRoot);
  if (isFirst) process.exit(await run([bun, ...process.argv.slice(1)]));
}

/** A package of its own with the frameworks that adapters are tested and measured with; a build needs none of them. */
export const frameworksFolder = `${projectRoot}/test/adapters`;

export async function installFrameworks(): Promise<void> {
  await install(frameworksFolder);
}

/** Installs the locked packages of a folder; ends this process if that fails. */
export async function install(cwd: string): Promise<void> {
  const { exitCode, report } = await capture([bun, "install", "--frozen-lockfile"], { cwd });
  if (exitCode !== 0) {
    console.error(report);
    console.error(
      "bun install --frozen-lockfile failed: is the network there, and does bun.lock match package.json?",
    );
    process.exit(1);
  }
}
