/**
 * The npm packages whose code is in a bundle, found from the bundler's list of inputs.
 *
 * @module
 */

import { readdirSync, readFileSync } from "node:fs";
import { type Component, noticesFolder, npmPurl, readNotice, titleOf } from "./component.ts";
import { ReleaseRefusal } from "./refusal.ts";

/** Packages that are published without a licence file, or only reach us inside another package: the licence and its notices. */
const suppliedLicenses: Readonly<Record<string, readonly [license: string, ...notices: string[]]>> = {
  "@bufbuild/protobuf": ["(Apache-2.0 AND BSD-3-Clause)", "Apache-2.0", "protobuf-varint"],
  "@connectrpc/connect": ["Apache-2.0", "Apache-2.0"],
  "@connectrpc/connect-node": ["Apache-2.0", "Apache-2.0"],
  "@connectrpc/connect-web": ["Apache-2.0", "Apache-2.0"],
  ajv: ["MIT", "ajv"],
  "ajv-formats": ["MIT", "ajv-formats"],
  "content-type": ["MIT", "content-type"],
  "fast-deep-equal": ["MIT", "fast-deep-equal"],
  "fast-uri": ["BSD-3-Clause", "fast-uri"],
  "json-schema-traverse": ["MIT", "json-schema-traverse"],
};

/** The comment with which a package's own bundler marks the code of another package. */
const embeddedMark = /^\/\/(?:#region)? \S*node_modules\/\.pnpm\/(@?[^@/]+)@(\d[^_/]*)/gm;

/** Returns the packages that the files belong to or embed, sorted. Refuses a package without a licence text. */
export function packagesOf(files: readonly string[]): Component[] {
  const folders = new Set<string>();
  const embedded = new Map<string, Component>();
  for (const file of files) {
    const folder = /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file.replaceAll("\\", "/"))?.[0];
    if (folder === undefined) continue;
    folders.add(folder);
    for (const [mark, name = "", version = ""] of readFileSync(file, "utf8").matchAll(embeddedMark))
      if (!embedded.has(mark)) embedded.set(mark, withSuppliedLicense(name.replace("+", "/"), version));
  }
  const packages = [...embedded.values(), ...[...folders].map(installedPackage)];
  const distinct = new Map(packages.map((each) => [titleOf(each), each]));
  return [...distinct.values()].toSorted((a, b) => (titleOf(a) < titleOf(b) ? -1 : 1));
}

function installedPackage(folder: string): Component {
  const { name, version, license } = JSON.parse(readFileSync(`${folder}/package.json`, "utf8")) as {
    name: string;
    version: string;
    license?: string;
  };
  const files = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isFile());
  const read = (pattern: RegExp): string[] =>
    files
      .map((file) => file.name)
      .filter((file) => pattern.test(file))
      .toSorted()
      .map((file) => readFileSync(`${folder}/${file}`, "utf8"))
      .filter((text) => text.trim() !== "");
  const licenses = read(/^(?:(?:un)?licen[cs]e|copying)/i);
  if (licenses.length > 0 && license !== undefined)
    return {
      name,
      version,
      license,
      texts: [...licenses, ...read(/^notice/i)],
      purl: npmPurl(name, version),
    };
  const supplied = withSuppliedLicense(name, version);
  if (license !== undefined && license !== supplied.license)
    throw new ReleaseRefusal(
      `${name} ${version} declares the licence ${license}, but scripts/release/bundled-packages.ts has ${supplied.license}; correct it there`,
    );
  return supplied;
}

function withSuppliedLicense(name: string, version: string): Component {
  const supplied = suppliedLicenses[name];
  if (supplied === undefined)
    throw new ReleaseRefusal(
      `${name} ${version} is bundled, but its licence or licence text is missing; add the text to ${noticesFolder} and name it in scripts/release/bundled-packages.ts`,
    );
  const [license, ...notices] = supplied;
  return { name, version, license, texts: notices.map(readNotice), purl: npmPurl(name, version) };
}
