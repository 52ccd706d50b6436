/**
 * What a witness signs: that at some time a checkpoint was the newest of a log that had only grown.
 * [C2SP tlog-cosignature](https://c2sp.org/tlog-cosignature)
 *
 * @module
 */
import { encodeUtf8 } from "../../core/utf8.js";
export const timeBytes = 8;
export function cosignedMessage(checkpointText, seconds) {
    return encodeUtf8(`cosignature/v1\ntime ${seconds}\n${checkpointText}`);
}
/** Returns the signatures of a note that name the keys of these witnesses. They count once they are verified. */
export function cosignaturesOf({ text, signatures }, witnesses) {
    return signatures.flatMap((line) => {
        const witness = witnesses.find(({ key }) => key.name === line.name && key.keyId === line.keyId);
        if (witness === undefined)
            return [];
        const seconds = line.signature
            .subarray(0, timeBytes)
            .reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
        const { key } = witness;
        const signed = { message: cosignedMessage(text, seconds), signature: line.signature.subarray(timeBytes) };
        return [{ witness, seconds, line, key, publicKey: key.publicKey, ...signed }];
    });
}
