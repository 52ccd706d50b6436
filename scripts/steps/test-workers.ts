import { basename } from "node:path";
import { projectRoot } from "./project.ts";

const entries = [
  "src/server/store-writer.ts",
  "src/server/reader-thread-entry.ts",
  "src/server/conversation-thread-entry.ts",
  "src/indexes/search/index/engine-worker-entry.ts",
];

/**
 * Bundles the server's Workers, and returns the variable that test/support/bundled-workers.ts reads: the path of each bundle by that
 * of its source. Tests start these Workers hundreds of times, and loading and compiling their modules is a third of the cost.
 */
export async function bundleTestWorkers(): Promise<{ readonly TEST_WORKER_BUNDLES: string }> {
  const outdir = `${projectRoot}/dist/test`;
  const entrypoints = entries.map((entry) => `${projectRoot}/${entry}`);
  await Bun.build({ entrypoints, target: "bun", format: "cjs", bytecode: true, outdir, naming: "[name].js" });
  const bundles = entrypoints.map((source) => [source, `${outdir}/${basename(source, ".ts")}.js`]);
  return { TEST_WORKER_BUNDLES: JSON.stringify(Object.fromEntries(bundles)) };
}
