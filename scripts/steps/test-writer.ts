import { projectRoot } from "./project.ts";

/**
 * Bundles the Worker that writes the ledger file, and returns the variable that names the bundle to the tests. They start that Worker
 * hundreds of times, and loading and compiling its modules is a third of the cost.
 */
export async function bundleTestWriter(): Promise<{ readonly TEST_STORE_WRITER: string }> {
  const outdir = `${projectRoot}/dist/test`;
  const entrypoints = [`${projectRoot}/src/server/store-writer.ts`];
  await Bun.build({ entrypoints, target: "bun", format: "cjs", bytecode: true, outdir });
  return { TEST_STORE_WRITER: `${outdir}/store-writer.js` };
}
