import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { compile, type Target } from "../build.ts";
import { type ArchiveMember, inFolder } from "../steps/archive-member.ts";
import { programName } from "../steps/executable.ts";
import { platformPackageFiles, platformPackageName } from "../steps/platform-package.ts";
import { writeServerWheel } from "../steps/server-wheel.ts";
import type { Stamp } from "../steps/stamp.ts";
import { zipArchive } from "../steps/zip.ts";
import { executableContents } from "./contents.ts";
import { writeNpmTarball } from "./npm-package.ts";
import { tarGzipArchive } from "./tar.ts";
import { thirdPartyLicenses } from "./third-party-licenses.ts";

export interface Release {
  readonly stamp: Stamp;
  /** The time of the commit. */
  readonly modified: Date;
  readonly manual: readonly ArchiveMember[];
  readonly folder: string;
}

/** Compiles the executable of a target, and writes its archive, its npm package and its wheel. */
export async function writePlatformFiles(release: Release, target: Target): Promise<void> {
  const { stamp, modified, manual, folder } = release;
  const scratch = await mkdtemp(`${tmpdir()}/converge-ledger-release-`);
  try {
    const file = `${scratch}/${programName(target)}`;
    await compile({ outfile: file, stamp, target });
    await writeArchive(release, target, file);
    const files = await platformPackageFiles(stamp, { target, file });
    await writeNpmTarball({ name: platformPackageName(target), files, modified, folder });
    await writeServerWheel({ version: stamp.version, target, file, manual, folder });
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

async function writeArchive(release: Release, target: Target, file: string): Promise<void> {
  const { stamp, modified, manual, folder } = release;
  const name = `converge-ledger-${stamp.version}-${target}`;
  const members = inFolder(name, [
    { path: programName(target), bytes: await Bun.file(file).bytes(), mode: 0o755 },
    thirdPartyLicenses(await executableContents()),
    ...manual,
  ]);
  if (target.startsWith("windows")) await Bun.write(`${folder}/${name}.zip`, zipArchive(members));
  else await Bun.write(`${folder}/${name}.tar.gz`, tarGzipArchive(members, modified));
}
