import type { Target } from "../build.ts";
import { executableContents } from "../release/contents.ts";
import { thirdPartyLicenses } from "../release/third-party-licenses.ts";
import { type ArchiveMember, inFolder, textMember } from "./archive-member.ts";
import { programName } from "./executable.ts";
import { manifest } from "./manifest.ts";
import { projectRoot } from "./project.ts";
import { zipArchive } from "./zip.ts";

/** The oldest system on which each executable runs, as a wheel names it. */
const platformTags: Readonly<Record<Target, string>> = {
  "linux-x64": "manylinux_2_17_x86_64",
  "linux-arm64": "manylinux_2_17_aarch64",
  "linux-x64-musl": "musllinux_1_2_x86_64",
  "linux-arm64-musl": "musllinux_1_2_aarch64",
  "darwin-x64": "macosx_13_0_x86_64",
  "darwin-arm64": "macosx_13_0_arm64",
  "windows-x64": "win_amd64",
  "windows-arm64": "win_arm64",
};

/**
 * PyPI refuses versions with a "+", so while the name is unclaimed, the client's extra `server` cannot select a stranger's
 * package. python/hatch_build.py follows the same rule.
 */
export function serverWheelVersion(version: string): string {
  return manifest.config.registryNamesClaimed ? version : `${version}+local`;
}

export interface ServerWheel {
  /** The project's version. */
  readonly version: string;
  readonly target: Target;
  /** The path of the executable for the target. */
  readonly file: string;
  /** Installed in share/doc/converge-ledger. */
  readonly manual: readonly ArchiveMember[];
  readonly folder: string;
}

/** Writes the wheel of one platform's executable and returns its path. Installers put the executable itself on the PATH. */
export async function writeServerWheel({
  version,
  target,
  file,
  manual,
  folder,
}: ServerWheel): Promise<string> {
  const release = `converge_ledger_server-${serverWheelVersion(version)}`;
  const info = `${release}.dist-info`;
  const tag = `py3-none-${platformTags[target]}`;
  const members = [
    {
      path: `${release}.data/scripts/${programName(target)}`,
      bytes: await Bun.file(file).bytes(),
      mode: 0o755,
    },
    ...inFolder(`${release}.data/data/share/doc/converge-ledger`, manual),
    textMember(`${info}/licenses/LICENSE`, await Bun.file(`${projectRoot}/LICENSE`).text()),
    ...inFolder(`${info}/licenses`, [thirdPartyLicenses(await executableContents())]),
    textMember(`${info}/METADATA`, metadata(version)),
    textMember(
      `${info}/WHEEL`,
      `Wheel-Version: 1.0\nGenerator: converge-ledger\nRoot-Is-Purelib: false\nTag: ${tag}\n`,
    ),
  ];
  const record = textMember(`${info}/RECORD`, `${members.map(recordLine).join("")}${info}/RECORD,,\n`);
  const path = `${folder}/${release}-${tag}.whl`;
  await Bun.write(path, zipArchive([...members, record]));
  return path;
}

function metadata(version: string): string {
  return `Metadata-Version: 2.4
Name: converge-ledger-server
Version: ${serverWheelVersion(version)}
Summary: The executable of Converge Ledger.
License-Expression: MIT
License-File: LICENSE
License-File: THIRD-PARTY-LICENSES
Description-Content-Type: text/markdown

Puts \`converge-ledger\` on the PATH. Start the server with \`converge-ledger serve\`.
The manual is installed in \`share/doc/converge-ledger\` of the environment.
`;
}

function recordLine({ path, bytes }: ArchiveMember): string {
  return `${path},sha256=${Bun.CryptoHasher.hash("sha256", bytes, "base64url")},${bytes.length}\n`;
}
