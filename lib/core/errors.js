export const codeNumbers = {
    CANCELLED: 1,
    INVALID_ARGUMENT: 3,
    DEADLINE_EXCEEDED: 4,
    NOT_FOUND: 5,
    ALREADY_EXISTS: 6,
    PERMISSION_DENIED: 7,
    RESOURCE_EXHAUSTED: 8,
    FAILED_PRECONDITION: 9,
    ABORTED: 10,
    OUT_OF_RANGE: 11,
    UNIMPLEMENTED: 12,
    INTERNAL: 13,
    UNAVAILABLE: 14,
    DATA_LOSS: 15,
    UNAUTHENTICATED: 16,
};
export class LedgerError extends Error {
    code;
    facts;
    name = "LedgerError";
    constructor(code, message, facts, options) {
        super(facts.remedy === undefined ? message : `${message}; ${facts.remedy}`, options);
        this.code = code;
        this.facts = facts;
    }
}
export function quote(text) {
    return JSON.stringify(text.length <= 64 ? text : `${text.slice(0, 64)}…`);
}
export function asError(reason) {
    return reason instanceof Error ? reason : new Error(String(reason));
}
export function systemErrorText(error) {
    const { message } = asError(error);
    return /^E[A-Z0-9]+: [^,]*(?=, \w+)/.exec(message)?.[0] ?? message;
}
export function errorCode(error) {
    return error instanceof Error && "code" in error && typeof error.code === "string" ? error.code : "";
}
