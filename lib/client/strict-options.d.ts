/**
 * The options of erasures and exports. One that is undefined by mistake, or misspelt, must not widen the call.
 *
 * @module
 */
/** In another application, the same id may stand for another person. */
export type Applications = {
    readonly prefix: string;
    readonly allApplications?: false;
} | {
    readonly prefix?: never;
    readonly allApplications: true;
};
/** The results of `typeof` that each name may have. */
export type OptionTypes = Readonly<Record<string, readonly string[]>>;
export declare function requireApplications(method: string, options: Applications | undefined): void;
/** An empty list would bring the guess back. */
export declare function checkedNamespaces(namespaces: readonly string[] | undefined): string[] | undefined;
export declare function checkTypes(options: unknown, types: OptionTypes): void;
