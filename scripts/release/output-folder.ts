import { mkdir, readdir, rm } from "node:fs/promises";
import { projectRoot } from "../steps/project.ts";
import { ReleaseRefusal } from "./refusal.ts";

export const defaultFolder = `${projectRoot}/dist/release`;

const version = String.raw`\d+\.\d+\.\d+`;
const platform = "(?:linux|darwin|windows|win32)-(?:x64|arm64)(?:-musl)?";
const packageNames = [
  String.raw`converge-ledger-${version}-${platform}\.(?:tar\.gz|zip)`,
  String.raw`converge-ledger-(?:${platform}-|client-)?${version}\.tgz`,
  String.raw`converge-ledger-${version}\.cdx\.json`,
  String.raw`converge_ledger(?:_server)?-${version}(?:\+local)?-py3-none-\w+\.whl`,
];
const packageName = new RegExp(`^(?:${packageNames.join("|")})$`);
/** Other projects have files of these names too, so they count as a release's only beside one of its packages. */
const commonNames = new Set(["install.sh", "install.ps1", "SHA256SUMS"]);

/** Creates or empties the folder. Except for dist/release, refuses a folder that has anything but the files of a release. */
export async function emptyFolder(folder: string): Promise<void> {
  await mkdir(folder, { recursive: true }).catch((error: Error) => {
    throw new ReleaseRefusal(`cannot create the folder ${folder}: ${error.message}`);
  });
  const entries = await readdir(folder, { withFileTypes: true });
  const hasPackage = entries.some(({ name }) => packageName.test(name));
  const isOfRelease = (name: string): boolean =>
    packageName.test(name) || (hasPackage && commonNames.has(name));
  const foreign = entries.find((entry) => !entry.isFile() || !isOfRelease(entry.name));
  if (foreign !== undefined && folder !== defaultFolder)
    throw new ReleaseRefusal(
      `${folder} would be emptied, but ${JSON.stringify(foreign.name)} is not a file of a release; give --out an empty or new folder`,
    );
  for (const { name } of entries) await rm(`${folder}/${name}`, { recursive: true });
}
