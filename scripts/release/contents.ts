import { readFileSync } from "node:fs";
import { builtInVersion } from "../../src/readers/prices/list/built-in-version.ts";
import { bundle } from "../steps/bundle.ts";
import { projectRoot } from "../steps/project.ts";
import { readStamp } from "../steps/stamp.ts";
import { type BunRuntime, bunRuntime } from "./bun-components.ts";
import { packagesOf } from "./bundled-packages.ts";
import type { Component } from "./component.ts";

/** The third-party software in a file of the release. */
export interface Contents {
  readonly packages: readonly Component[];
  /** Set for files with an executable. */
  readonly runtime?: BunRuntime;
}

/** The WebAssembly modules among the sources have AssemblyScript's runtime compiled into them. */
const assemblyScript = `${projectRoot}/node_modules/assemblyscript/package.json`;

const priceListFolder = "src/readers/prices/list";

/** Returns the packages in a bundle of the program, given its input files. */
export function bundleContents(inputs: readonly string[]): Contents {
  const hasPriceList = inputs.some((file) =>
    file.replaceAll("\\", "/").endsWith(`${priceListFolder}/built-in.txt`),
  );
  return { packages: [...packagesOf([...inputs, assemblyScript]), ...(hasPriceList ? [priceList()] : [])] };
}

/** The data of the built-in price list. */
function priceList(): Component {
  return {
    name: "genai-prices",
    version: builtInVersion,
    license: "MIT",
    texts: [readFileSync(`${projectRoot}/${priceListFolder}/LICENSE.txt`, "utf8")],
    purl: `pkg:pypi/genai-prices@${builtInVersion}`,
  };
}

let ofExecutable: Promise<Required<Contents>> | undefined;

/** Returns the contents of the executables. Bundles the program once for no particular platform, so the list covers all. */
export function executableContents(): Promise<Required<Contents>> {
  return (ofExecutable ??= findExecutableContents());
}

async function findExecutableContents(): Promise<Required<Contents>> {
  const runtime = bunRuntime();
  const { inputs } = await bundle(await readStamp(), { target: "bun" });
  return { ...bundleContents(inputs), runtime };
}
