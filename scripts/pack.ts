/**
 * Runs before `npm pack`: a packed server is one bundle in place of its sources, so that the package is small and starts quickly.
 * Installed from a git address the same package runs its sources.
 *
 * @module
 */

import { bundle } from "./steps/bundle.ts";
import { installDependencies } from "./steps/install.ts";
import {
  packedBundleOptions,
  packedServer,
  removePackedServer,
  sourcesIgnored,
} from "./steps/packed-server.ts";
import { bun } from "./steps/project.ts";
import { mustRun } from "./steps/run.ts";
import { readStamp } from "./steps/stamp.ts";

await removePackedServer();
await installDependencies();
await mustRun([bun, "scripts/wasm.ts"]);
// `npm pack` takes package.json as it is, so npm installs the server's libraries. Only a release bundles them.
await bundle(await readStamp(), { ...packedBundleOptions, packages: "external", outdir: packedServer });
for (const file of sourcesIgnored) await Bun.write(file, "*\n");
