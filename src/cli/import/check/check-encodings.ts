/**
 * Decodes all inputs before the first write, because a byte at the end of one can show that its encoding is another.
 *
 * @module
 */

import { EncodingError } from "../../../system/decode-text.ts";
import { TranscriptFile } from "../../hook/transcript-file.ts";
import { countedBytes, type InputRun } from "../import-source.ts";
import { unpackedPath } from "../read/gzip-file.ts";
import { openText } from "../read/read-records.ts";
import { encodingRefusal, type Source } from "../source.ts";
import { isTranscript } from "../transcript-source.ts";

/** Throws if an input is not in its encoding. JSON Lines from a pipe may never end, and are decoded as they arrive. */
export async function checkEncodings(run: InputRun, sources: readonly Source[]): Promise<void> {
  for (const source of sources)
    try {
      await ((await isTranscript(run, source)) ? checkTranscript(source) : checkText(run, source));
    } catch (error) {
      run.session.signal.throwIfAborted();
      // The import itself meets any other fault, and tells of it.
      if (error instanceof EncodingError) throw encodingRefusal(source, error);
    }
}

async function checkText(run: InputRun, source: Source): Promise<void> {
  const { io, signal } = run.session;
  await using bytes = countedBytes(run, source);
  const { layout, text } = await openText(bytes, unpackedPath(source), run.options);
  const isFile = source.path === "-" ? io.stdin.isFile : source.realPath !== "";
  if (isFile || layout !== "values") for await (const _ of text) signal.throwIfAborted();
}

async function checkTranscript({ realPath }: Source): Promise<void> {
  using file = await TranscriptFile.open(realPath);
  const line = await file.firstRecordNotUtf8();
  if (line !== undefined) throw new EncodingError(line, "is not UTF-8");
}
