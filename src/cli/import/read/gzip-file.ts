/** The contents of a file that gzip has compressed. */

import { createReadStream } from "node:fs";
import { parse } from "node:path";
import { pipeline } from "node:stream";
import { createGunzip, type Gunzip } from "node:zlib";
import { asError } from "../../../core/errors.ts";
import { InputError } from "../../errors.ts";
import type { Source } from "../source.ts";
import { expansionMax } from "./zip-export.ts";

const chunkBytes = 256 * 1024;
/** How far the beginning of a file may exceed {@link expansionMax}. So a large bomb is refused long before its end. */
const headStartBytes = 64 * 1024 * 1024;

/** Returns the path whose extension tells the format of a source. */
export function unpackedPath({ path, unzip }: Source): string {
  return unzip === undefined ? path : withoutGzipEnding(path);
}

function withoutGzipEnding(path: string): string {
  return path.replace(/\.gz$/i, "");
}

/** Returns the source itself unless it is a gzip file. The checksum is checked first, because nothing can be taken back. */
export async function gunzipped(packed: Source, signal: AbortSignal): Promise<Source> {
  const { path, realPath, bytes: packedBytes = 0 } = packed;
  const [first, second] = await Bun.file(realPath).slice(0, 2).bytes();
  if (first !== 0x1f || second !== 0x8b) return packed;
  let bytes = 0;
  try {
    const contents = contentsOf(realPath);
    for await (const chunk of contents as AsyncIterable<Uint8Array>) {
      signal.throwIfAborted();
      bytes += chunk.length;
      if (bytes > Math.min(packedBytes * expansionMax, contents.bytesWritten * expansionMax + headStartBytes))
        throw new Error(`it expands to over ${expansionMax} times its size`);
    }
  } catch (error) {
    signal.throwIfAborted();
    const remedy = "unpack it with gunzip, or download it again if it is damaged";
    throw new InputError(path, `the gzip file is refused (${asError(error).message}); ${remedy}`);
  }
  // So the file is the same input before and after it is unpacked.
  const name = packed.name === realPath ? withoutGzipEnding(realPath) : packed.name;
  return { ...packed, name, stem: parse(name).name || undefined, bytes, unzip: () => contentsOf(realPath) };
}

function contentsOf(path: string): Gunzip {
  // A failure destroys the last stream, whose reader reports it.
  return pipeline(createReadStream(path), createGunzip({ chunkSize: chunkBytes }), () => {});
}
