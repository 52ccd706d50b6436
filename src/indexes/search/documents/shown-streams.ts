/** A hit among the entries of the AI SDK. */
interface Showing {
  readonly sequence: number;
  /** Undefined for a whole message. */
  readonly stream: number | undefined;
  /** Of a whole message that names its stream. */
  readonly endedStream: number | undefined;
  readonly texts: readonly string[];
}

const comparedTextsMax = 8;
/** Characters that are searched for one hit. Past them, an answer may be shown twice. */
const comparedLengthMax = 4 * 1024 * 1024;
/** The time of `indexOf` can grow with the product of both lengths, so only the beginning of a piece is looked for. */
const soughtLengthMax = 32;
const occurrencesMax = 8;

/** An answer of the AI SDK is stored as many batches of chunks, and again as a whole by the chat store, or if a later stream continues it. */
export class ShownStreams {
  readonly #showings = new Map<string, Showing[]>();

  /** Returns false if a hit has shown the answer. `texts` are the entry's passages that match. */
  take(
    contextId: string,
    sequence: number,
    stream: number | undefined,
    texts: readonly string[],
    { endedStream }: { readonly endedStream?: number } = {},
  ): boolean {
    const run = stream ?? endedStream;
    const showings = this.#showings.getOrInsert(contextId, []);
    if (
      texts.length === 0 ||
      (run !== undefined && showings.some((shown) => (shown.stream ?? shown.endedStream) === run))
    )
      return false;
    const hit = { sequence, stream, endedStream, texts: texts.slice(0, comparedTextsMax) };
    let room = comparedLengthMax;
    const contains: Contains = (text, piece) => (room -= text.length) >= 0 && hasPiece(text, piece);
    const isRepeat = showings.some(
      (shown) => isChunkOf(shown, hit, contains) || isChunkOf(hit, shown, contains),
    );
    showings.push(hit);
    return !isRepeat;
  }
}

type Contains = (text: string, piece: string) => boolean;

function isChunkOf(chunk: Showing, message: Showing, contains: Contains): boolean {
  // A message that names its stream repeats no other.
  if (message.endedStream !== undefined) return false;
  if (chunk.stream === undefined || message.stream !== undefined || chunk.sequence > message.sequence)
    return false;
  return chunk.texts.some((piece) => message.texts.some((text) => contains(text, piece)));
}

function hasPiece(text: string, piece: string): boolean {
  const beginning = piece.slice(0, soughtLengthMax);
  let at = text.indexOf(beginning);
  for (let count = 0; at >= 0 && count < occurrencesMax; count += 1) {
    if (text.startsWith(piece, at)) return true;
    at = text.indexOf(beginning, at + 1);
  }
  return false;
}
