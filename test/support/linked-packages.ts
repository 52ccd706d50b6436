import { existsSync } from "node:fs";
import { mkdir, symlink } from "node:fs/promises";
import { dirname } from "node:path";
import { frameworksFolder } from "../../scripts/steps/install.ts";
import { projectRoot } from "../../scripts/steps/project.ts";

/** Makes a folder the project of a user who has installed this package and the frameworks that it has adapters for. */
export async function linkPackages(folder: string): Promise<void> {
  const link = async (target: string, name: string): Promise<void> => {
    const path = `${folder}/node_modules/${name}`;
    await mkdir(dirname(path), { recursive: true });
    if (!existsSync(path)) await symlink(target, path);
  };
  await link(projectRoot, "converge-ledger");
  await link(`${projectRoot}/bin/converge-ledger.js`, ".bin/converge-ledger");
  // npm puts these dependencies of the package beside it.
  await link(`${projectRoot}/node_modules/@connectrpc`, "@connectrpc");
  for (const home of [frameworksFolder, projectRoot]) {
    const { devDependencies } = (await Bun.file(`${home}/package.json`).json()) as {
      devDependencies: object;
    };
    for (const name of Object.keys(devDependencies)) await link(`${home}/node_modules/${name}`, name);
  }
}
