export const hashBytes = 32;
export function packHashes(hashes) {
    const packed = new Uint8Array(hashBytes * hashes.length);
    for (let index = 0; index < hashes.length; index += 1)
        packed.set(hashes[index], hashBytes * index);
    return packed;
}
export function copyOfHash(packed, index) {
    return packed.slice(hashBytes * index, hashBytes * (index + 1));
}
export function unpackHashes(packed) {
    const count = packed.length / hashBytes;
    return Array.from({ length: count }, (_, index) => packed.subarray(hashBytes * index, hashBytes * (index + 1)));
}
