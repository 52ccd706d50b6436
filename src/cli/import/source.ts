import { realpath, stat } from "node:fs/promises";
import { parse } from "node:path";
import type { EncodingError } from "../../system/decode-text.ts";
import type { CliIo } from "../cli-io.ts";
import { InputError } from "../errors.ts";
import { readInput } from "../input.ts";
import type { Spool } from "./check/spool.ts";

/** A file, or standard input. */
export interface Source {
  /** As the user gave it; "-" for standard input. */
  readonly path: string;
  /** For messages. */
  readonly label: string;
  /** Empty for a pipe. */
  readonly realPath: string;
  /** Tells this source from others in later runs. */
  readonly name: string;
  /** The name without folder and extension; undefined for a pipe without a name. */
  readonly stem: string | undefined;
  /** Undefined for a pipe. */
  readonly bytes: number | undefined;
  /** Gives the bytes of a file within the zip or gzip file at `path`. */
  readonly unzip?: () => AsyncIterable<Uint8Array>;
  /** Has the bytes of a pipe. */
  readonly spool?: Spool;
  /** True for JSON Lines from a pipe that has stayed open. */
  readonly mayNeverEnd?: boolean;
}

/** `givenName` takes the place of the real path as the name. Throws {@link InputError}. */
export async function describeSource(path: string, givenName: string | undefined): Promise<Source> {
  try {
    const stats = path === "-" ? undefined : await stat(path);
    const bytes = stats?.isFile() ? stats.size : undefined;
    const realPath = bytes === undefined ? "" : await realpath(path);
    // Codex compresses its older rollouts.
    const name = givenName ?? realPath.replace(/(?<=\.jsonl)\.zst$/, "");
    const label = path === "-" ? "standard input" : path;
    return { path, label, realPath, name, stem: parse(name).name || undefined, bytes };
  } catch (error) {
    throw new InputError(path, error);
  }
}

/** Returns the bytes of a source from its beginning, unpacked. */
export function bytesOf(io: CliIo, { path, unzip, spool }: Source): AsyncIterable<Uint8Array> {
  return unzip?.() ?? spool?.bytes() ?? readInput(io, path);
}

export function encodingRefusal({ label }: Source, cause: EncodingError): Error {
  const remedy = "name its encoding with --encoding, such as windows-1252, shift_jis, utf-16le or utf-8";
  return new Error(`${label}, line ${cause.line}: the text ${cause.fault}; ${remedy}`, { cause });
}
