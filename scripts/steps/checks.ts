import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { buf, generateCommand } from "./buf.ts";
import { moduleText, wasmModules } from "../wasm.ts";
import { goCache } from "./go-programs.ts";
import { buildLib, libFolder } from "./lib.ts";
import { lintCommand } from "./lint.ts";
import { brokenLinks } from "./links.ts";
import { bun, projectRoot } from "./project.ts";
import { capture, type Captured, complaintsOf } from "./run.ts";

/** One thing that must hold for the project's files. */
export interface Check {
  readonly name: string;
  /** Returns what is wrong, for people; an empty text if nothing is. */
  readonly findings: () => Promise<string>;
}

const checkerFolder = `${projectRoot}/src/cli/export/carried/checker`;

export const checks: readonly Check[] = [
  // Without --no-script these two would run the scripts of package.json that have their names.
  { name: "format", findings: () => complaintsOf([bun, "fmt", "--check", "--no-script"]) },
  { name: "types", findings: () => complaintsOf([bun, "check", "--no-script"]) },
  { name: "types of the console", findings: () => typeErrors("console/tsconfig.json") },
  { name: "types of the launcher", findings: () => typeErrors("tsconfig.bin.json") },
  { name: "types of the examples", findings: () => typeErrors("tsconfig.examples.json") },
  ...ifInstalled("go", { name: "go vet of the exported checker", findings: () => goVet(checkerFolder) }),
  { name: "lint", findings: lint },
  { name: "proto lint", findings: () => complaintsOf([buf(), "lint"]) },
  {
    name: "proto compatibility",
    findings: () => complaintsOf([buf(), "breaking", "--against", "proto/released.binpb"]),
  },
  { name: "generated code", findings: generatedDifferences },
  { name: "ready-made client", findings: libDifferences },
  { name: "ready-made core", findings: coreDifference },
  { name: "links in documents", findings: async () => (await brokenLinks()).join("\n") },
];

/** Leaves a check out, and says so, on a machine without a program that the project does not install. */
function ifInstalled(program: string, check: Check): readonly Check[] {
  if (Bun.which(program) !== null) return [check];
  console.error(`skip  ${check.name} (needs ${program})`);
  return [];
}

async function typeErrors(project: string): Promise<string> {
  return await complaintsOf([bun, "check", "--no-script", "--project", project]);
}

/** Returns the findings of `go vet` in a folder that is no module, with the settings that check.sh builds the checker with. */
export async function goVet(cwd: string): Promise<string> {
  const env = { ...goCache, GO111MODULE: "off", GOFLAGS: "", GOPROXY: "off", GOTOOLCHAIN: "local" };
  return await complaintsOf(["go", "vet", "."], { cwd, env });
}

async function lint(): Promise<string> {
  const { command, options } = lintCommand();
  return await complaintsOf(command, options);
}

async function generatedDifferences(): Promise<string> {
  const findings = await Promise.all([protoDifferences(), pageDifferences()]);
  return findings.filter((text) => text !== "").join("\n");
}

async function protoDifferences(): Promise<string> {
  return await differences(`${projectRoot}/src/gen`, "gen", async (folder) => {
    const failure: Captured = await capture(await generateCommand(folder));
    if (failure.exitCode !== 0) throw new Error(failure.report);
  });
}

async function pageDifferences(): Promise<string> {
  try {
    // The pages import packages, which may be missing when this module is loaded.
    const { stalePages } = await import("../manual/pages.ts");
    return (await stalePages()).map((path) => `${path} is out of date; run the gen script`).join("\n");
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

async function libDifferences(): Promise<string> {
  return await differences(libFolder, "lib", buildLib);
}

async function coreDifference(): Promise<string> {
  for (const module of wasmModules)
    if ((await Bun.file(`${projectRoot}/${module.output}`).text()) !== (await moduleText(module)))
      return `${module.output} is not what wasm/ builds; run scripts/wasm.ts and commit it`;
  return "";
}

/** Returns which files of a committed folder are not what a script makes. */
async function differences(
  committedFolder: string,
  script: string,
  make: (folder: string) => Promise<void>,
): Promise<string> {
  const folder = await mkdtemp(`${tmpdir()}/converge-ledger-made-`);
  try {
    await make(folder);
    const [fresh, committed] = await Promise.all([readTree(folder), readTree(committedFolder)]);
    const paths = new Set([...fresh.keys(), ...committed.keys()]);
    const stale = [...paths].filter((path) => fresh.get(path) !== committed.get(path));
    const shown = committedFolder.slice(projectRoot.length + 1);
    return stale.map((path) => `${shown}/${path} is out of date; run the ${script} script`).join("\n");
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  } finally {
    await rm(folder, { recursive: true });
  }
}

async function readTree(folder: string): Promise<Map<string, string>> {
  const paths = (await readdir(folder, { recursive: true })).filter((path) => /\.[jt]s$/.test(path));
  const texts = await Promise.all(paths.map((path) => Bun.file(`${folder}/${path}`).text()));
  return new Map(paths.map((path, index) => [path, texts[index] ?? ""]));
}
