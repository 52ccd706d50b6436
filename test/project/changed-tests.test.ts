import { describe, expect, test } from "bun:test";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { changedFiles } from "../../scripts/steps/changed-files.ts";
import { TestFinder } from "../../scripts/steps/changed-tests.ts";
import { bun, projectRoot } from "../../scripts/steps/project.ts";
import { capture, outputOf } from "../../scripts/steps/run.ts";
import { testsElsewhere } from "../../scripts/steps/test-coverage.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

const finder = new TestFinder();

describe("the changed files", () => {
  async function repository(cwd: string) {
    const identity = ["-c", "user.name=test", "-c", "user.email=test@example.com"];
    const env = { GIT_CONFIG_GLOBAL: "/dev/null" };
    const git = (...args: string[]): Promise<string> => outputOf(["git", ...identity, ...args], { cwd, env });
    const write = (path: string, text = path): void => {
      mkdirSync(dirname(join(cwd, path)), { recursive: true });
      writeFileSync(join(cwd, path), text);
    };
    const commit = async (...paths: string[]): Promise<void> => {
      for (const path of paths) write(path);
      await git("add", ".");
      await git("commit", "--message", "test");
    };
    await git("init", "--initial-branch", "main");
    write(".gitignore", "ignored");
    await commit("package.json", "edited", "deleted", "old/name", "same");
    return { git, write, commit };
  }

  test("are the unmerged, uncommitted, untracked, deleted and renamed ones, and not those of main", async () => {
    using folder = temporaryDirectory();
    const { git, write, commit } = await repository(folder.path);
    expect((await changedFiles(undefined, folder.path)).paths).toEqual([]);
    await git("branch", "work");
    await commit("only-on-main");
    await git("switch", "work");
    await commit("committed");
    await git("mv", "old", "new");
    write("edited", "other text");
    write("untracked/ü \n.ts");
    write("ignored");
    rmSync(join(folder.path, "deleted"));
    const uncommitted = ["deleted", "edited", "new/name", "old/name", "untracked/ü \n.ts"];
    expect((await changedFiles(undefined, folder.path)).paths).toEqual(["committed", ...uncommitted]);
    expect((await changedFiles("HEAD", folder.path)).paths).toEqual(uncommitted);

    await git("update-ref", "refs/remotes/origin/main", "main");
    await git("branch", "--delete", "--force", "main");
    expect((await changedFiles(undefined, folder.path)).base).toStartWith("origin/main (");
  });

  test("need a checkout and a known reference", async () => {
    using folder = temporaryDirectory();
    await expect(changedFiles(undefined, folder.path)).rejects.toThrow("is not a git checkout");
    const { write } = await repository(folder.path);
    write("unpacked/package.json");
    await expect(changedFiles(undefined, `${folder.path}/unpacked`)).rejects.toThrow("is not a git checkout");
    for (const ref of ["mian", "", "--all"])
      await expect(changedFiles(ref, folder.path)).rejects.toThrow(`HEAD shares no commit with "${ref}"`);
  });
});

describe("the tests of a change", () => {
  test.each([
    ["src/answers/latest/key-table.ts", "latest/latest"],
    ["src/answers/latest/deleted/folder.ts", "latest/latest"],
    ["src/cli/erase/erasures.ts", "conversations/servers/erase"],
    ["src/cli/hook/backlog.ts", "cli/hook/storing"],
    ["src/api/mcp/tools.ts", "adapters/mcp/tools"],
    ["src/record/store/postgres/schema.ts", "postgres/store"],
    ["src/cluster/rules/new.ts", "sim/ledger/mutants/mutants"],
    ["src/client/index.ts", "adapters/langgraph/saver"],
    ["console/why/new.tsx", "console/why"],
    ["proto/converge/ledger/v1/ledger.proto", "project/proto-numbers"],
    ["docs/reference/api.md", "docs/examples"],
    ["python/src/converge_ledger/adk/new.py", "python/adk-services"],
    ["python/tests/move_store/test_vectors.py", "python/move-store"],
    ["scripts/steps/pytest.ts", "python/saver"],
    ["test/support/postgres-template.ts", "postgres/store"],
    ["test/conversations/traces/new.json", "conversations/recorded-traces"],
  ])("of %s include %s", (path, file) => {
    expect(finder.testsOf(path)).toContain(`test/${file}.test.ts`);
  });

  test("leave other folders out, and a deleted test file", () => {
    const project = ["test/project/conventions.test.ts", "test/project/tiers.test.ts"];
    const changed = ["test/latest/deleted.test.ts", "test/latest/latest.test.ts"];
    expect(finder.choose(changed, "main").files).toEqual(["test/latest/latest.test.ts", ...project]);
    expect(finder.testsOf("src/cli/hook/backlog.ts")).not.toContain("test/cli/cli.test.ts");
  });

  test("are reported by folder, also if there are none", () => {
    expect(finder.choose([".ci/run", "notes/todo.txt"], "main").report.split("\n")).toEqual([
      "Changes since main, and their tests:",
      "  .ci/: test/install/workflows.test.ts",
      "  notes/: no test is known for these files",
      expect.stringMatching(/^Chose 1 of \d+ test files\.$/),
    ]);
    expect(finder.choose([], "main")).toEqual({
      files: [],
      report: expect.stringContaining("Nothing has changed"),
    });
  });

  test("exist for every folder of the product, beyond the rules for all sources", () => {
    const folders = [...new Bun.Glob("{src,python/src/converge_ledger}/*/*").scanSync(projectRoot)];
    const isGeneral = (file: string): boolean => /^test\/(?:project\/|python\/checks)/.test(file);
    const samples = Map.groupBy(folders, (path) => dirname(path)).keys();
    const untested = [...samples].filter((folder) => finder.testsOf(`${folder}/new`).every(isGeneral));
    expect(untested.filter((folder) => !folder.endsWith("__pycache__"))).toEqual([]);
  });

  test("come from a table whose patterns all match test files", () => {
    const patterns = Object.values(testsElsewhere).flat();
    expect(patterns.filter((pattern) => finder.matching(pattern).length === 0)).toEqual([]);
  });
});

test.each([
  [["--changed"], "git is not on the PATH"],
  [["--changed", "HEAD~2"], "write --changed=HEAD~2"],
])("npm test -- %j without git says: %s", async (args, message) => {
  const { exitCode, report } = await capture([bun, "scripts/test.ts", ...args], {
    env: { PATH: "/nowhere" },
  });
  expect({ exitCode, report }).toEqual({ exitCode: 2, report: expect.stringContaining(message) });
});
