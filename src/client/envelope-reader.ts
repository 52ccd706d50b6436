import { joinBytes } from "./split-value.ts";

/** One byte of flags, four of length. */
export const envelopeHeaderBytes = 5;

/** Cuts the body of a Connect stream into messages. Envelopes with flags, such as the last one, are skipped. */
export class EnvelopeReader {
  /** The content of the envelope with flags, which ends a stream. */
  last: Uint8Array | undefined;
  /** The beginning of an envelope. It is joined only when its missing bytes have arrived. */
  #rest: Uint8Array[] = [];
  #missingBytes = 0;

  /** Returns the messages that a chunk completes. */
  read(chunk: Uint8Array): Uint8Array[] {
    this.#rest.push(chunk);
    if ((this.#missingBytes -= chunk.length) > 0) return [];
    const bytes = this.#rest.length === 1 ? chunk : joinBytes(this.#rest);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const messages: Uint8Array[] = [];
    let at = 0;
    while (at + envelopeHeaderBytes <= bytes.length) {
      const end = at + envelopeHeaderBytes + view.getUint32(at + 1);
      if ((this.#missingBytes = end - bytes.length) > 0) break;
      if (bytes[at] === 0) messages.push(bytes.subarray(at + envelopeHeaderBytes, end));
      else this.last = bytes.subarray(at + envelopeHeaderBytes, end);
      at = end;
    }
    this.#rest = at === bytes.length ? [] : [bytes.subarray(at)];
    return messages;
  }
}

export function envelope(message: Uint8Array): Uint8Array {
  const bytes = joinBytes([new Uint8Array(envelopeHeaderBytes), message]);
  new DataView(bytes.buffer).setUint32(1, message.length);
  return bytes;
}
