import { describe, expect, test } from "bun:test";
import { librariesOf } from "../../scripts/release/bun-components.ts";
import { packagesOf } from "../../scripts/release/bundled-packages.ts";
import type { Component } from "../../scripts/release/component.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

/** Returns the packages of a bundle whose inputs are one of our files and index.js of an installed package. */
async function packagesWith(manifest: object, files: Readonly<Record<string, string>>): Promise<Component[]> {
  using directory = temporaryDirectory();
  const folder = `${directory.path}/node_modules/outer/node_modules/@scope/inner`;
  const all = {
    "package.json": JSON.stringify({ name: "@scope/inner", version: "1.2.3", ...manifest }),
    "index.js": "",
    ...files,
  };
  for (const [name, text] of Object.entries(all)) await Bun.write(`${folder}/${name}`, text);
  return packagesOf([`${directory.path}/src/main.ts`, `${folder}/index.js`]);
}

describe("packagesOf()", () => {
  test("reads the licence and the notice of the innermost package", async () => {
    expect(await packagesWith({ license: "ISC" }, { "LICENCE.md": "terms", NOTICE: "credits" })).toEqual([
      {
        name: "@scope/inner",
        version: "1.2.3",
        license: "ISC",
        texts: ["terms", "credits"],
        purl: "pkg:npm/%40scope/inner@1.2.3",
      },
    ]);
  });

  test.each([
    ["no licence file", { license: "MIT" }, { NOTICE: "credits" }],
    ["an empty licence file", { license: "MIT" }, { LICENSE: "\n" }],
    ["no declared licence", {}, { LICENSE: "terms" }],
  ])("refuses a package with %s", async (_, manifest, files) => {
    await expect(packagesWith(manifest, files)).rejects.toThrow("@scope/inner 1.2.3 is bundled, but");
  });

  test("refuses our copy of a text once the package declares another licence", async () => {
    const changed = packagesWith({ name: "@connectrpc/connect", license: "BUSL-1.1" }, {});
    await expect(changed).rejects.toThrow("declares the licence BUSL-1.1");
  });

  test("finds a package inside another's bundle, and refuses one without a text", async () => {
    const embedding = (id: string): Promise<Component[]> =>
      packagesWith(
        { license: "MIT" },
        { LICENSE: "terms", "index.js": `//#region ../node_modules/.pnpm/${id}/node_modules/x/a.js\n` },
      );
    expect((await embedding("ajv-formats@3.0.1_ajv@8.18.0"))[1]).toMatchObject({
      name: "ajv-formats",
      version: "3.0.1",
      texts: [expect.stringContaining("Copyright")],
    });
    await expect(embedding("@other+thing@2.0.0")).rejects.toThrow("@other/thing 2.0.0 is bundled, but");
  });
});

describe("librariesOf()", () => {
  const statementWith = (row: string): string =>
    `## Linked libraries\n\n| Library | License |\n| --- | --- |\n| [\`zstd\`](x) | BSD |\n${row}\n\n## Polyfills\n`;

  test("has JavaScriptCore and the libraries of the table", () => {
    const names = librariesOf(statementWith("| A fork of [`uWebsockets`](x) | Apache |")).map(
      ({ name }) => name,
    );
    expect(names).toContainValues(["JavaScriptCore", "zstd", "uWebsockets"]);
    expect(names).not.toContain("brotli");
  });

  test("refuses a library without a text, and a statement without the table", () => {
    expect(() => librariesOf(statementWith("| [`libnew`](x) | MIT |"))).toThrow("Bun links libnew");
    expect(() => librariesOf("Bun is MIT-licensed.")).toThrow("no table of linked libraries");
  });
});
