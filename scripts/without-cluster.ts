/**
 * Shows that the ledger knows nothing of clusters: copies the project without `src/cluster/` and the lines that plug it in,
 * checks the types of what is left, and runs its tests.
 *
 *   bun scripts/without-cluster.ts            all tests that need no cluster
 *   bun scripts/without-cluster.ts PATH...    these
 *   bun scripts/without-cluster.ts --none     no tests
 *
 * @module
 */

import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { installFrameworks } from "./steps/install.ts";
import { bun, projectRoot } from "./steps/project.ts";
import { run } from "./steps/run.ts";

/** What a cluster alone has; whatever refers to it goes too, but for the lines of the server that plug it in. */
const clusterFolders = ["src/cluster/", "test/cluster/", "test/sim/", "test/trials/", "scripts/trials"];
const composition = /^src\/(?:server\/|main\.ts$)/;
/** Tests that start nodes of a cluster as users do. */
const startsClusters = /--gossip|gossip:|MembershipService|ClusterService|"(?:members|keyring|join|leave)"/;

const imports = /^import [^;]*? from "(\.[^"]+)";\n/gm;

/** Copies the project without clusters into an empty folder. */
export function copyWithoutCluster(folder: string): void {
  const listed = Bun.spawnSync(["git", "ls-files", "-co", "--exclude-standard"], { cwd: projectRoot });
  const paths = listed.stdout.toString().split("\n").filter(Boolean);
  const kept = new Set(
    paths.filter(
      (path) => existsSync(join(projectRoot, path)) && !clusterFolders.some((gone) => path.startsWith(gone)),
    ),
  );
  for (const path of kept) cpSync(join(projectRoot, path), join(folder, path), { recursive: true });
  for (const packages of ["node_modules", "test/adapters/node_modules"])
    symlinkSync(join(projectRoot, packages), join(folder, packages));
  for (const path of kept) if (composition.test(path)) unplug(join(folder, path));
  for (const path of kept) {
    const isTest = /^test\/.*\.ts$/.test(path);
    if (isTest && startsClusters.test(readFileSync(join(folder, path), "utf8"))) remove(path);
  }
  for (let before = 0; before !== kept.size;) {
    before = kept.size;
    for (const path of kept) if (/^(?:test|scripts)\/.*\.ts$/.test(path) && lacks(path)) remove(path);
  }

  function remove(path: string): void {
    rmSync(join(folder, path));
    kept.delete(path);
  }

  /** Tells if a file refers to one that is gone, or starts one beside it. */
  function lacks(path: string): boolean {
    const file = join(folder, path);
    const text = readFileSync(file, "utf8");
    const named = [...text.matchAll(/(?:from |import\(|import |URL\()"(\.[^"]+\.[mc]?[jt]s)"/g)];
    const started = [...text.matchAll(/["/]([\w-]+\.ts)["`]/g)].filter(([, name = ""]) =>
      paths.includes(join(dirname(path), name)),
    );
    return [...named, ...started].some(([, to = ""]) => !existsSync(join(dirname(file), to)));
  }
}

/** Takes out what a file imports from the cluster, and the lines that use it. */
function unplug(file: string): void {
  const text = readFileSync(file, "utf8");
  const names: string[] = [];
  const rest = text.replaceAll(imports, (line, from: string) => {
    if (!from.includes("/cluster/")) return line;
    names.push(
      ...(/\{([^}]*)\}/.exec(line)?.[1] ?? "").split(",").map((name) => name.replace("type ", "").trim()),
    );
    return "";
  });
  if (names.length === 0) return;
  const uses = new RegExp(`\\b(?:${names.filter(Boolean).join("|")})\\b`);
  writeFileSync(
    file,
    rest
      .split("\n")
      .filter((line) => !uses.test(line))
      .join("\n"),
  );
}

if (import.meta.main) {
  const folder = mkdtempSync(join(tmpdir(), "converge-ledger-alone-"));
  const tests = Bun.argv.slice(2);
  try {
    await installFrameworks();
    copyWithoutCluster(folder);
    let exitCode = await run([bun, "check", "--no-script"], { cwd: folder });
    if (exitCode === 0) exitCode = await run([bun, "scripts/build.ts"], { cwd: folder });
    if (exitCode === 0 && !tests.includes("--none"))
      exitCode = await run([bun, "test", "--parallel=2", "--timeout=30000", ...tests], { cwd: folder });
    process.exitCode = exitCode;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
