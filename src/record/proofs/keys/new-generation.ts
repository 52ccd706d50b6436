/**
 * The wish that a ledger which was restored from a copy signs in a new generation: a file in its data directory, until the
 * next start of its server takes it up.
 *
 * @module
 */

import { readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { errorCode, LedgerError, systemErrorText } from "../../../core/errors.ts";
import { parseDecimal } from "../../../core/tlog/checkpoint.ts";
import { firstGeneration } from "../../../core/tlog/origin.ts";
import { replaceFile, syncDirectory } from "../../../system/replace-file.ts";

const file = "new-generation";

/** More than forks add to a generation between two restores. */
export const generationsApart = 1000;

/**
 * Asks for a generation after `current`, and returns its number: the time, so that of two ledgers that are restored from one
 * copy each has its own. Throws LedgerError if the directory cannot be written.
 */
export function askForGeneration(directory: string, current: number, nowNs: bigint): number {
  const generation = Math.max(Number(nowNs / 1_000_000n), current + generationsApart);
  const path = join(directory, file);
  try {
    replaceFile(path, `${generation}\n`);
  } catch (error) {
    throw failed(`${path} cannot be written`, "make its directory writable, and try again", error);
  }
  return generation;
}

/** Returns the generation that was asked for, undefined if none was. Throws LedgerError if it cannot be read. */
export function askedGeneration(directory: string): number | undefined {
  const path = join(directory, file);
  let text: string;
  try {
    text = readFileSync(path, "latin1");
  } catch (error) {
    if (errorCode(error) === "ENOENT") return undefined;
    throw failed(`${path} cannot be read`, "give this user the right to read it", error);
  }
  const generation = parseDecimal(text.trim());
  if (generation !== undefined && generation > firstGeneration) return generation;
  throw failed(
    `${path} is damaged`,
    "run `converge-ledger keygen --restored` again",
    new Error("it has no number"),
  );
}

/** The generation has begun, on disk. Throws LedgerError if that cannot be noted. */
export function generationBegun(directory: string): void {
  const path = join(directory, file);
  try {
    rmSync(path, { force: true });
    syncDirectory(dirname(path));
  } catch (error) {
    throw failed(`${path} cannot be removed`, "make its directory writable", error);
  }
}

function failed(what: string, remedy: string, cause: unknown): LedgerError {
  const facts = { reason: "NEW_GENERATION_FAILED", remedy };
  return new LedgerError("FAILED_PRECONDITION", `${what}: ${systemErrorText(cause)}`, facts, { cause });
}
