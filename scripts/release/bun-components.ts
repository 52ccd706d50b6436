/**
 * Bun and the libraries in it. The package bun-types has Bun's own licence statement for the pinned version, and the list of
 * libraries comes from there.
 *
 * @module
 */

import { readFileSync } from "node:fs";
import { manifest } from "../steps/manifest.ts";
import { projectRoot } from "../steps/project.ts";
import { type Component, noticesFolder, npmPurl, readNotice } from "./component.ts";
import { ReleaseRefusal } from "./refusal.ts";

type Licenses = Readonly<Record<string, readonly [license: string, ...notices: string[]]>>;

/** By the names in the statement's table. Of a choice of licences, this has the one that we use. */
const linkedLibraries: Licenses = {
  boringssl: ["Apache-2.0", "Apache-2.0"],
  brotli: ["MIT", "brotli"],
  libarchive: ["BSD-2-Clause", "libarchive"],
  llhttp: ["MIT", "llhttp"],
  "lol-html": ["BSD-3-Clause", "lol-html"],
  "ls-hpack": ["MIT", "ls-hpack"],
  "ls-qpack": ["MIT AND BSD-2-Clause", "ls-qpack"],
  lsquic: ["MIT AND BSD-3-Clause", "lsquic", "proto-quic"],
  mimalloc: ["MIT", "mimalloc"],
  picohttpparser: ["MIT", "picohttpparser"],
  rcedit: ["MIT", "rcedit"],
  zstd: ["BSD-3-Clause", "zstd"],
  simdutf: ["Apache-2.0", "Apache-2.0"],
  tinycc: ["LGPL-2.1-only", "LGPL-2.1"],
  uSockets: ["Apache-2.0", "Apache-2.0"],
  "zlib-ng": ["Zlib", "zlib-ng"],
  "c-ares": ["MIT", "c-ares"],
  libicu: ["Unicode-3.0", "icu"],
  libbase64: ["BSD-2-Clause", "libbase64"],
  libuv: ["MIT", "libuv"],
  libdeflate: ["MIT", "libdeflate"],
  "libjpeg-turbo": ["BSD-3-Clause AND IJG AND Zlib", "libjpeg-turbo"],
  libspng: ["BSD-2-Clause AND libpng-2.0", "libspng"],
  stb_image: ["MIT", "stb"],
  libwebp: ["BSD-3-Clause", "libwebp"],
  highway: ["Apache-2.0", "Apache-2.0"],
  HdrHistogram_c: ["BSD-2-Clause", "hdrhistogram"],
  "Node.js": ["MIT", "node"],
  sqlite: ["blessing", "sqlite"],
  uWebsockets: ["Apache-2.0", "Apache-2.0"],
  "Tigerbeetle's IO code": ["Apache-2.0", "Apache-2.0"],
};

/** The statement names these outside its table. */
const otherParts: Licenses = {
  JavaScriptCore: ["LGPL-2.0-or-later", "LGPL-2.0"],
  esbuild: ["MIT", "esbuild"],
  "Lightning CSS": ["MPL-2.0", "MPL-2.0"],
  Servo: ["MPL-2.0", "MPL-2.0"],
};

export interface BunRuntime {
  readonly bun: Component;
  readonly libraries: readonly Component[];
}

/** Describes the Bun that runs this script, which is the one that goes into executables. */
export function bunRuntime(): BunRuntime {
  const pinned = manifest.optionalDependencies["bun"];
  if (Bun.version !== pinned)
    throw new ReleaseRefusal(`this is Bun ${Bun.version}, but package.json pins ${pinned}; use "npm run"`);
  const statement = readFileSync(`${projectRoot}/node_modules/bun-types/docs/project/license.mdx`, "utf8");
  const texts = [statement.replace(/^---[^]*?^---/m, ""), readNotice("MIT")];
  return {
    bun: { name: "Bun", version: pinned, license: "MIT", texts, purl: npmPurl("bun", pinned) },
    libraries: librariesOf(statement),
  };
}

/** Returns the libraries that Bun's licence statement names. Refuses one without a licence text. */
export function librariesOf(statement: string): Component[] {
  const table = /^## Linked libraries$([^]*?)^## /m.exec(statement)?.[1] ?? "";
  const linked = [...table.matchAll(/^\|(?! Library| -)([^|]+)\|/gm)].map(
    ([, cell = ""]) => /\[`?(.+?)`?\]/.exec(cell)?.[1] ?? cell.trim(),
  );
  if (linked.length === 0)
    throw new ReleaseRefusal(
      "Bun's licence statement has no table of linked libraries; adapt scripts/release/bun-components.ts",
    );
  return [...Object.keys(otherParts), ...linked].map((name) => {
    const known = otherParts[name] ?? linkedLibraries[name];
    if (known === undefined)
      throw new ReleaseRefusal(
        `Bun links ${name}, whose licence text is missing; add the text to ${noticesFolder} and name it in scripts/release/bun-components.ts`,
      );
    const [license, ...notices] = known;
    return { name, license, texts: notices.map(readNotice) };
  });
}
