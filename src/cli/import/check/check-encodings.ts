/**
 * The faults of an encoding that reading the records of an input would not show.
 *
 * @module
 */

import { textEncodingOf, withoutByteOrderMark } from "../../../core/text-file.ts";
import { decodeText, EncodingError } from "../../../system/decode-text.ts";
import { TranscriptFile } from "../../hook/transcript-file.ts";
import { countedBytes, explainReadFault, type InputRun, tell } from "../import-source.ts";
import { peek } from "../read/peek.ts";
import type { Source } from "../source.ts";
import { isTranscript } from "../transcript-source.ts";

/**
 * Throws if `--encoding` would garble an input. Returns the refusals of the transcripts that are in another encoding than UTF-8.
 * Each has contexts of its own, so the other inputs can do without it.
 */
export async function checkEncodings(
  run: InputRun,
  sources: readonly Source[],
): Promise<Map<Source, unknown>> {
  const refused = new Map<Source, unknown>();
  for (const source of sources)
    try {
      const other = await contradictingEncoding(run, source, sources.length === 1);
      if (other !== undefined)
        throw new Error(
          `the text is ${other.toUpperCase()}, which --encoding ${run.options.encoding} would garble; import it without --encoding`,
        );
      if (await isTranscript(run, source)) await checkTranscript(run, source);
    } catch (error) {
      run.session.signal.throwIfAborted();
      if (!(error instanceof EncodingError)) throw explainReadFault(source, error);
      refused.set(source, explainReadFault(source, error));
    }
  return refused;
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

/** Other lines with characters of UTF-8 show that a line is damaged. It is then stored as the hook stores it. */
async function checkTranscript(run: InputRun, { realPath, label }: Source): Promise<void> {
  using file = await TranscriptFile.open(realPath);
  const line = await file.firstRecordNotUtf8();
  if (line === undefined) return;
  const isDamaged = file.texts().some((text) => !text.includes("\ufffd") && /\P{ASCII}/u.test(text));
  if (!isDamaged) throw new EncodingError(line, "is not UTF-8");
  await tell(run, "bad-line", `${label}, line ${line}: damaged bytes are stored as U+FFFD`);
}
