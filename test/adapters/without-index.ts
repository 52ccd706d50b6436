/** The options of a server whose tests never search. Indexing their entries would take a fifth of their time. */
export const withoutIndex = { flags: ["--index", "none"] } as const;
