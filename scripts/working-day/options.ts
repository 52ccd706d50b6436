/**
 * The command line of a working day.
 *
 * @module
 */

import { existsSync, readdirSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";

export const usage =
  "npm run working-day -- [--minutes 30] [--chats 100] [--postgres | --cluster] [--calm] [--memory-mib 512] [--seed N] [--from OLD_EXECUTABLE] [--to EXECUTABLE] [--folder DIR]";

export interface Options {
  readonly minutes: number;
  readonly chats: number;
  readonly onPostgres: boolean;
  readonly onCluster: boolean;
  /** True for a day without failures, of which each version serves about half. */
  readonly isCalm: boolean;
  readonly memoryMib: number;
  readonly seed: number;
  readonly from: string | undefined;
  readonly to: string | undefined;
  readonly folder: string | undefined;
}

/** Throws an error whose message names the wrong option. */
export function parseOptions(args: readonly string[]): Options {
  const { values } = parseArgs({
    args: [...args],
    options: {
      minutes: { type: "string", default: "30" },
      chats: { type: "string", default: "100" },
      postgres: { type: "boolean", default: false },
      cluster: { type: "boolean", default: false },
      calm: { type: "boolean", default: false },
      "memory-mib": { type: "string", default: "512" },
      seed: { type: "string", default: String(Math.floor(Math.random() * 1e6)) },
      from: { type: "string" },
      to: { type: "string" },
      folder: { type: "string" },
    },
  });
  if (values.postgres && values.cluster) throw new Error("--postgres excludes --cluster: give one of them");
  return {
    minutes: wholeNumber("--minutes", values.minutes, { min: 1, max: 120 }),
    chats: wholeNumber("--chats", values.chats, { min: 10, max: 1000 }),
    onPostgres: values.postgres,
    onCluster: values.cluster,
    isCalm: values.calm,
    memoryMib: wholeNumber("--memory-mib", values["memory-mib"], { min: 256, max: 65_536 }),
    seed: wholeNumber("--seed", values.seed, { min: 0, max: 2 ** 32 }),
    from: executable("--from", values.from),
    to: executable("--to", values.to),
    folder: emptyFolder(values.folder),
  };
}

function wholeNumber(flag: string, text: string, { min, max }: { min: number; max: number }): number {
  if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
  throw new Error(`${flag} is ${JSON.stringify(text)}: give a whole number from ${min} to ${max}`);
}

function executable(flag: string, path: string | undefined): string | undefined {
  if (path === undefined) return undefined;
  if (Bun.which(resolve(path)) !== null) return resolve(path);
  throw new Error(`${flag} is ${JSON.stringify(path)}: give the path of an executable of the ledger`);
}

function emptyFolder(path: string | undefined): string | undefined {
  if (path === undefined) return undefined;
  const folder = resolve(path);
  if (!existsSync(folder) || (statSync(folder).isDirectory() && readdirSync(folder).length === 0))
    return folder;
  throw new Error(`--folder is ${JSON.stringify(path)}: give a new or empty directory`);
}
