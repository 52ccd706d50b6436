/**
 * The transcripts that are not plain JSON Lines: Codex's compressed rollouts, and the older chats of Gemini CLI.
 *
 * @module
 */

import { appendFileSync, closeSync, createReadStream, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { constants, createZstdDecompress } from "node:zlib";
import { Fields } from "../../readers/formats/record-fields.ts";
import { itemsOf } from "../../core/json-scan.ts";
import { limits } from "../../core/limits.ts";
import { readJsonRecords } from "../import/read/json-records.ts";

const unpackedBytesMax = 8 * 1024 ** 3;

/** Returns the descriptor of a temporary file with the lines. It has no name, so not even a crash leaves a copy. */
export async function unpack(path: string): Promise<number> {
  const temporary = join(tmpdir(), `converge-ledger-${crypto.randomUUID()}`);
  const descriptor = openSync(temporary, "wx+", 0o600);
  try {
    rmSync(temporary);
    let bytes = 0;
    for await (const chunk of path.endsWith(".zst") ? decompressed(path) : chatLines(path)) {
      bytes += chunk.length;
      if (bytes > unpackedBytesMax) throw new Error(`it unpacks to more than ${unpackedBytesMax} bytes`);
      appendFileSync(descriptor, chunk);
    }
    return descriptor;
  } catch (error) {
    closeSync(descriptor);
    throw error;
  }
}

function decompressed(path: string): AsyncIterable<Buffer> {
  // With this flush, a file that is cut off gives what it has.
  const decoder = createZstdDecompress({ chunkSize: 256 * 1024, finishFlush: constants.ZSTD_e_flush });
  // The reader of the last stream gets the errors of both.
  return pipeline(createReadStream(path), decoder, () => {});
}

/** Yields the lines that a newer Gemini CLI would have written. The first stays the same while the chat grows. */
async function* chatLines(path: string): AsyncGenerator<string, void> {
  for await (const { json } of readJsonRecords(createReadStream(path, "utf8"), false)) {
    const chat = new Fields(json);
    // Any transcript may have been saved under such a name.
    if (!chat.members.has("projectHash") || !chat.members.has("messages")) {
      yield `${json}\n`;
      continue;
    }
    const changing = ["summary", "memoryScratchpad"].filter((name) => chat.members.has(name));
    yield `${chat.without("messages", "lastUpdated", ...changing)}\n`;
    for (const message of itemsOf(chat.members.get("messages") ?? "[]", limits.jsonDepthMax))
      yield `${message}\n`;
    for (const name of changing) yield `{"$set":{"${name}":${chat.members.get(name)}}}\n`;
  }
}
