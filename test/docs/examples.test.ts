import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { documents } from "../../scripts/steps/links.ts";
import { projectRoot } from "../../scripts/steps/project.ts";
import { isRunnable, lacks } from "./block-script.ts";
import { type CodeBlock, codeBlocks } from "./code-blocks.ts";
import { openPageFolder, type PageFolder } from "./page-folder.ts";

setDefaultTimeout(300_000);

/** Languages of blocks that show something, and are nothing to run. test/adapters/duckdb.test.ts runs the SQL. */
const shown = ["text", "json", "sql", "promql", "nginx", "yaml"];

const pages: { readonly path: string; readonly blocks: readonly CodeBlock[] }[] = [];
for (const path of documents().toSorted())
  pages.push({ path, blocks: codeBlocks(await Bun.file(`${projectRoot}/${path}`).text()) });

/** The Python blocks of such a page need the package, and perhaps a framework: pytest runs them. */
function usesPythonPackage(blocks: readonly CodeBlock[]): boolean {
  return blocks.some(({ language, text }) => language === "python" && text.includes("converge_ledger"));
}

describe("the examples of", () => {
  for (const { path, blocks } of pages) {
    const own = usesPythonPackage(blocks) ? blocks.filter(({ language }) => language !== "python") : blocks;
    const runnable = own.filter((block) => isRunnable(block) && block.notRun === undefined);
    const [firstBlock] = runnable;
    if (firstBlock === undefined) continue;
    describe(path, () => {
      let folder: PageFolder;
      beforeAll(async () => {
        folder = await openPageFolder(firstBlock);
      });
      afterAll(() => folder[Symbol.asyncDispose]());
      for (const block of runnable) {
        const missing = lacks(block);
        const name = `line ${block.line}${missing === undefined ? "" : ` (needs ${missing})`}`;
        test.skipIf(missing !== undefined)(name, () => folder.run(block));
      }
    });
  }
});

test("a test of python/tests reads every page that uses the Python package", async () => {
  const files = new Bun.Glob("python/tests/**/test_*.py").scanSync({ cwd: projectRoot, absolute: true });
  const tests = (await Promise.all(Array.from(files, (file) => Bun.file(file).text()))).join();
  const unread = pages.filter(
    ({ path, blocks }) => usesPythonPackage(blocks) && !tests.includes(`"${path}"`),
  );
  expect(unread.map(({ path }) => path)).toEqual([]);
});

test("every block says what it is", () => {
  const unknown = pages.flatMap(({ path, blocks }) =>
    blocks
      .filter((block) => !isRunnable(block) && !shown.includes(block.language))
      .map(({ line, language }) => `${path}:${line}: ${language || "no language"}`),
  );
  expect(unknown).toEqual([]);
});

test("only these examples are not run", () => {
  const notRun = pages.flatMap(({ path, blocks }) =>
    blocks.flatMap((block) => (block.notRun === undefined ? [] : [`${path}: ${block.notRun}`])),
  );
  expect(notRun).toEqual([
    "README.md: installs and builds the project",
    "README.md: test/examples/chat/guide.test.ts runs the route in a browser",
    "README.md: installs packages from PyPI; python/tests runs the example",
    "README.md: test/demo runs it on the demo",
    "README.md: python/tests runs it on a thread of LangGraph",
    "docs/guide/chat.md: test/examples/chat/guide.test.ts runs the route and the hook in a browser",
    "docs/guide/chat.md: test/examples/chat/guide.test.ts runs the route and the hook in a browser",
    "docs/guide/chat.md: test/runtimes runs it in workerd",
    "docs/guide/chat.md: test/runtimes runs it in Deno",
    "docs/guide/claude-agent.md: needs a model; test/adapters/claude-agent/query.test.ts runs it with a stand-in",
    "docs/guide/install.md: test/install runs the script",
    "docs/guide/install.md: test/package installs the package",
    "docs/guide/install.md: test/python/wheels.test.ts installs the package",
    "docs/guide/install.md: test/package and test/python install the packages",
    "docs/guide/moving.md: needs a framework and its database",
    "docs/guide/openai-agents.md: needs a model; test/adapters/openai-agents/runner.test.ts runs it with a stand-in",
    "docs/guide/python.md: test/python/wheels.test.ts installs the package",
    "docs/internals/benchmarking.md: installs programs, and takes many minutes",
    "docs/internals/contributing.md: these are the project's own builds, tests and benchmarks",
    "docs/internals/releasing.md: takes minutes",
    "docs/operations/cluster.md: needs three machines",
    "docs/operations/platforms.md: test/project/platform-trial.test.ts runs the trial",
    "docs/operations/platforms.md: needs emulators",
    "docs/operations/postgres.md: needs a database; test/postgres starts servers so",
    "docs/operations/running.md: needs systemd and root",
    "docs/operations/running.md: needs Docker",
    "docs/operations/scaling.md: needs a database; test/postgres copies so",
    "docs/operations/team.md: needs Kubernetes",
    "docs/operations/team.md: needs a Collector",
    "docs/reference/ai-sdk-streams.md: needs a model; test/adapters/ai-sdk/streams.test.ts runs it with a stand-in",
    "docs/reference/ai-sdk-streams.md: needs React; test/adapters/ai-sdk/browser.test.ts runs this block in a browser",
    "docs/reference/first-implementation.md: needs a snapshot of the first implementation",
  ]);
});
