import { LedgerError } from "../core/errors.js";
import { beganAgain, parseHashedOrigin } from "../core/tlog/hashed-origin.js";
export function checkGeneration({ contextId, generation, origin }, choice = {}) {
    if (choice === "any")
        return;
    const accepted = typeof choice === "object" ? new Map(Object.entries(choice)).get(contextId) : choice;
    const notAccepted = (message, remedy) => new LedgerError("FAILED_PRECONDITION", message, {
        reason: "GENERATION_NOT_ACCEPTED",
        value: generation,
        remedy,
    });
    if (beganAgain(generation, origin)) {
        if (accepted === generation)
            return;
        throw notAccepted(`the context began again, as generation ${generation}`, `ask the operator which entries it lost, then verify with --accept-generation ${generation}, or CONTEXT@${generation} for one context of a chain`);
    }
    // The key of a later generation can sign the superseded history again, but only under the first origin.
    const shown = parseHashedOrigin(origin)?.generation ?? generation;
    if (accepted !== undefined && accepted !== shown)
        throw notAccepted(`the evidence has the history of generation ${shown}, and generation ${accepted} is accepted: it may be a superseded history`, "accept a generation only for a context that began again; in a chain, name each with --accept-generation CONTEXT@N");
}
