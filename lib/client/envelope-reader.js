import { joinBytes } from "./split-value.js";
export const envelopeHeaderBytes = 5;
export class EnvelopeReader {
    #rest = new Uint8Array(0);
    read(chunk) {
        const bytes = this.#rest.length === 0 ? chunk : joinBytes([this.#rest, chunk]);
        const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
        const messages = [];
        let at = 0;
        while (at + envelopeHeaderBytes <= bytes.length) {
            const end = at + envelopeHeaderBytes + view.getUint32(at + 1);
            if (end > bytes.length)
                break;
            if (bytes[at] === 0)
                messages.push(bytes.subarray(at + envelopeHeaderBytes, end));
            at = end;
        }
        this.#rest = bytes.subarray(at);
        return messages;
    }
}
