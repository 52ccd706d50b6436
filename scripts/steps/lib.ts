import { readdir, rm } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { bun, projectRoot } from "./project.ts";
import { capture } from "./run.ts";

/** Where the JavaScript of the client is, ready-made: who installs from a git address gets what is committed. */
export const libFolder = `${projectRoot}/lib`;

/** What the package exports; the rest follows from their imports. */
const entries = [
  "client/index.ts",
  "client/verified.ts",
  "client/services.ts",
  "adapters/ai-sdk/index.ts",
  "adapters/ai-sdk/page/index.ts",
  "adapters/claude-agent/index.ts",
  "adapters/langgraph/index.ts",
  "adapters/openai-agents/index.ts",
];

const typeImports = /(?<=(?:from|import\(?)\s*")(\.[^"]*)\.ts(?=")/g;
const docComments = /^ *\/\*\*(?:(?!\*\/)[^])*\*\/\n/gm;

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
  const paths = await readdir(folder, { recursive: true });
  const needed = await neededTypes(folder);
  for (const path of paths) {
    const file = join(folder, path);
    // Editors show the documentation that is in the types.
    if (path.endsWith(".js")) await replaceIn(file, docComments, "");
    // Types name the modules that are there, which are JavaScript.
    else if (needed.has(file)) await replaceIn(file, typeImports, "$1.js");
    else if (path.endsWith(".d.ts")) await rm(file);
  }
}

/** Returns the files of types that a program can import, and those that they import. */
async function neededTypes(folder: string): Promise<ReadonlySet<string>> {
  const needed = new Set(entries.map((entry) => join(folder, entry.replace(/\.ts$/, ".d.ts"))));
  for (const file of needed)
    for (const [, name] of (await Bun.file(file).text()).matchAll(typeImports))
      needed.add(join(dirname(file), `${name}.d.ts`));
  return needed;
}

async function replaceIn(file: string, pattern: RegExp, replacement: string): Promise<void> {
  await Bun.write(file, (await Bun.file(file).text()).replaceAll(pattern, replacement));
}
