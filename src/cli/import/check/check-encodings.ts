/**
 * Decodes all inputs before the first write, because a byte at the end of one can show that its encoding is another.
 *
 * @module
 */

import { textEncodingOf, withoutByteOrderMark } from "../../../core/text-file.ts";
import { decodeText, EncodingError } from "../../../system/decode-text.ts";
import { TranscriptFile } from "../../hook/transcript-file.ts";
import { countedBytes, type InputRun } from "../import-source.ts";
import { unpackedPath } from "../read/gzip-file.ts";
import { peek } from "../read/peek.ts";
import { openText } from "../read/read-records.ts";
import { encodingRefusal, type Source } from "../source.ts";
import { isTranscript } from "../transcript-source.ts";

/** Throws if an input is not in its encoding. JSON Lines from a pipe may never end, and are decoded as they arrive. */
export async function checkEncodings(run: InputRun, sources: readonly Source[]): Promise<void> {
  for (const source of sources) {
    let other: string | undefined;
    try {
      other = await contradictingEncoding(run, source, sources.length === 1);
      if (other === undefined)
        await ((await isTranscript(run, source)) ? checkTranscript(source) : checkText(run, source));
    } catch (error) {
      run.session.signal.throwIfAborted();
      // The import itself meets any other fault, and tells of it.
      if (error instanceof EncodingError) throw encodingRefusal(source, error);
    }
    if (other !== undefined)
      throw new Error(
        `${source.label}: the text is ${other.toUpperCase()}, which --encoding ${run.options.encoding} would garble; import it without --encoding`,
      );
  }
}

/**
 * Returns the encoding of a file that reads well without `--encoding`, and otherwise with it. Other encodings can be valid UTF-8
 * by chance, so for a single file only a byte-order mark counts.
 */
async function contradictingEncoding(
  run: InputRun,
  source: Source,
  isAlone: boolean,
): Promise<string | undefined> {
  const { encoding } = run.options;
  if (encoding === undefined || source.realPath === "") return undefined;
  await using bytes = countedBytes(run, source);
  const { head, all } = await peek(bytes, () => true);
  const [start = new Uint8Array(0)] = head;
  const own = textEncodingOf(start);
  const isMarked = own !== "utf-8" || withoutByteOrderMark(start).length < start.length;
  if (own === new TextDecoder(encoding as Bun.Encoding).encoding || (isAlone && !isMarked)) return undefined;
  let differs = own !== "utf-8";
  try {
    for await (const text of decodeText(all)) {
      run.session.signal.throwIfAborted();
      differs ||= /\P{ASCII}/u.test(text);
    }
  } catch (error) {
    if (error instanceof EncodingError) return undefined;
    throw error;
  }
  return differs ? own : undefined;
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
