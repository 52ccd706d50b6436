import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { contributorsPages } from "../../scripts/release/contributors-pages.ts";
import { documents } from "../../scripts/steps/links.ts";
import { projectRoot } from "../../scripts/steps/project.ts";
import { outputOf } from "../../scripts/steps/run.ts";
import { ClosedPipeError } from "../../src/cli/cli-io.ts";
import { runCli } from "../../src/cli/cli.ts";
import { UsageError } from "../../src/cli/errors.ts";
import { findPage } from "../../src/cli/manual/find-page.ts";
import { headingsOf, sectionOf } from "../../src/cli/manual/headings.ts";
import { forTerminal, manualPages, packManual, unpackManual } from "../../src/cli/manual/manual-pages.ts";
import { memoryIo } from "../support/memory-io.ts";
import { clientTools } from "./client-tools.ts";

const pages = await manualPages();

/** Programs of 0.5.0 and 0.6.0 print these, or have them in the documentation of their clients. */
const releasedNames = [
  "docs/guide/adapters.md",
  "docs/guide/adk.md",
  "docs/guide/coding-agent-telemetry.md",
  "docs/guide/coding-agents.md",
  "docs/guide/consumers.md",
  "docs/guide/costs.md",
  "docs/guide/install.md",
  "docs/guide/langgraph.md",
  "docs/guide/langgraph.md#prune",
  "docs/guide/mcp.md",
  "docs/guide/moving.md",
  "docs/guide/opentelemetry.md",
  "docs/guide/pydantic-ai.md",
  "docs/guide/python.md",
  "docs/guide/senders.md",
  "docs/operations/backup.md",
  "docs/operations/postgres.md",
  "docs/operations/running.md",
  "docs/operations/scaling.md",
  "docs/operations/security.md",
  "docs/operations/troubleshooting.md",
  "docs/operations/witnesses.md",
  "docs/reference/adapter-layouts.md",
  "docs/reference/cli.md",
  "docs/reference/erasure.md",
  "docs/reference/evidence-format.md",
  "docs/reference/langgraph.md#answers-without-a-model",
];

describe("help PAGE", () => {
  test.each([
    "docs/guide/erasure.md",
    "docs/guide/erasure.md.",
    "(docs/guide/erasure.md).",
    "`docs/guide/erasure.md`,",
    "docs\\guide\\erasure.md",
    "/opt/ledger/docs/guide/erasure.md",
    "../guide/erasure.md",
    "guide/erasure",
    "Guide/Erasure",
  ])("prints the page for %s", async (name) => {
    expect(await help(name)).toEqual({ code: 0, out: pages.get("guide/erasure") ?? "?", err: "" });
  });

  test("prints the guide for a name that several pages have, and names the others", async () => {
    const { code, out, err } = await help("erasure");
    expect([code, out]).toEqual([0, pages.get("guide/erasure") ?? "?"]);
    expect(err).toBe("printed guide/erasure; the name also fits reference/erasure\n");
  });

  test("finds a page by the path that it had before the manual had folders", async () => {
    expect((await help("docs/postgres.md")).out).toBe(pages.get("operations/postgres") ?? "?");
  });

  test("prints only the section that an anchor names, from the page that has it", async () => {
    const { out, err } = await help("langgraph.md#answers-without-a-model).");
    expect(out).toMatch(/^#+ Answers without a model\n/);
    expect(pages.get("reference/langgraph")).toContain(out);
    expect(err).toBe("");
  });

  test.each(["docs", "docs/", "manual", "docs/README.md"])("prints the index for %s", async (name) => {
    expect((await help(name)).out).toStartWith("# The manual\n");
  });

  test("gives way to a command of the same name", async () => {
    expect((await help("search")).out).toStartWith("Usage: converge-ledger search");
    expect((await help("search.md")).out).toStartWith("# Search\n");
  });

  test.each([
    ["erasur", /did you mean: .*guide\/erasure/],
    ["docs/operations/erasure.md", /did you mean: .*guide\/erasure/],
    ["apend", /did you mean: append/],
    ["pgpass", /mentioned in: .*operations\/postgres/],
    ["guide/erasure#nothing", /no section #nothing[^]*guide\/erasure#erasure/],
    ["docs/internals/architecture.md", /only in the source code/],
    ["../../package.json", /no command or page/],
    ["", /no command or page/],
  ])("refuses %j with a way on", async (name, hint) => {
    expect(await help(name)).toEqual({ code: 2, out: "", err: expect.stringMatching(hint) });
  });

  test("ends quietly when its reader has gone", async () => {
    const io = memoryIo();
    const stdout = { isTerminal: false, write: () => Promise.reject(new ClosedPipeError("closed")) };
    expect(await runCli(["help", "erasure"], { ...io, stdout }, clientTools)).toBe(0);
    expect(io.written.err()).toBe("");
  });

  test("finds a part of a page for any name, or refuses it", async () => {
    const few = new Map([...pages].filter(([name]) => name.endsWith("/labels")));
    const piece = fc.oneof(
      fc.constantFrom("docs/", "guide/", "labels", ".md", "#", "../", ")."),
      fc.string(),
    );
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 5 }), (pieces) => {
        try {
          const { name, text } = findPage(pieces.join(""), few, []);
          return few.get(name)?.includes(text) === true;
        } catch (error) {
          return error instanceof UsageError;
        }
      }),
    );
  });
});

