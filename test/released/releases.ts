/**
 * The recorded releases.
 *
 * @module
 */

import { readdirSync, readFileSync } from "node:fs";
import { dataFolder, unpack } from "../../scripts/record-release/recording.ts";
import { temporaryDirectory, type TemporaryDirectory } from "../store/temporary-directory.ts";
import { casesOfTier } from "../support/release-tier.ts";

/** Oldest first. */
export const versions: readonly string[] = readdirSync(dataFolder, { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map((entry) => entry.name)
  .sort(Bun.semver.order);

/** Raise it with the version of the segments or the tokenizer. Earlier indexes are then built again, and all texts embedded again. */
export const oldestIndexInUse = "0.3.0";

export function versionsSince(first: string): string[] {
  return versions.filter((version) => Bun.semver.order(version, first) >= 0);
}

/** Returns the oldest and the newest of these versions, and in the release tier those in between too. */
export function versionsOfTier(all: readonly string[]): string[] {
  return casesOfTier(all, (_, at) => at === 0 || at === all.length - 1);
}

/** Returns a copy of the server's files of a release. */
export async function filesOf(version: string): Promise<TemporaryDirectory> {
  const directory = temporaryDirectory();
  await unpack(version, directory.path);
  return directory;
}

export function readJson(path: string): unknown {
  return JSON.parse(readFileSync(path, "utf8"));
}
