import { encodeUtf8 } from "../utf8.js";
export const timeBytes = 8;
export function cosignedMessage(checkpointText, seconds) {
    return encodeUtf8(`cosignature/v1\ntime ${seconds}\n${checkpointText}`);
}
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
