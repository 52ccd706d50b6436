/**
 * The options that say in which applications and namespaces a user's data is erased or exported.
 *
 * @module
 */
/** In another application, the same id may stand for another person. A prefix that has several needs `allApplications` too. */
export type Applications = {
    readonly prefix: string;
    readonly allApplications?: boolean;
} | {
    readonly prefix?: never;
    readonly allApplications: true;
};
export declare function requireApplications(method: string, options?: {
    readonly prefix?: string;
    readonly allApplications?: boolean;
}): void;
/** Gives `call` the field for "all of them". A server of 0.7.0 refuses that field before it does anything, and takes all without it. */
export declare function withApplications<Result>({ allApplications }: Pick<Applications, "allApplications">, call: (field: {
    readonly allApplications?: true;
}) => Promise<Result>): Promise<Result>;
/** An empty list would bring the guess back. */
export declare function checkedNamespaces(namespaces: readonly string[] | undefined): string[] | undefined;
