import { existsSync } from "node:fs";
import { bun, projectRoot } from "./project.ts";
import { run } from "./run.ts";

/** A package of its own with workerd, Deno and Next.js. They take 600 MB, so `npm test` does not install them. */
export const runtimesFolder = `${projectRoot}/test/runtimes/programs`;

/** The programs themselves: the commands of the packages need install scripts, and do not hand signals on. */
const programs = {
  workerd: "@cloudflare/workerd-*/bin/workerd{,.exe}",
  deno: "@deno/*/deno{,.exe}",
  next: "next/dist/bin/next",
};

/** Returns the path of a runtime, or null if it is not installed. */
export function runtimeProgram(name: keyof typeof programs): string | null {
  const cwd = `${runtimesFolder}/node_modules`;
  if (!existsSync(cwd)) return null;
  const [path = null] = new Bun.Glob(programs[name]).scanSync({ cwd, absolute: true });
  return path;
}

/** Tells whether the runtimes are installed afterwards. */
export async function installRuntimes(): Promise<boolean> {
  return (await run([bun, "install", "--frozen-lockfile"], { cwd: runtimesFolder })) === 0;
}
