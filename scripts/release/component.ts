import { readFileSync } from "node:fs";
import { projectRoot } from "../steps/project.ts";

/** Third-party software inside a file of the release. */
export interface Component {
  readonly name: string;
  readonly version?: string;
  /** An SPDX expression. */
  readonly license: string;
  /** Licence texts and notices, verbatim. */
  readonly texts: readonly string[];
  /** Set for packages of a registry. */
  readonly purl?: string;
}

/** Has the licence texts of components whose packages bring none. */
export const noticesFolder = "scripts/release/notices";

export function readNotice(name: string): string {
  return readFileSync(`${projectRoot}/${noticesFolder}/${name}.txt`, "utf8");
}

export function npmPurl(name: string, version: string): string {
  return `pkg:npm/${name.replace("@", "%40")}@${version}`;
}

/** Returns the name, followed by the version if it is known. */
export function titleOf({ name, version }: Component): string {
  return version === undefined ? name : `${name} ${version}`;
}
