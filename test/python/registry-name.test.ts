/**
 * The packages are not on PyPI, so a stranger could publish some under their names. Nothing that users read may download them.
 *
 * @module
 */

import { expect, test } from "bun:test";
import { manifest } from "../../scripts/steps/manifest.ts";
import { projectRoot } from "../../scripts/steps/project.ts";

const installer = String.raw`(?:pip[3x]? +(?:install|download|run)|uv +(?:add|tool +\w+)|uvx|(?:poetry|pdm) +add)`;
const name = String.raw`converge[-_]ledger(?:[-_]server)?(?![\w/-]|\.\w|(?:\[[^\]]*\])? *@ *(?:git\+|file:))`;
const download = new RegExp(String.raw`\b${installer}(?: +[^\s\x60;&]+)*? +\\?["']?${name}`);

test.each([
  "pip install converge-ledger",
  "`pip install converge-ledger`.",
  "python -m pip install -U langgraph 'converge-ledger[langgraph]'",
  "pip install --find-links dist 'converge-ledger[server]'",
  "uv pip install converge_ledger_server==0.1.0",
  'uv add "converge-ledger[adk]"',
  "uvx converge-ledger serve",
])("%j counts as a download", (text) => {
  expect(text).toMatch(download);
});

test.each([
  "pip install --find-links dist 'dist/converge_ledger-0.1.0-py3-none-any.whl[server]'",
  "pip install converge_ledger-0.1.0-py3-none-any.whl",
  "pip install 'git+file:///path/to/converge-ledger#subdirectory=python'",
  "pip install 'converge-ledger[adk] @ git+file:///path/to/clone#subdirectory=python'",
  "pip install ./python && converge-ledger serve",
])("%j does not", (text) => {
  expect(text).not.toMatch(download);
});

const whileUnclaimed = test.skipIf(manifest.config.registryNamesClaimed);

whileUnclaimed(
  "no page, example or message installs a Python package of this project by its name",
  async () => {
    const patterns = ["*.md", "python/*.md", "docs/**/*.md", "examples/**/*.{py,md}", "python/src/**/*.py"];
    const paths = patterns.flatMap((pattern) => [...new Bun.Glob(pattern).scanSync({ cwd: projectRoot })]);
    expect(paths).toEqual(
      expect.arrayContaining(["README.md", "python/README.md", "examples/python/agent_http.py"]),
    );
    const found: string[] = [];
    for (const path of paths) {
      const text = await Bun.file(`${projectRoot}/${path}`).text();
      found.push(...(text.match(new RegExp(download, "g")) ?? []).map((command) => `${path}: ${command}`));
    }
    expect(found).toEqual([]);
  },
);
