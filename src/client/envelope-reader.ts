import { joinBytes } from "./split-value.ts";

/** One byte of flags, four of length. */
export const envelopeHeaderBytes = 5;

/** Cuts the body of a Connect stream into messages. Envelopes with flags, such as the last one, are skipped. */
export class EnvelopeReader {
  #rest: Uint8Array = new Uint8Array(0);

  /** Returns the messages that a chunk completes. */
  read(chunk: Uint8Array): Uint8Array[] {
    const bytes = this.#rest.length === 0 ? chunk : joinBytes([this.#rest, chunk]);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const messages: Uint8Array[] = [];
    let at = 0;
    while (at + envelopeHeaderBytes <= bytes.length) {
      const end = at + envelopeHeaderBytes + view.getUint32(at + 1);
      if (end > bytes.length) break;
      if (bytes[at] === 0) messages.push(bytes.subarray(at + envelopeHeaderBytes, end));
      at = end;
    }
    this.#rest = bytes.subarray(at);
    return messages;
  }
}
