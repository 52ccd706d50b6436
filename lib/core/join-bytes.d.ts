/** Returns the pieces behind each other, in a new array. */
export declare function joinBytes(pieces: readonly Uint8Array[]): Uint8Array;
