/** A hit among the entries of the AI SDK. */
interface Showing {
  readonly sequence: number;
  /** Undefined for a whole message. */
  readonly stream: number | undefined;
  readonly texts: readonly string[];
}

const comparedTextsMax = 8;

/** An answer of the AI SDK is stored as many batches of chunks, and again as a whole if a later stream continues it. */
export class ShownStreams {
  readonly #showings = new Map<string, Showing[]>();

  /** Returns false if a hit has shown the answer. `texts` are the entry's passages that match. */
  take(contextId: string, sequence: number, stream: number | undefined, texts: readonly string[]): boolean {
    const showings = this.#showings.get(contextId) ?? [];
    this.#showings.set(contextId, showings);
    if (texts.length === 0 || (stream !== undefined && showings.some((shown) => shown.stream === stream)))
      return false;
    const hit = { sequence, stream, texts: texts.slice(0, comparedTextsMax) };
    const isRepeat = showings.some((shown) => isChunkOf(shown, hit) || isChunkOf(hit, shown));
    showings.push(hit);
    return !isRepeat;
  }
}

function isChunkOf(chunk: Showing, message: Showing): boolean {
  if (chunk.stream === undefined || message.stream !== undefined || chunk.sequence > message.sequence)
    return false;
  return chunk.texts.some((piece) => message.texts.some((text) => text.includes(piece)));
}
