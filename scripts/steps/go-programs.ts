/**
 * The Go programs that tests talk to, built with the packages of this machine: nothing is downloaded.
 *
 * @module
 */

import { mkdir } from "node:fs/promises";
import { exclusively } from "./exclusively.ts";
import { projectRoot } from "./project.ts";
import { outputOf } from "./run.ts";

const folder = `${projectRoot}/dist/test`;

/** Where Debian installs the sources of Go packages. */
export const goPackages = "/usr/share/gocode";

/** The oldest Go that the checker of an export must build with, where Debian installs it. */
export const oldestGo = "/usr/lib/go-1.19/bin/go";

/** Go compiles its standard library on first use. With these variables, all Go programs of the tests share that work. */
export const goCache = { GOCACHE: `${folder}/go-cache`, CGO_ENABLED: "0" } as const;

const sources = {
  checker: "./src/cli/export/carried/checker",
  memberlist: "./test/interop/memberlist/peer.go",
  tlog: "./test/interop/go-tlog/main.go",
  witness: "./test/interop/go-witness/main.go",
} as const;

type GoProgram = keyof typeof sources;

const built = new Map<GoProgram, Promise<string>>();

/** Returns the path of a program. Builds it unless Go finds it current, and throws the compiler's errors. */
export function goProgram(name: GoProgram): Promise<string> {
  return built.getOrInsertComputed(name, build);
}

/** Builds all programs before the tests start. A failure is left to the tests that need the program: they skip, or report it. */
export async function buildGoPrograms(): Promise<void> {
  if (Bun.which("go") === null) return;
  for (const name of Object.keys(sources) as GoProgram[]) await goProgram(name).catch(() => {});
}

async function build(name: GoProgram): Promise<string> {
  const program = `${folder}/go-${name}`;
  const env = { ...goCache, GO111MODULE: "off", GOFLAGS: "", GOPATH: goPackages, GOPROXY: "off" };
  await mkdir(folder, { recursive: true });
  await exclusively(`${program}.lock`, () =>
    outputOf(["go", "build", "-buildvcs=false", "-o", program, sources[name]], { env }),
  );
  return program;
}
