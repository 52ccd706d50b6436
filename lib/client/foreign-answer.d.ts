/**
 * Answers that no ledger has given: those of a proxy on the way, of a login page, of another program at the address.
 *
 * @module
 */
import { ConnectError, type Interceptor } from "@connectrpc/connect";
/** Sends a request, as the global fetch does. */
export type Fetch = (input: string | URL | Request, init?: RequestInit) => Promise<Response>;
/** What is known about such an answer. */
export interface ForeignAnswer {
    /** Of HTTP; 0 for a redirection that a browser does not show. */
    readonly status: number;
    /** What came, and what to do about it. */
    readonly message: string;
    readonly remedy: string;
}
/** Returns a fetch whose foreign answers are errors with their HTTP status, be they redirections or JSON of another kind. */
export declare function withForeignAnswers(fetch: Fetch): Fetch;
export declare function isJson(headers: Headers): boolean;
/** Tells if a JSON value is an error of the Connect protocol. */
export declare function isErrorJson(body: unknown): boolean;
/** Lets the errors of calls say what to do about a foreign answer, to those who see nothing but the message. */
export declare const explainForeignAnswers: Interceptor;
/** Returns the error of a foreign answer with the remedy in its message, and any other error as it is. */
export declare function explained(thrown: unknown): unknown;
/** Returns what a failed call was answered, if that was no answer of a ledger. */
export declare function foreignAnswerOf({ rawMessage, metadata, cause }: ConnectError): ForeignAnswer | undefined;
/** Returns what to say of an answer that is none of a ledger. */
export declare function describeAnswer(status: number, headers: Headers): ForeignAnswer;
/** Tells if the same request would be refused again: neither its size nor its address changes by waiting. */
export declare function isFinal({ status }: ForeignAnswer): boolean;
