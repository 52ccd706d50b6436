import { createReadStream } from "node:fs";
import { readAll } from "../system/tasks/read-all.ts";
import type { CliIo } from "./cli-io.ts";
import { InputError } from "./errors.ts";
import { limits } from "../core/limits.ts";
import { fileText } from "../core/text-file.ts";

const chunkBytes = 256 * 1024;

/** Yields the bytes of a file, or of standard input for "-", unchanged. Throws {@link InputError}. */
export async function* readInput(io: CliIo, path: string): AsyncGenerator<Uint8Array, void> {
  try {
    yield* path === "-" ? io.stdin.bytes() : createReadStream(path, { highWaterMark: chunkBytes });
  } catch (error) {
    throw new InputError(path, error);
  }
}

/** Returns a small file of text, or standard input for "-", without a byte-order mark. Throws {@link InputError}. */
export async function readText(io: CliIo, path: string): Promise<string> {
  const bytes = await readAll(readInput(io, path), limits.evidenceBytesMax);
  if (bytes === undefined) throw new InputError(path, `it has more than ${limits.evidenceBytesMax} bytes`);
  return textIn(path, bytes);
}

/** Throws {@link InputError}. */
export function textIn(path: string, bytes: Uint8Array): string {
  const text = fileText(bytes);
  if (text === undefined) throw new InputError(path, "it is not UTF-8 text; save it as UTF-8");
  return text;
}

/** Returns the keys of a file, which may have comments. What is trimmed off may be a byte-order mark, too. */
export function keyLines(text: string): string[] {
  return text
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "" && !line.startsWith("#"));
}
