import { projectRoot } from "./project.ts";

/**
 * Bundles the Worker that writes the ledger file, and returns the variable that names the bundle to the tests. They start that Worker
 * hundreds of times, and loading its modules one by one is a quarter of the cost.
 */
export async function bundleTestWriter(): Promise<{ readonly TEST_STORE_WRITER: string }> {
  const outdir = `${projectRoot}/dist/test`;
  await Bun.build({ entrypoints: [`${projectRoot}/src/server/store-writer.ts`], target: "bun", outdir });
  return { TEST_STORE_WRITER: `${outdir}/store-writer.js` };
}
