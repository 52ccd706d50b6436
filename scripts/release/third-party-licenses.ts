import { type ArchiveMember, textMember } from "../steps/archive-member.ts";
import type { BunRuntime } from "./bun-components.ts";
import { type Component, titleOf } from "./component.ts";
import type { Contents } from "./contents.ts";

const rule = "=".repeat(80);

/** Returns the file THIRD-PARTY-LICENSES: a list of the components, and then each distinct licence text once. */
export function thirdPartyLicenses({ packages, runtime }: Contents): ArchiveMember {
  const components = [...packages, ...(runtime === undefined ? [] : [runtime.bun, ...runtime.libraries])];
  const titlesByText = new Map<string, string[]>();
  for (const component of components)
    for (const text of component.texts.map((each) => each.replace(/^\s*\n/, "").trimEnd()))
      titlesByText.set(text, [...(titlesByText.get(text) ?? []), titleOf(component)]);
  const sections = [
    "Converge Ledger is under the MIT licence: see LICENSE. It contains code of these npm packages:",
    listOf(packages),
    ...(runtime === undefined ? [] : runtimeSections(runtime)),
    ...[...titlesByText].map(([text, titles]) => `${rule}\n${titles.join("\n")}\n${rule}\n\n${text}`),
  ];
  return textMember("THIRD-PARTY-LICENSES", `${sections.join("\n\n")}\n`);
}

function listOf(components: readonly Component[]): string {
  return components.map((component) => `  ${titleOf(component).padEnd(44)} ${component.license}`).join("\n");
}

function runtimeSections({ bun, libraries }: BunRuntime): string[] {
  return [
    `The executable also contains the runtime ${titleOf(bun)} (${bun.license}), which includes:`,
    listOf(libraries),
    `Bun's own licence statement is below, and also lists its polyfills. Bun's type checker, linter
and formatter contain ports of further projects under the MIT, ISC, BSD and Apache licences;
LICENSE.md in Bun's source lists them. This software is based in part on the work of the
Independent JPEG Group.`,
    `RELINKING

JavaScriptCore and tinycc are under the LGPL and are linked statically. You may change them and
run Converge Ledger with the result:

  1. Get Bun's source: https://github.com/oven-sh/bun, commit ${Bun.revision}.
     It pins the sources of its libraries. JavaScriptCore is in https://github.com/oven-sh/WebKit.
  2. Make your changes and build Bun, as its statement below describes.
  3. In the source of Converge Ledger, run "/path/to/your/bun scripts/build.ts". The new
     dist/converge-ledger contains your Bun. Or run the npm package of this version on it:
     "/path/to/your/bun node_modules/converge-ledger/bin/server/main.ts serve".`,
  ];
}
