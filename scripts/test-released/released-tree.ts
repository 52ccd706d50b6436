/**
 * A checkout of a release in which the executable and both packages are those of this checkout.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { cp, rm } from "node:fs/promises";
import { relative } from "node:path";
import { executable } from "../steps/executable.ts";
import { buildLib } from "../steps/lib.ts";
import { bun, projectRoot } from "../steps/project.ts";
import { outputOf } from "../steps/run.ts";
import { runtimeProgram } from "../steps/runtime-peers.ts";

/** The executable comes last: the release's tests take it for current only if it is newer than the sources. */
const products = ["package.json", "bun.lock", "bin", "lib", "python/src", relative(projectRoot, executable)];

/** Restores the release's files. What an earlier run has installed stays. */
export async function checkOut(commit: string, tree: string): Promise<void> {
  if (!existsSync(`${tree}/.git`)) {
    await rm(tree, { recursive: true, force: true });
    await outputOf(["git", "clone", "--shared", "--no-checkout", projectRoot, tree]);
  }
  const git = ["git", `--git-dir=${tree}/.git`, `--work-tree=${tree}`];
  await outputOf([...git, "checkout", "--force", "--detach", commit], { cwd: tree });
  await outputOf([...git, "clean", "--force", "-d"], { cwd: tree });
}

/** Tests also import the release's sources, which may need a package that this checkout has dropped. A later install does not remove it. */
export async function installPackagesOfRelease(tree: string): Promise<void> {
  await outputOf([bun, "install", "--frozen-lockfile"], { cwd: tree });
}

/** Puts the stand-ins and this checkout's products in place. Throws if lib/ is not that of the sources. */
export async function replaceProducts(tree: string, standIns: ReadonlyMap<string, string>): Promise<void> {
  await buildLib(`${tree}/lib`);
  if ((await digestOf(`${tree}/lib`)) !== (await digestOf(`${projectRoot}/lib`)))
    throw new Error("lib/ is out of date: run `npm run lib`");
  for (const [path, text] of standIns) await Bun.write(`${tree}/${path}`, `${text}\n`);
  for (const path of products) {
    await rm(`${tree}/${path}`, { recursive: true, force: true });
    await cp(`${projectRoot}/${path}`, `${tree}/${path}`, { recursive: true });
  }
}

/** Installs what the release's tests need, by its own steps, so that nothing is installed within the time limit of a test. */
export async function installForTests(tree: string): Promise<void> {
  // These peers are large, so the release gets them only if this checkout has them.
  const runtimes = `${tree}/test/runtimes/programs`;
  const peers = runtimeProgram("workerd") !== null ? [runtimes] : [];
  for (const cwd of [tree, `${tree}/test/adapters`, ...peers])
    await outputOf([bun, "install", "--frozen-lockfile"], { cwd });
  await outputOf([bun, "add", "--no-save", ...(await developmentPackagesOf(tree))], { cwd: tree });
  await evaluate(tree, `await (await import("./scripts/steps/go-programs.ts")).buildGoPrograms();`);
}

/** The release's tests are written for these versions, and the tree has this checkout's package.json. */
async function developmentPackagesOf(tree: string): Promise<string[]> {
  const manifest = await outputOf(["git", "show", "HEAD:package.json"], { cwd: tree });
  const { devDependencies } = JSON.parse(manifest) as { devDependencies: Record<string, string> };
  return Object.entries(devDependencies).map(([name, version]) => `${name}@${version}`);
}

/** Asks the release's own helpers which programs they give to tests. Throws unless those are this checkout's, and the tests the release's. */
export async function verifyTree(tree: string, standIns: ReadonlyMap<string, string>): Promise<void> {
  for (const path of products)
    if ((await digestOf(`${tree}/${path}`)) !== (await digestOf(`${projectRoot}/${path}`)))
      throw new Error(`${tree}/${path} differs from this checkout's`);

  for (const [path, text] of standIns)
    if ((await Bun.file(`${tree}/${path}`).text()) !== `${text}\n`)
      throw new Error(`${tree}/${path} does not lead to this checkout`);

  const changed = (await outputOf(["git", "diff", "--name-only", "-z", "HEAD"], { cwd: tree })).split("\0");
  const isReplaced = (path: string): boolean =>
    standIns.has(path) || products.some((product) => `${path}/`.startsWith(`${product}/`));
  const edited = changed.filter((path) => path !== "" && !isReplaced(path));
  if (edited.length > 0) throw new Error(`files of the release have changed: ${edited.join(", ")}`);

  for (const used of (await evaluate(tree, printUsedProducts)).trim().split("\n"))
    if (!isReplaced(relative(tree, used))) throw new Error(`the release's tests would use ${used}`);
}

/** Also installs the Python environments. */
const printUsedProducts = `
const { builtExecutable } = await import("./test/support/built-executable.ts");
const { findPython, pythonEnvironment } = await import("./scripts/steps/python-environment.ts");
const { outputOf } = await import("./scripts/steps/run.ts");
console.log(await builtExecutable());
console.log(Bun.resolveSync("converge-ledger", process.cwd() + "/examples"));
const locate = "import importlib.util as u; print(u.find_spec('converge_ledger').origin, end='')";
for (const set of (await findPython()) === undefined ? [] : ["quick", "full"])
  console.log(await outputOf([await pythonEnvironment(set), "-c", locate]));
`;

/** Runs a program that imports the release's modules, and returns what it prints. */
export function evaluate(tree: string, program: string): Promise<string> {
  return outputOf([bun, "--eval", program], { cwd: tree });
}

/** Hashes a file, or the names and contents of a folder's files without Python's bytecode. */
export async function digestOf(path: string): Promise<string> {
  const hasher = new Bun.CryptoHasher("sha256");
  if (await Bun.file(path).exists()) return hasher.update(await Bun.file(path).bytes()).digest("hex");
  const names = [...new Bun.Glob("**").scanSync(path)].filter((name) => !name.includes("__pycache__"));
  for (const name of names.toSorted()) hasher.update(`${name}\0${await digestOf(`${path}/${name}`)}`);
  return hasher.digest("hex");
}
