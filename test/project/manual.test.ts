import { expect, test } from "bun:test";
import { documents, headingIds, linksOf } from "../../scripts/steps/links.ts";
import { projectRoot } from "../../scripts/steps/project.ts";
import { outputOf } from "../../scripts/steps/run.ts";

const index = "docs/README.md";

const texts = new Map<string, string>();
for (const path of documents()) texts.set(path, await Bun.file(`${projectRoot}/${path}`).text());
const pages = [...texts].filter(([path]) => path.startsWith("docs/") && path !== index);

test("the index lists every page", () => {
  const listed = linksOf(texts.get(index) ?? "").map(({ path }) => `docs/${path}`);
  expect(pages.length).toBeGreaterThan(0);
  expect(pages.map(([path]) => path).filter((path) => !listed.includes(path))).toEqual([]);
});

test("only the section on format steps names commits", () => {
  const commit = /\b(?:[Cc]ommits? `?(?=[a-f]*\d)[\da-f]{7,40}|093cc6e|5327396)/g;
  const named = [...texts].flatMap(([path, text]) => {
    const prose = text
      .replace(/^## Format steps$[^]*?(?=^## |$(?![^]))/m, "")
      .replaceAll(/^```[^]*?^```/gm, "");
    return [...prose.matchAll(commit)].map(([hash]) => `${path}: ${hash}`);
  });
  expect(named).toEqual([]);
});

test("pages and headings that messages, comments and examples name exist", async () => {
  const folders = ["src", "console", "proto", "python/src", "deploy", "examples", "bin", "scripts"];
  const pattern = String.raw`\bdocs/[a-z0-9/-]+\.md\b(#[a-z0-9-]+)?`;
  const found = await outputOf(
    ["git", "grep", "--no-index", "--exclude-standard", "-oE", pattern, "--", ...folders],
    { cwd: projectRoot },
  );
  const missing = found
    .trim()
    .split("\n")
    .filter((line) => {
      const [page = "", heading] = line.slice(line.indexOf(":") + 1).split("#");
      const text = texts.get(page);
      return text === undefined || (heading !== undefined && !headingIds(text).has(heading));
    });
  expect(missing).toEqual([]);
});
