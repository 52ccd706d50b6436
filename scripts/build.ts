/**
 * Builds the executable.
 *
 *   bun scripts/build.ts                  dist/converge-ledger for this machine
 *   bun scripts/build.ts --target NAME    dist/converge-ledger-<version>-NAME, its SHA-256 sum, and its npm package in dist/npm/NAME
 *   bun scripts/build.ts --target all     the same for every platform
 *
 * @module
 */

import { mkdir, rename } from "node:fs/promises";
import { basename } from "node:path";
import { parseArgs } from "node:util";
import { bundle } from "./steps/bundle.ts";
import { writeChecksums } from "./steps/checksums.ts";
import { executable } from "./steps/executable.ts";
import { installDependencies } from "./steps/install.ts";
import { removeStaleMacSignature } from "./steps/mac-signature.ts";
import { writePlatformPackage } from "./steps/platform-package.ts";
import { bun, projectRoot } from "./steps/project.ts";
import { mustRun } from "./steps/run.ts";
import { readStamp, type Stamp } from "./steps/stamp.ts";

const dist = `${projectRoot}/dist`;

export const targets = [
  "linux-x64",
  "linux-arm64",
  "linux-x64-musl",
  "linux-arm64-musl",
  "darwin-x64",
  "darwin-arm64",
  "windows-x64",
  "windows-arm64",
] as const;
export type Target = (typeof targets)[number];

if (import.meta.main) await main();

async function main(): Promise<void> {
  const { values } = parseArgs({ args: Bun.argv.slice(2), options: { target: { type: "string" } } });
  await installDependencies();
  await mustRun([bun, "scripts/wasm.ts"]);
  const stamp = await readStamp();
  await mkdir(dist, { recursive: true });
  if (values.target === undefined) return await buildHere(stamp);

  const names = [];
  for (const target of chosenTargets(values.target)) {
    const name = executableName(stamp.version, target);
    await compile({ outfile: `${dist}/${name}`, stamp, target });
    console.log(`dist/${name}`);
    names.push(name);
    await writePlatformPackage(stamp, { target, file: `${dist}/${name}`, folder: `${dist}/npm/${target}` });
    console.log(`dist/npm/${target}`);
  }
  await writeChecksums(dist, names);
  console.log("dist/SHA256SUMS");
}

/** Returns the name in dist of a target's executable. */
export function executableName(version: string, target: Target): string {
  return `converge-ledger-${version}-${target}${target.startsWith("windows") ? ".exe" : ""}`;
}

/** Replaces dist/converge-ledger in one step, so that one that runs is not disturbed. */
async function buildHere(stamp: Stamp): Promise<void> {
  const name = basename(executable);
  const fresh = `${dist}/.building-${process.pid}-${name}`;
  console.error(`building dist/${name}`);
  await compile({ outfile: fresh, stamp });
  await rename(fresh, executable);
}

interface Compile {
  readonly outfile: string;
  readonly stamp: Stamp;
  readonly target?: Target;
}

export async function compile({ outfile, stamp, target }: Compile): Promise<void> {
  await bundle(stamp, {
    bytecode: true,
    compile: {
      outfile,
      ...(target === undefined ? {} : { target: `bun-${target}` as const }),
      // A folder the executable is started in must not be able to change what it does.
      autoloadDotenv: false,
      autoloadBunfig: false,
    },
  });
  await removeStaleMacSignature(outfile);
}

/** Returns the targets that the value of --target names; ends this process if it names none. */
export function chosenTargets(name: string): readonly Target[] {
  if (name === "all") return targets;
  const target = targets.find((candidate) => candidate === name);
  if (target !== undefined) return [target];
  console.error(`unknown target ${JSON.stringify(name)}; use all or one of: ${targets.join(", ")}`);
  process.exit(2);
}
