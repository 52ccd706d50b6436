import { existsSync, lstatSync, mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { cp, utimes } from "node:fs/promises";
import { projectRoot } from "../../scripts/steps/project.ts";
import { wasmModules } from "../../scripts/wasm.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

type Environment = Readonly<Record<string, string | undefined>>;

/** A folder with packages in it, as somebody has it who has Node and nothing else. */
export interface Installed extends Disposable {
  readonly folder: string;
  /** An empty home, and a PATH without Bun. What npm has downloaded before is used again. */
  readonly env: Environment;
  /** Runs a command there and returns what it prints. Throws everything it says if it fails. */
  readonly run: (...command: readonly string[]) => Promise<string>;
}

/** What the package holds: `packed`, the server as a bundle; `git`, what npm takes from a git address, without scripts. */
export type PackageKind = "packed" | "git";

/** Copies the project as it is, changes that are not committed included: its scripts write among sources that other tests read. */
export async function copyProject(folder: string): Promise<void> {
  const listed = await run(["git", "ls-files", "-co", "--exclude-standard"], projectRoot);
  const paths = listed.trim().split("\n");
  const present = paths.filter((path) => existsSync(`${projectRoot}/${path}`));
  await Promise.all(present.map((path) => cp(`${projectRoot}/${path}`, `${folder}/${path}`)));
  // Copies have new times, in any order. `npm run check` shows that building the core again gives the same.
  const later = new Date(Date.now() + 1000);
  for (const { output } of wasmModules) await utimes(`${folder}/${output}`, later, later);
  symlinkSync(`${projectRoot}/node_modules`, `${folder}/node_modules`);
}

/** Packs a copy of the project, and returns the file. */
export async function packProject(copy: string, kind: PackageKind): Promise<string> {
  const packed = await run(["npm", "pack", "--silent", `--ignore-scripts=${kind === "git"}`], copy);
  return `${copy}/${packed.trim().split("\n").at(-1)}`;
}

/** Installs packages in a new folder, without running their install scripts. */
export async function install(...packages: readonly string[]): Promise<Installed> {
  const directory = temporaryDirectory();
  const folder = `${directory.path}/app`;
  mkdirSync(folder);
  try {
    const online = await onlyNode(directory.path);
    const quiet = ["--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund"];
    await run(["npm", "install", ...quiet, ...packages], folder, online);
    // Only downloads need extra certificates, which Node parses at every start.
    const env = { ...online, NODE_EXTRA_CA_CERTS: "" };
    return {
      ...{ folder, env },
      run: async (...command) => await run(command, folder, env),
      [Symbol.dispose]: () => directory[Symbol.dispose](),
    };
  } catch (error) {
    directory[Symbol.dispose]();
    throw error;
  }
}

/** Returns the size of all files that npm has installed. */
export function installedBytes({ folder }: Installed): number {
  return readdirSync(`${folder}/node_modules`, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .reduce((sum, { parentPath, name }) => sum + lstatSync(`${parentPath}/${name}`).size, 0);
}

let npmSettings: Promise<string> | undefined;

async function onlyNode(folder: string): Promise<Environment> {
  const programs = `${folder}/bin`;
  mkdirSync(programs);
  mkdirSync(`${folder}/home`);
  for (const name of ["node", "npm", "npx", "sh", "env"]) {
    const path = Bun.which(name);
    if (path !== null) symlinkSync(path, `${programs}/${name}`);
  }
  const settings = await (npmSettings ??= run(["npm", "config", "get", "cache", "registry"], folder));
  const ofNpm = [...settings.matchAll(/^(\w+)=(.*)$/gm)].map(([, name, value]) => [
    `npm_config_${name}`,
    value,
  ]);
  // What the test runner has from npm and the ledger's own settings are none of the user's.
  const kept = Object.entries(process.env).filter(([name]) => !/^(npm_|converge_ledger_)/i.test(name));
  return { ...Object.fromEntries([...kept, ...ofNpm]), PATH: programs, HOME: `${folder}/home` };
}

async function run(command: readonly string[], cwd: string, env: Environment = process.env): Promise<string> {
  // The PATH that counts is the one that is handed on.
  const program = Bun.which(command[0] ?? "", { PATH: env["PATH"] ?? "", cwd }) ?? command[0] ?? "";
  const child = Bun.spawn([program, ...command.slice(1)], { cwd, env, stdio: ["ignore", "pipe", "pipe"] });
  const [out, err, exitCode] = await Promise.all([child.stdout.text(), child.stderr.text(), child.exited]);
  if (exitCode !== 0) throw new Error(`${command.join(" ")} ended with ${exitCode}:\n${out}${err}`);
  return out;
}
