import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { run } from "./run.ts";

/** Where programs from conda-forge are installed. */
const condaPrefix = join(homedir(), ".cache", "converge-ledger", "peers");

/** A PostgreSQL with pgvector, which Debian 12 lacks. Root's tests start it as another user, who cannot enter root's home. */
const pgvectorPrefix =
  process.getuid?.() === 0 ? "/var/cache/converge-ledger/pgvector" : join(condaPrefix, "..", "pgvector");

/** It serves S3, which Debian's version is too old for. */
export const rclone: string = join(condaPrefix, "bin", "rclone");

/** The package of each program. */
const everydayPackages = {
  rclone: "rclone>=1.68",
  actionlint: "actionlint>=1.7.12",
  shellcheck: "shellcheck",
  pwsh: "powershell",
};

/** Only the release tier needs these, and only `setup:peers -- --release` installs them. */
const releasePackages = {
  "kube-apiserver": "kubernetes-server>=1.30",
  etcd: "etcd",
  "oauth2-proxy": "oauth2-proxy>=7.15",
};

const packages = { ...everydayPackages, ...releasePackages };

/** Returns the path of a program from conda-forge, or null if it is not installed. */
export function condaProgram(name: keyof typeof packages): string | null {
  const path = join(condaPrefix, "bin", name);
  return existsSync(path) ? path : null;
}

/** Returns the folder of the programs of a PostgreSQL that has pgvector, or null if it is not installed. */
export function pgvectorPrograms(): string | null {
  const files = ["bin/initdb", "lib/vector.so"];
  return files.every((file) => existsSync(join(pgvectorPrefix, file))) ? join(pgvectorPrefix, "bin") : null;
}

/** Installs PostgreSQL with pgvector if micromamba is there. Tells whether it is installed. */
export async function installPgvector(): Promise<boolean> {
  if (pgvectorPrograms() === null && Bun.which("micromamba") !== null)
    await installWithConda(["postgresql", "pgvector"], pgvectorPrefix);
  return pgvectorPrograms() !== null;
}

/** Installs the missing programs if micromamba is there. Returns the packages that are still missing. */
export async function installCondaPeers(isForRelease: boolean): Promise<string[]> {
  const missingPackages = (): string[] => missingOf(isForRelease ? packages : everydayPackages);
  if (Bun.which("micromamba") === null) return missingPackages();
  const missing = missingPackages();
  // One package that is not offered must not cost the others.
  if (missing.length > 0 && !(await installWithConda(missing)))
    for (const name of missingPackages()) await installWithConda([name]);
  return missingPackages();
}

function missingOf(wanted: Readonly<Record<string, string>>): string[] {
  return Object.entries(wanted)
    .filter(([program]) => !existsSync(join(condaPrefix, "bin", program)))
    .map(([, name]) => name);
}

/** Tells whether micromamba has installed these packages. */
export async function installWithConda(names: readonly string[], prefix = condaPrefix): Promise<boolean> {
  const action = existsSync(join(prefix, "conda-meta")) ? "install" : "create";
  const options = ["--yes", "--quiet", "--prefix", prefix, "--channel", "conda-forge"];
  return (await run(["micromamba", action, ...options, ...names])) === 0;
}
