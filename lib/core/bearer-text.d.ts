/**
 * Returns a token as it is sent, without blanks around it or "Bearer" before it; empty for none. Throws a TypeError, which never
 * repeats the text, if it cannot be a token.
 */
export declare function bearerText(given: unknown): string;
