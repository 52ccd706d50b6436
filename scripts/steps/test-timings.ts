/**
 * The recorded duration of each test file. The tiers, the shards and the order of a run follow from it.
 *
 * @module
 */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { projectRoot } from "./project.ts";

export const timingsFile = "test/timings.json";

/** About the mean of all files. */
const unrecordedMs = 8000;

/** Measured in a full run on 2 cores, beside three other files. */
export const recordedMs: ReadonlyMap<string, number> = readTimings(`${projectRoot}/${timingsFile}`);

export function expectedMs(file: string): number {
  return recordedMs.get(file) ?? unrecordedMs;
}

/** Reads a file in the format of `bun test --timings`, if it exists. */
export function readTimings(path: string): Map<string, number> {
  if (!existsSync(path)) return new Map();
  const { files } = JSON.parse(readFileSync(path, "utf8")) as { files: Record<string, number> };
  return new Map(Object.entries(files));
}

/** Replaces the durations of these files of a checkout, and drops those of files that are gone. */
export function recordTimings(
  root: string,
  measured: readonly { readonly file: string; readonly ms: number }[],
): void {
  const path = `${root}/${timingsFile}`;
  const timings = readTimings(path);
  for (const { file, ms } of measured) timings.set(file, ms);
  const kept = [...timings].filter(([file]) => existsSync(`${root}/${file}`));
  const files = Object.fromEntries(kept.toSorted(([, a], [, b]) => b - a));
  writeFileSync(path, `${JSON.stringify({ version: 1, files }, undefined, 2)}\n`);
}
