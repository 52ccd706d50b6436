/** A ledger, a stand-in model and a project that has the client's package: all that a runtime needs. */

import { cp, mkdir, symlink } from "node:fs/promises";
import { dirname } from "node:path";
import { clientDependencies } from "../../scripts/release/client-dependencies.ts";
import { frameworksFolder } from "../../scripts/steps/install.ts";
import { manifest } from "../../scripts/steps/manifest.ts";
import { projectRoot } from "../../scripts/steps/project.ts";
import { runtimesFolder } from "../../scripts/steps/runtime-peers.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { startServerProcess } from "../support/server-process.ts";
import { type StandInModel, startModel } from "./stand-in-model.ts";

export interface World extends AsyncDisposable {
  readonly ledgerUrl: string;
  readonly model: StandInModel;
  /** Has application.mjs and its packages. */
  readonly folder: string;
}

export async function startWorld(): Promise<World> {
  await using stack = new AsyncDisposableStack();
  const { url: ledgerUrl } = stack.use(await startServerProcess());
  const model = stack.use(startModel());
  const folder = stack.use(temporaryDirectory()).path;
  await installPackages(`${folder}/node_modules`);
  await cp(`${import.meta.dir}/application.mjs`, `${folder}/application.mjs`);
  await Bun.write(`${folder}/package.json`, JSON.stringify({ type: "module" }));
  await Bun.write(
    `${folder}/settings.mjs`,
    `export const ledgerUrl = "${ledgerUrl}", modelUrl = "${model.url}";`,
  );
  // The module that the manual's examples import.
  await Bun.write(
    `${folder}/chat.js`,
    'export { answer as generate } from "./application.mjs"; export const userIdOf = () => "reader";',
  );
  const owned = stack.move();
  return { ledgerUrl, model, folder, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

/** The package is a copy, because bundlers treat a linked package as the project's own source. */
async function installPackages(modules: string): Promise<void> {
  for (const path of ["lib", "package.json"])
    await cp(`${projectRoot}/${path}`, `${modules}/converge-ledger/${path}`, { recursive: true });
  const links = [
    [projectRoot, Object.keys(clientDependencies(manifest))],
    [frameworksFolder, ["ai"]],
    [runtimesFolder, ["next", "react", "react-dom"]],
  ] as const;
  for (const [home, names] of links)
    for (const name of names) {
      await mkdir(dirname(`${modules}/${name}`), { recursive: true });
      await symlink(`${home}/node_modules/${name}`, `${modules}/${name}`);
    }
}
