/** How long to wait between attempts. */
export interface Backoff {
    /** The longest wait before the second attempt. It doubles with every further one. */
    readonly firstMs: number;
    readonly maxMs: number;
}
/**
 * Returns the wait after so many failures in a row: at least half of an exponentially growing bound, and with `random` not always
 * all of it, so that many who lost the same server do not come back in step.
 */
export declare function backoffMs({ firstMs, maxMs }: Backoff, failures: number, random?: () => number): number;
