/**
 * The auditor's choice of one generation of a context. Each choice admits one origin at the witnesses, and so one history.
 *
 * @module
 */
/** One generation for every context, or generations by context id. `any` turns the check off. */
export type AcceptedGeneration = number | Readonly<Record<string, number>> | "any";
/** Throws GENERATION_NOT_ACCEPTED for a context that began again without being accepted, or is not in its accepted generation. */
export declare function checkGeneration({ contextId, generation, origin }: {
    contextId: string;
    generation: number;
    origin: string;
}, choice?: AcceptedGeneration): void;
