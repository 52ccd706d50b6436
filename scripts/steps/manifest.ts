import { readFileSync } from "node:fs";
import { projectRoot } from "./project.ts";

/** The fields of package.json that builds read. */
export interface Manifest {
  readonly name: string;
  /** The version of the executable and of every package. */
  readonly version: string;
  readonly description: string;
  readonly license: string;
  readonly repository?: string | { readonly url: string };
  readonly files: readonly string[];
  readonly config: {
    /** True once the project owns its names on npm and PyPI. Until then, no package may make an installer fetch those names. */
    readonly registryNamesClaimed: boolean;
  };
  readonly engines: { readonly node: string };
  readonly dependencies: Readonly<Record<string, string>>;
  readonly optionalDependencies: Readonly<Record<string, string>>;
}

export const manifest = JSON.parse(readFileSync(`${projectRoot}/package.json`, "utf8")) as Manifest;
