/** Tells if metadata contains a filter, as `@>` does in LangGraph's PostgreSQL store: objects and lists may have more. */
export declare function matchesFilter(value: unknown, filter: unknown): boolean;
