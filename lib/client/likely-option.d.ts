/**
 * Guesses which option a program meant.
 *
 * @module
 */
/** Returns the one of `names` that was probably meant by `given`. */
export declare function likelyOption(given: string, names: readonly string[]): string | undefined;
