/**
 * The modules of a release's tree through which its tests reach the product, and the text that leads each to this checkout instead.
 *
 * @module
 */

import { pathToFileURL } from "node:url";
import { projectRoot } from "../steps/project.ts";
import { outputOf } from "../steps/run.ts";

/**
 * Tests of erasures and copies patch these, to pause or limit a server in their own process, or run them on its parts. A patch of the
 * release's own module would not reach this checkout's server.
 */
const patchedModules = [
  "src/answers/erasure/conversation-erasures.ts",
  "src/answers/erasure/server-port.ts",
  "src/core/memory-shares.ts",
];

/** Like `patchedModules`, for those that have other names in this checkout. */
const renamedModules = [
  ["mark-expiry.ts", "marker-expiry.ts", "startMarkerExpiry as startMarkExpiry"],
  ["mark-follower.ts", "marker-follower.ts", "MarkerFollower as MarkFollower"],
];

const priceVersionModule = "src/readers/prices/list/built-in-version.ts";

/** Returns the text of each stand-in by its path in a tree that is still as released. */
export async function standInsFor(tree: string): Promise<Map<string, string>> {
  return new Map([
    ...(await packageModules(tree)).map(
      (name) => [`src/${name}.ts`, `export * from ${JSON.stringify(`${tree}/lib/${name}.js`)};`] as const,
    ),
    ["src/client/ledger-client.ts", clientModule(tree)],
    // The npm package's launcher starts this file.
    ["src/main.ts", `import ${own("src/main.ts")};`],
    // Tests run commands and servers in their own process through these.
    ...["src/cli/cli.ts", "src/cli/cli-io.ts", "test/support/ledger-listeners.ts", ...patchedModules].map(
      (path) => [path, `export * from ${own(path)};`] as const,
    ),
    // Tests expect this date in the server's answers.
    [priceVersionModule, `export * from ${own(priceVersionModule)};`],
    ...renamedModules.map(([released, current, names]) => {
      const folder = "src/answers/erasure/late/";
      return [folder + released, `export { ${names} } from ${own(folder + current)};`] as const;
    }),
    ["test/support/in-process-server.ts", inProcessServer(tree)],
    ...(await savedTokenHelper(tree)),
    ["scripts/build.ts", `throw new Error("A test tried to build the executable of the release.");`],
  ]);
}

/**
 * Returns the modules of the release's npm package that the new one replaces, such as `client/index`: tests import their sources.
 * Every entry point is among them. So are, while they keep their exports, those that a pattern exports, and inner ones with a class such
 * as LedgerError, which `instanceof` must find in both.
 */
async function packageModules(tree: string): Promise<string[]> {
  const git = (...words: string[]): Promise<string> => outputOf(["git", ...words], { cwd: tree });
  const manifest = JSON.parse(await git("show", "HEAD:package.json")) as {
    exports: Record<string, string | { default: string }>;
  };
  const exported = Object.values(manifest.exports).flatMap((target) =>
    typeof target === "string" ? [] : target.default,
  );
  const modules: string[] = [];
  for (const name of (await git("ls-files", "lib")).match(/(?<=^lib\/).*(?=\.js$)/gm) ?? []) {
    const path = `lib/${name}.js`;
    const source = await Bun.file(`${tree}/${path}`).text();
    const isShared =
      exported.some((each) => new Bun.Glob(each).match(`./${path}`)) || /^export class /m.test(source);
    if (exported.includes(`./${path}`) || (isShared && (await keepsExports(path, source))))
      modules.push(name);
  }
  return modules;
}

/**
 * Many tests take their client from this inner module, in which one export has another name in this checkout. Those of backups give it
 * a server's process as its options, whose other fields the client refuses.
 */
function clientModule(tree: string): string {
  const from = JSON.stringify(`${tree}/lib/client/ledger-client.js`);
  return `import { createLedgerClient as create } from ${from};
export { uncheckedClient as clientWithRotation } from ${from};
export const createLedgerClient = (options) => create(options?.pid === undefined ? options : { url: options.url });`;
}

/** The release's tests of access wait for the first token in the server's output. It is only in the data directory. */
async function savedTokenHelper(tree: string): Promise<(readonly [string, string])[]> {
  const path = "test/access/guarded-server.ts";
  const file = Bun.file(`${tree}/${path}`);
  if (!(await file.exists())) return [];
  const text = (await file.text()).replace("server.stdout().match(/cvl_\\w+/g) ?? []", "savedTokens(server)");
  return [[path, `import { savedTokens } from ${own(path)};\n${text}`]];
}

/** Tells whether a module of the release still has all its exports in this checkout. */
async function keepsExports(path: string, source: string): Promise<boolean> {
  const current = Bun.file(`${projectRoot}/${path}`);
  return (await current.exists()) && exportsOf(source).isSubsetOf(exportsOf(await current.text()));
}

function exportsOf(source: string): Set<string> {
  return new Set(new Bun.Transpiler({ loader: "js" }).scan(source).exports);
}

/**
 * A test names the file of the storage's Worker, which must be this checkout's too. An error that a test throws within the server has
 * the class of lib/, which the server must take for its own.
 */
function inProcessServer(tree: string): string {
  const [from, to] = [tree, projectRoot].map((folder) => JSON.stringify(pathToFileURL(folder).href));
  return `import { startInProcessServer as start } from ${own("test/support/in-process-server.ts")};
import { LedgerError } from ${own("src/core/errors.ts")};
import { LedgerError as ErrorOfTests } from "../../src/core/errors.ts";
Object.defineProperty(LedgerError, Symbol.hasInstance, {
  value(error) {
    return this.prototype.isPrototypeOf(error) || (this === LedgerError && error instanceof ErrorOfTests);
  },
});
export const startInProcessServer = (worker, ...rest) => start(new URL(worker.href.replace(${from}, () => ${to})), ...rest);`;
}

function own(path: string): string {
  return JSON.stringify(`${projectRoot}/${path}`);
}
