/**
 * Builds each WebAssembly module of wasm/ into one TypeScript module, so that the executable, Node and browsers load the same
 * bytes in the same way. Skips a module that is newer than its sources.
 *
 * @module
 */

import { readdir, readFile, rename, stat } from "node:fs/promises";
import { projectRoot } from "./steps/project.ts";

export interface WasmModule {
  /** A file of wasm/. */
  readonly entry: string;
  /** A path from the project's root. */
  readonly output: string;
}

export const wasmModules: readonly WasmModule[] = [
  { entry: "module.ts", output: "src/hash/core-bytes.ts" },
  { entry: "vectors.ts", output: "src/indexes/search/segments/query/vector-kernel-bytes.ts" },
];
const sources = [`${projectRoot}/wasm`, `${projectRoot}/scripts/wasm.ts`];

/** The same sources with and without vectors of four words. */
const builds = {
  scalarCore: [],
  simdCore: ["--enable", "simd"],
} as const;

if (import.meta.main) for (const module of wasmModules) await refresh(module);

async function refresh(module: WasmModule): Promise<void> {
  const output = `${projectRoot}/${module.output}`;
  if (await isFresh(output)) return;
  console.error(`building ${module.output}`);
  // In one step, so that whoever reads it meanwhile reads all of it.
  await Bun.write(`${output}.${process.pid}`, await moduleText(module));
  await rename(`${output}.${process.pid}`, output);
}

/** Returns the text that the output of a module must have. */
export async function moduleText({ entry }: WasmModule): Promise<string> {
  let text = "// Built by scripts/wasm.ts from wasm/; never edited.\n";
  for (const [name, flags] of Object.entries(builds)) {
    const bytes = await built(entry, flags);
    text += `\nexport const ${name} =\n  "${bytes.toBase64()}";\n`;
  }
  return text;
}

async function isFresh(output: string): Promise<boolean> {
  const file = await stat(output).catch(() => undefined);
  if (file === undefined) return false;
  const changed = await Promise.all(sources.map(newest));
  return Math.max(...changed) < file.mtimeMs;
}

async function newest(path: string): Promise<number> {
  const paths = await readdir(path, { recursive: true }).catch(() => []);
  const times = await Promise.all(
    [path, ...paths.map((inner) => `${path}/${inner}`)].map(async (each) => (await stat(each)).mtimeMs),
  );
  return Math.max(...times);
}

async function built(entry: string, flags: readonly string[]): Promise<Uint8Array> {
  const module = "module.wasm";
  let bytes: Uint8Array | undefined;
  let report = "";
  // Slow to load, and mostly not needed.
  const { main: compile } = await import("assemblyscript/asc");
  const { error } = await compile(
    [
      ...[entry, "--outFile", module, "--optimizeLevel", "3", "--runtime", "stub", "--noAssert"],
      // Nothing is imported: what would abort traps.
      ...["--use", "abort=", ...flags],
    ],
    {
      readFile,
      writeFile(name, contents) {
        if (name === module && typeof contents !== "string") bytes = contents;
      },
      listFiles: () => [],
      stderr: {
        write(text) {
          report += typeof text === "string" ? text : new TextDecoder().decode(text);
        },
      },
    },
  );
  if (error !== null || bytes === undefined)
    throw new Error(`Cannot build wasm/: ${report}`, { cause: error });
  return bytes;

  /** The functions of wasm/inline are written without the decorator that no formatter knows. */
  async function readFile(name: string): Promise<string | null> {
    const text = await sourceText(name);
    if (!name.startsWith("inline/")) return text;
    return text?.replaceAll(/^(?=(?:export )?function )/gm, "@inline\n") ?? null;
  }
}

async function sourceText(name: string): Promise<string | null> {
  try {
    return await readFile(`${projectRoot}/wasm/${name}`, "utf8");
  } catch {
    return null;
  }
}
