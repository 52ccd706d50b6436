import { posix } from "node:path";
import { targets } from "../build.ts";
import { type ArchiveMember, inFolder, jsonMember } from "../steps/archive-member.ts";
import { bundle } from "../steps/bundle.ts";
import { type Manifest, manifest } from "../steps/manifest.ts";
import { packedBundleOptions } from "../steps/packed-server.ts";
import { platformPackageName } from "../steps/platform-package.ts";
import type { Stamp } from "../steps/stamp.ts";
import { clientDependencies } from "./client-dependencies.ts";
import { bundleContents } from "./contents.ts";
import { repositoryField } from "./repository.ts";
import { npmFiles } from "./shipped-files.ts";
import { tarGzipArchive } from "./tar.ts";
import { thirdPartyLicenses } from "./third-party-licenses.ts";

/** These fields describe a checkout. */
const unpublishedFields = new Set(["scripts", "devDependencies", "config", "files"]);

/** Returns the files of the main package: the client, the launcher, the server and its libraries as a bundle, and the manual. */
export async function mainPackageFiles(stamp: Stamp): Promise<ArchiveMember[]> {
  const { outputs, inputs } = await bundle(stamp, packedBundleOptions);
  const server = await Promise.all(
    outputs.map(async (output) => ({
      path: posix.join("bin/server", output.path.replaceAll("\\", "/")),
      bytes: new Uint8Array(await output.arrayBuffer()),
      mode: 0o644,
    })),
  );
  return [
    jsonMember("package.json", publishedManifest(manifest)),
    thirdPartyLicenses(bundleContents(inputs)),
    ...(await npmFiles()),
    ...server,
  ];
}

/** Returns the main package's package.json. It names the platform packages only once their names are the project's. */
export function publishedManifest(source: Manifest): object {
  const platforms = source.config.registryNamesClaimed ? targets.map(platformPackageName) : [];
  return {
    ...Object.fromEntries(Object.entries(source).filter(([field]) => !unpublishedFields.has(field))),
    ...repositoryField(source),
    dependencies: clientDependencies(source),
    optionalDependencies: {
      ...Object.fromEntries(platforms.map((name) => [name, source.version])),
      ...source.optionalDependencies,
    },
  };
}

export interface NpmTarball {
  /** The package's name, with its scope. */
  readonly name: string;
  readonly files: readonly ArchiveMember[];
  readonly modified: Date;
  readonly folder: string;
}

/** Writes a package under the file name that `npm pack` would give it, and returns its path. */
export async function writeNpmTarball({ name, files, modified, folder }: NpmTarball): Promise<string> {
  const path = `${folder}/${name.replace("@", "").replace("/", "-")}-${manifest.version}.tgz`;
  await Bun.write(path, tarGzipArchive(inFolder("package", files), modified));
  return path;
}
