export type Fields = Readonly<Record<string, unknown>>;
/** Returns the JSON object in a request's body. Throws ChatRefusal. */
export declare function fieldsOf(request: Request, maxBodyBytes: number): Promise<Fields>;