describe("the pages of help", () => {
  test("are those of a release, and a build carries them unchanged", async () => {
    const leftOut = await contributorsPages();
    const shipped = documents().filter((path) => path.startsWith("docs/") && !leftOut.includes(path));
    expect([...pages.keys()].map((name) => `docs/${name}.md`).toSorted()).toEqual(shipped.toSorted());
    expect(unpackManual(await packManual())).toEqual(pages);
  });

  test("have every page and section that the program, the console and the clients name", async () => {
    const name = /(?<![\w/])docs\/[\w/-]+\.md(?:#[\w-]+)?/g;
    const folders = ["src", "console", "python/src", "proto", "deploy", "bin", "scripts/install"];
    const found = await outputOf(
      ["git", "grep", "--no-index", "--exclude-standard", "-hI", "docs/", "--", ...folders],
      { cwd: projectRoot },
    );
    // Only a comment may name a page for contributors.
    const names = found
      .split("\n")
      .flatMap((line) =>
        (line.match(name) ?? []).filter(
          (each) => !(each.includes("/internals/") && /^\s*(?:\/?\*|\/\/)/.test(line)),
        ),
      );
    expect(names).toContain("docs/operations/team.md#drop-unrelated-spans");
    expect(unprintable(names)).toEqual([]);
  });

  test("have every page and section that released programs name", () => {
    expect(unprintable(releasedNames)).toEqual([]);
  });

  test("have no comments, and no padding in wide tables, except in code", () => {
    const row = `| a${" ".repeat(130)}| ---------- |`;
    const code = `\`\`\`text\n<!-- kept -->\n${row}\n\`\`\`\n`;
    expect(forTerminal(`<!-- not run: x -->\r\n\r\n| a   | b |\n${row}\n${code}`)).toBe(
      `| a   | b |\n| a | --- |\n${code}`,
    );
  });
});

describe("headings", () => {
  const page =
    "# A\n\n## `b.c()`, d-e?\n\n````sh\n```\n# none\n````\n\n### A\n\ntext\n\n## [0.1](x.md) - A\n";

  test("have the anchors of GitHub, also when they repeat", () => {
    expect(headingsOf(page).map(({ anchor }) => anchor)).toEqual(["a", "bc-d-e", "a-1", "01---a"]);
  });

  test("begin a section that has its subsections and code", () => {
    expect(sectionOf(page, "bc-d-e")).toMatch(/^## `b[^]*# none[^]*### A\n\ntext\n$/);
    expect(sectionOf(page, "none")).toBeUndefined();
  });
});

function unprintable(names: readonly string[]): string[] {
  return [...new Set(names)].filter((name) => {
    try {
      return !name.startsWith(`docs/${findPage(name, pages, []).name}.md`);
    } catch {
      return true;
    }
  });
}

async function help(name: string): Promise<{ code: number; out: string; err: string }> {
  const io = memoryIo();
  const code = await runCli(["help", name], io, clientTools);
  return { code, out: io.written.out(), err: io.written.err() };
}
