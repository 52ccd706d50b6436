/** A call of a chat store that cannot be carried out as it is. The message is safe to show in the page. */
export declare class ChatRefusal extends Error {
    readonly name = "ChatRefusal";
    /** The HTTP status that fits. */
    readonly status: 400 | 404 | 409 | 413 | 415;
    constructor(status: ChatRefusal["status"], message: string);
    toResponse(): Response;
}
