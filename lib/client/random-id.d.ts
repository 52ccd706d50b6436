/** Returns a name that nobody else makes. Browsers have crypto.randomUUID only for pages of TLS or of their own machine. */
export declare function randomId(): string;
/** Returns an idempotency key for one call, by which the server sees that its entry needs no salt. */
export declare function randomKey(): string;
