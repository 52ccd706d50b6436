import { readdir, rm } from "node:fs/promises";
import { createRequire } from "node:module";
import { bun, projectRoot } from "./project.ts";
import { capture } from "./run.ts";

/** Where the JavaScript of the client is, ready-made: who installs from a git address gets what is committed. */
export const libFolder = `${projectRoot}/lib`;

/** What the package exports; the rest follows from their imports. */
const entries = [
  "client/index.ts",
  "client/verified.ts",
  "adapters/ai-sdk/index.ts",
  "adapters/claude-agent/index.ts",
  "adapters/langgraph/index.ts",
];

const options = {
  target: "ES2022",
  module: "NodeNext",
  lib: ["ESNext", "DOM", "DOM.Iterable"],
  types: [],
  strict: true,
  exactOptionalPropertyTypes: true,
  noUncheckedIndexedAccess: true,
  verbatimModuleSyntax: true,
  declaration: true,
  rewriteRelativeImportExtensions: true,
  // Of packages whose types need those of Node.
  skipLibCheck: true,
};

/** Writes the client as JavaScript and types to a folder, in the place of what is there. Throws Error with what is wrong. */
export async function buildLib(folder: string): Promise<void> {
  await rm(folder, { recursive: true, force: true });
  const settings = `${projectRoot}/node_modules/.lib-${process.pid}.json`;
  const files = entries.map((entry) => `${projectRoot}/src/${entry}`);
  const compilerOptions = { ...options, rootDir: `${projectRoot}/src`, outDir: folder };
  await Bun.write(settings, JSON.stringify({ compilerOptions, files }));
  try {
    const tsc = createRequire(import.meta.url)
      .resolve("typescript/package.json")
      .replace("package.json", "bin/tsc");
    const { exitCode, report } = await capture([bun, tsc, "--project", settings]);
    if (exitCode !== 0) throw new Error(report);
  } finally {
    await rm(settings, { force: true });
  }
  for (const path of await readdir(folder, { recursive: true })) {
    if (!path.endsWith(".d.ts")) continue;
    const types = await Bun.file(`${folder}/${path}`).text();
    // Types name the modules that are there, which are JavaScript.
    await Bun.write(
      `${folder}/${path}`,
      types.replaceAll(/(?<=(?:from|import\()\s*"\.[^"]*)\.ts(?=")/g, ".js"),
    );
  }
}
