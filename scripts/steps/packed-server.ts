import { rm } from "node:fs/promises";
import { projectRoot } from "./project.ts";

/** Where the bundle of the server is while the package is packed. */
export const packedServer = `${projectRoot}/bin/server`;

/** The program looks for its Workers under the names of their sources. */
export const packedBundleOptions = {
  target: "bun",
  naming: { entry: "[dir]/[name].ts" },
} as const;

/** These keep the sources out of the package. */
export const sourcesIgnored = ["src", "console", "frozen"].map(
  (folder) => `${projectRoot}/${folder}/.npmignore`,
);

/** Makes the checkout what it was before it was packed. */
export async function removePackedServer(): Promise<void> {
  await Promise.all([
    rm(packedServer, { recursive: true, force: true }),
    ...sourcesIgnored.map((file) => rm(file, { force: true })),
  ]);
}
