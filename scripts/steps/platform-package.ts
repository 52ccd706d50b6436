import { mkdir, rm, writeFile } from "node:fs/promises";
import { executableContents } from "../release/contents.ts";
import { repositoryField } from "../release/repository.ts";
import { thirdPartyLicenses } from "../release/third-party-licenses.ts";
import { type ArchiveMember, jsonMember, textMember } from "./archive-member.ts";
import { programName } from "./executable.ts";
import { manifest } from "./manifest.ts";
import { projectRoot } from "./project.ts";
import type { Stamp } from "./stamp.ts";

export interface PlatformExecutable {
  /** Such as linux-x64-musl. */
  readonly target: string;
  /** The executable for it. */
  readonly file: string;
}

/** Returns a name such as `@converge-ledger/win32-x64`. */
export function platformPackageName(target: string): string {
  return `@converge-ledger/${target.replace("windows", "win32")}`;
}

/** Returns the files of the npm package of one platform's executable, which bin/converge-ledger.js starts where it is installed beside. */
export async function platformPackageFiles(
  { version }: Pick<Stamp, "version">,
  { target, file }: PlatformExecutable,
): Promise<ArchiveMember[]> {
  const [os = "", cpu = "", libc = "glibc"] = target.replace("windows", "win32").split("-");
  return [
    jsonMember("package.json", {
      name: platformPackageName(target),
      version,
      description: `The executable of converge-ledger for ${target}.`,
      license: "MIT",
      ...repositoryField(manifest),
      ...{ os: [os], cpu: [cpu] },
      ...(os === "linux" ? { libc: [libc] } : {}),
      files: ["bin", "THIRD-PARTY-LICENSES"],
      publishConfig: { access: "public" },
    }),
    textMember("LICENSE", await Bun.file(`${projectRoot}/LICENSE`).text()),
    thirdPartyLicenses(await executableContents()),
    { path: `bin/${programName(target)}`, bytes: await Bun.file(file).bytes(), mode: 0o755 },
  ];
}

/** Writes that package in the place of `folder`. */
export async function writePlatformPackage(
  stamp: Pick<Stamp, "version">,
  { folder, ...executable }: PlatformExecutable & { readonly folder: string },
): Promise<void> {
  const files = await platformPackageFiles(stamp, executable);
  await rm(folder, { recursive: true, force: true });
  await mkdir(`${folder}/bin`, { recursive: true });
  for (const { path, bytes, mode } of files) await writeFile(`${folder}/${path}`, bytes, { mode });
}
