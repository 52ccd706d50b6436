import { expect, test } from "bun:test";
import { mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { lintCommand } from "../../scripts/steps/lint.ts";
import { documents, headingIds, linksOf } from "../../scripts/steps/links.ts";
import { projectRoot } from "../../scripts/steps/project.ts";
import { capture } from "../../scripts/steps/run.ts";

test("lint finds a promise that nobody waits for", async () => {
  const folder = await mkdtemp(`${tmpdir()}/converge-ledger-lint-`);
  try {
    for (const name of [".oxlintrc.json", "tsconfig.json"]) {
      await Bun.write(`${folder}/${name}`, Bun.file(`${projectRoot}/${name}`));
    }
    await Bun.write(
      `${folder}/src/floating.ts`,
      "async function f(): Promise<void> {}\nexport function g(): void {\n  f();\n}\n",
    );
    await symlink(`${projectRoot}/node_modules`, `${folder}/node_modules`);
    const { command, options } = lintCommand();
    const { exitCode, report } = await capture([...command, "src"], { ...options, cwd: folder });
    expect(report).toContain("no-floating-promises");
    expect(exitCode).toBe(1);
  } finally {
    await rm(folder, { recursive: true });
  }
});

test("documents() are those of the project's folder and of docs", () => {
  expect(documents()).toEqual(expect.arrayContaining(["README.md", "docs/reference/api.md"]));
});

test("linksOf() returns the paths and headings that are linked, without other sites", () => {
  const text = "[a](docs/a.md) [b](b.md#part) [c](https://example.org/c) [d](#part) ![e](e.png)";
  expect(linksOf(text)).toEqual([
    { path: "docs/a.md", heading: "" },
    { path: "b.md", heading: "part" },
    { path: "", heading: "part" },
    { path: "e.png", heading: "" },
  ]);
});

test("headingIds() returns the names of headings as links have them, without comments in examples", () => {
  const text = "# The API\n\n```sh\n# a comment\n```\n\n### `--join`, and 4 MiB\n";
  expect([...headingIds(text)]).toEqual(["the-api", "--join-and-4-mib"]);
});
