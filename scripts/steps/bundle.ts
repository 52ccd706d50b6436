import { buildConsole } from "../../src/console/build-console.ts";
import { projectRoot } from "./project.ts";
import type { Stamp } from "./stamp.ts";

/** Bundles the program; `options` say where to. */
export async function bundle(stamp: Stamp, options: Partial<Bun.BuildConfig>): Promise<void> {
  await Bun.build({
    // The first is where the program starts; the others are the files of Workers.
    entrypoints: [
      `${projectRoot}/src/main.ts`,
      `${projectRoot}/src/server/store-writer.ts`,
      `${projectRoot}/src/search/index/engine-worker-entry.ts`,
    ],
    root: `${projectRoot}/src`,
    format: "esm",
    minify: true,
    sourcemap: "none",
    splitting: true,
    define: {
      BUILD_VERSION: JSON.stringify(stamp.version),
      BUILD_CONSOLE: JSON.stringify(JSON.stringify(await buildConsole())),
      BUILD_COMMIT: JSON.stringify(stamp.commit),
    },
    ...options,
  });
}
