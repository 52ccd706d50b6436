import { joinBytes } from "./split-value.js";
export const envelopeHeaderBytes = 5;
export class EnvelopeReader {
    last;
    #rest = [];
    #missingBytes = 0;
    read(chunk) {
        this.#rest.push(chunk);
        if ((this.#missingBytes -= chunk.length) > 0)
            return [];
        const bytes = this.#rest.length === 1 ? chunk : joinBytes(this.#rest);
        const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
        const messages = [];
        let at = 0;
        while (at + envelopeHeaderBytes <= bytes.length) {
            const end = at + envelopeHeaderBytes + view.getUint32(at + 1);
            if ((this.#missingBytes = end - bytes.length) > 0)
                break;
            if (bytes[at] === 0)
                messages.push(bytes.subarray(at + envelopeHeaderBytes, end));
            else
                this.last = bytes.subarray(at + envelopeHeaderBytes, end);
            at = end;
        }
        this.#rest = at === bytes.length ? [] : [bytes.subarray(at)];
        return messages;
    }
}
export function envelope(message) {
    const bytes = joinBytes([new Uint8Array(envelopeHeaderBytes), message]);
    new DataView(bytes.buffer).setUint32(1, message.length);
    return bytes;
}
