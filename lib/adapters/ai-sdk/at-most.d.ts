/** Resolves like the promise, or with undefined after `ms`. */
export declare function atMost<T>(ms: number, promise: Promise<T>): Promise<T | undefined>;
